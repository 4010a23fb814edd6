# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""How a connection of the link between directors ends."""

from __future__ import annotations

import socket

import pytest

from lvs_agent.loop import Loop
from lvs_agent.peers import stream_io
from lvs_agent.peers.session import NAME, NUMBER, opening
from lvs_agent.peers.stream_io import Stream


@pytest.mark.parametrize("opened", [True, False])
def test_a_director_that_ends_it_after_its_opening_may_have_another_key(opened):
    loop, (ours, theirs) = Loop(), socket.socketpair()
    ours.setblocking(False)
    stream = Stream(loop, ours, b"k" * 32, b"a" * NAME, caller=True)
    reasons = []

    def gone(_stream, why):
        reasons.append(why)
        loop.stop()

    stream.on_gone = gone
    stream.send(b"{}")
    if opened:
        theirs.sendall(opening(b"b" * NAME, b"1" * NUMBER))
    theirs.close()
    loop.run()
    loop.close()
    assert ["another key" in why for why in reasons] == [opened]


@pytest.mark.parametrize("opened", [True, False])
def test_silence_is_blamed_on_the_key_only_after_an_opening(opened):
    loop, (ours, theirs), reasons = Loop(), socket.socketpair(), []
    stream = Stream(loop, ours, b"k" * 32, b"a" * NAME, caller=True)
    stream.on_gone = lambda _stream, why: (reasons.append(why), loop.stop())
    if opened:
        theirs.sendall(opening(b"b" * NAME, b"1" * NUMBER))
    loop.run()
    loop.close()
    theirs.close()
    assert ["key" in why for why in reasons] == [opened]


def test_an_open_port_without_an_answer_is_a_stalled_agent(monkeypatch):
    monkeypatch.setattr(stream_io, "ANSWER", 0.01)
    loop, reasons = Loop(), []
    with socket.create_server(("127.0.0.1", 0)) as server:
        stream = Stream(loop, socket.create_connection(server.getsockname()), b"k" * 32, b"a" * NAME, caller=True)
        stream.on_gone = lambda _stream, why: (reasons.append(why), loop.stop())
        stream._flush()
        loop.run()
    loop.close()
    assert reasons == [stream_io.STALLED]
