# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Carries the question whether a drain leaves enough servers to the other directors' checkers, and their opinions."""

from __future__ import annotations

from collections.abc import Collection, Iterable
from typing import TYPE_CHECKING, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.drain.ledger import DRAIN, Key
from ansible_collections.lvs.cluster.plugins.module_utils.text import printable

from ..ipc import messages
from . import wire

if TYPE_CHECKING:
    from ..loop import Loop
    from .streams import Streams

OPINION_TIMEOUT = 1.5
_MAX_REFUSAL = 1000
"""Characters; a server can be in more services than a message can name."""
_MAX_FLOOR = 2**32


class _Poll(NamedTuple):
    awaited: set[str]
    unheard: set[str]


class DrainPolls:
    """The questions that are under way. `send` sends to the parent process."""

    def __init__(self, loop: Loop, streams: Streams, send: messages.Send) -> None:
        self._loop, self._streams, self._send = loop, streams, send
        self.judges: set[str] = set()
        """The directors that have sent a ledger, and so have a checker that responds."""
        self._polls: dict[int, _Poll] = {}

    def begin(self, proposal: messages.ProposeDrain, peers: Iterable[str], answering: Collection[str]) -> None:
        """Ask the directors that can respond."""
        number, key = proposal.number, proposal.key
        question = wire.AskDrain(number, key.address, key.port, min(proposal.floor, _MAX_FLOOR))
        poll = self._polls[number] = _Poll(set(), set(peers))
        for name in answering:
            if name in self.judges and self._send_to(name, question):
                poll.awaited.add(name)
        delay = OPINION_TIMEOUT if poll.awaited else 0.0
        self._loop.wake(("drain", number), self._loop.now() + delay, lambda _now: self._end(number))

    def send_opinion(self, opinion: messages.DrainOpinion) -> None:
        """Pass on what this director's checker says."""
        self._send_to(opinion.peer, wire.DrainOpinion(opinion.number, opinion.refusal[:_MAX_REFUSAL]))

    def on_message(self, name: str, message: wire.AskDrain | wire.DrainOpinion) -> None:
        """Take another director's question or opinion."""
        if isinstance(message, wire.AskDrain):
            key = Key(DRAIN, message.address, message.port)
            self._send(messages.JudgeDrain(name, message.number, key, message.floor))
        elif poll := self._polls.get(message.number):
            poll.awaited.discard(name)
            poll.unheard.discard(name)
            if message.refusal:
                self._end(message.number, f"on {name}, which serves: {printable(message.refusal)}")
            elif not poll.awaited:
                self._end(message.number)

    def _send_to(self, name: str, message: wire.Message) -> bool:
        stream = self._streams.find_stream(name)
        if stream is None:
            return False
        stream.send(wire.encode(message))
        return True

    def _end(self, number: int, refusal: str = "") -> None:
        if poll := self._polls.pop(number, None):
            self._send(messages.DrainJudged(number, refusal, tuple(sorted(poll.unheard))))
