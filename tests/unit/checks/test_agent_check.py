# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The line of an agent: HAProxy's words, in any order, whole or in pieces, sound or not."""

from __future__ import annotations

import pytest

from lvs_agent.checks.endpoint import Endpoint
from lvs_agent.checks.outcome import AgentAnswer
from lvs_agent.checks.protocols.load_agent import MAX_LINE_SIZE, AgentCheck, parse_answer


@pytest.mark.parametrize(
    ("line", "answer"),
    [
        (b"75%", AgentAnswer(share=75)),
        (b"weight:50%", AgentAnswer(share=50)),
        (b"weight:20", AgentAnswer(weight=20)),
        (b"weight:99999", AgentAnswer(weight=256)),
        (b"250%", AgentAnswer(share=100)),
        (b"0%", AgentAnswer(share=0)),
        (b"up ready 80%", AgentAnswer(share=80)),
        (b"ready,\t80% up", AgentAnswer(share=80)),
        (b"UP 80%", AgentAnswer(share=80)),
        (b"maxconn:30 10%", AgentAnswer(share=10, max_connections=30)),
        (b"maxconn:0", AgentAnswer()),
        (b"drain", AgentAnswer(drain=True)),
        (b"drain 50%", AgentAnswer(share=50, drain=True)),
        (b"maint", AgentAnswer(out="maint")),
        (b"down", AgentAnswer(out="down")),
        (b"down # the disk is full ", AgentAnswer(out="down: the disk is full")),
        (b"fail#up", AgentAnswer(out="fail: up")),
        (b"stopped 90%", AgentAnswer(share=90, out="stopped")),
        (b"down up, drain ready, 10% 90%", AgentAnswer(share=90)),
        (b"up down, ready drain", AgentAnswer(out="down", drain=True)),
        (b"drain maint up", AgentAnswer(out="maint")),
        (b"", AgentAnswer()),
        (b"error", AgentAnswer(unknown=("error",))),
        (b"50% -3% 1e3%", AgentAnswer(share=50, unknown=("-3%", "1e3%"))),
        ("½% 50%".encode(), AgentAnswer(share=50, unknown=("½%",))),
        (b"\xff 50%", AgentAnswer(share=50, unknown=("\\xff",))),
    ],
)
def test_a_line_means(line, answer):
    assert parse_answer(line) == answer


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
    assert asked(b"7", b"5%\r\ndown\n").answer == AgentAnswer(share=75)
    assert asked(b"down\n75%\n").ok is False
    assert asked(b"75%", closed=False) is None


@pytest.mark.parametrize(
    "pieces", [(), (b"75%",), (b"7" * (MAX_LINE_SIZE + 1),), (b"error\n",), (b"\x00\x01 nonsense\n",)]
)
def test_what_is_no_answer_judges_nothing(pieces):
    assert asked(*pieces).answer is None


def test_unknown_words_are_told():
    assert "sleepy" in asked(b"50% sleepy\n").warning
    assert asked(b"50% sleepy\n").answer.share == 50
