# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The line of an agent: HAProxy's words, in any order, whole or in pieces, sound or not."""

from __future__ import annotations

import pytest

from lvs_agent.checks.endpoint import Endpoint
from lvs_agent.checks.protocols.load_agent import MOST_LINE, AgentCheck, Answer, read


@pytest.mark.parametrize(
    ("line", "answer"),
    [
        (b"75%", Answer(share=75)),
        (b"weight:50%", Answer(share=50)),
        (b"weight:20", Answer(weight=20)),
        (b"weight:99999", Answer(weight=256)),
        (b"250%", Answer(share=100)),
        (b"0%", Answer(share=0)),
        (b"up ready 80%", Answer(share=80)),
        (b"ready,\t80% up", Answer(share=80)),
        (b"UP 80%", Answer(share=80)),
        (b"maxconn:30 10%", Answer(share=10, most=30)),
        (b"maxconn:0", Answer()),
        (b"drain", Answer(drain=True)),
        (b"drain 50%", Answer(share=50, drain=True)),
        (b"maint", Answer(out="maint")),
        (b"down", Answer(out="down")),
        (b"down # the disk is full ", Answer(out="down: the disk is full")),
        (b"fail#up", Answer(out="fail: up")),
        (b"stopped 90%", Answer(share=90, out="stopped")),
        (b"down up, drain ready, 10% 90%", Answer(share=90)),
        (b"up down, ready drain", Answer(out="down", drain=True)),
        (b"drain maint up", Answer(out="maint")),
        (b"", Answer()),
        (b"error", Answer(unknown=("error",))),
        (b"50% -3% 1e3%", Answer(share=50, unknown=("-3%", "1e3%"))),
        ("½% 50%".encode(), Answer(share=50, unknown=("½%",))),
        (b"\xff 50%", Answer(share=50, unknown=("\\xff",))),
    ],
)
def test_a_line_means(line, answer):
    assert read(line) == answer


def asked(*pieces, closed=True):
    """What an attempt comes to when these pieces arrive."""
    talk = AgentCheck(Endpoint("192.0.2.1", 3333), b"hello\n").converse(0)
    assert talk.opened() == (b"hello\n", None)
    for piece in pieces:
        _answer, outcome = talk.received(piece)
        if outcome is not None:
            return outcome
    return talk.ended() if closed else None


def test_the_first_end_of_a_line_counts():
    assert asked(b"7", b"5%\r\ndown\n").answer == Answer(share=75)
    assert asked(b"down\n75%\n").ok is False
    assert asked(b"75%", closed=False) is None


@pytest.mark.parametrize("pieces", [(), (b"75%",), (b"7" * (MOST_LINE + 1),), (b"error\n",), (b"\x00\x01 nonsense\n",)])
def test_what_is_no_answer_judges_nothing(pieces):
    assert asked(*pieces).answer is None


def test_unknown_words_are_told():
    assert "sleepy" in asked(b"50% sleepy\n").warning
    assert asked(b"50% sleepy\n").answer.share == 50
