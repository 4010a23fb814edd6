# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Passes requests from the control socket to children and their answers back to the clients. Merges reloads."""

from __future__ import annotations

import math
from typing import TYPE_CHECKING, Callable

from ansible_collections.lvs.cluster.plugins.module_utils.signature import UNSIGNED, Signature

from ..ipc.messages import Message, Request, Send

if TYPE_CHECKING:
    from ..loop import Loop

Answer = Callable[[dict[str, object]], None]

GATHERING_SHARE, MAX_GATHERING = 0.1, 0.1
"""After a reload, requests gather for this share of the time that it took, and for at most so many seconds."""
MAX_GATHERED = 16
"""The control socket turns clients away when twice as many wait."""


class Relay:
    """Numbers the requests and assigns each answer to its client."""

    def __init__(self) -> None:
        self._waiting: dict[int, tuple[str, Answer]] = {}
        self._held: dict[str, list[Message]] = {}
        self._last = 0

    def hold(self, child: str, request: Message) -> None:
        """Keep a request until `release`."""
        self._held.setdefault(child, []).append(request)

    def release(self, child: str, send: Send) -> None:
        """Send the requests that were kept for a child."""
        for request in self._held.pop(child, ()):
            send(request)

    def forward(
        self,
        child: str,
        send: Send | None,
        kind: str,
        words: tuple[object, ...],
        answer: Answer,
        signature: Signature = UNSIGNED,
    ) -> None:
        """Send a request to a child, and its answer to `answer`. send: None if the child does not run."""
        if send is None:
            answer({"ok": False, "error": f"the {child} child does not run: the file has nothing for it to do"})
            return
        self._last += 1
        self._waiting[self._last] = (child, answer)
        send(Request(self._last, kind, words, signature))

    def is_waiting(self, child: str) -> bool:
        """Return whether a child has a request that it has not answered."""
        return any(name == child for name, _answer in self._waiting.values())

    def on_answer(self, number: int, document: dict[str, object]) -> None:
        """Pass a child's answer to the client that waits for it."""
        waiting = self._waiting.pop(number, None)
        if waiting is not None:
            waiting[1](document)

    def on_child_end(self, child: str) -> None:
        """Answer all waiting requests to a dead child with an error."""
        self._held.pop(child, None)
        for number, (name, _answer) in list(self._waiting.items()):
            if name == child:
                self.on_answer(number, {"ok": False, "error": f"the {child} child died before it answered"})


class SharedReloads:
    """Lets the requests that have queued up during one reload share the next.

    Each gets the result of a reload that has read the file after the request arrived.
    """

    def __init__(self, loop: Loop, reload: Callable[[], dict[str, object]]) -> None:
        self._loop, self._reload = loop, reload
        self._waiting: list[Answer] = []
        self._gathers_until = -math.inf

    def add(self, answer: Answer) -> None:
        """Take a request, and reload now or when the others have been read."""
        self._waiting.append(answer)
        if self._loop.now() >= self._gathers_until or len(self._waiting) >= MAX_GATHERED:
            self._run(self._loop.now())
        else:
            self._loop.wake(self, self._gathers_until, self._run)

    def _run(self, began: float) -> None:
        self._loop.cancel(self)
        waiting, self._waiting = self._waiting, []
        response, now = self._reload(), self._loop.now()
        self._gathers_until = now + min(MAX_GATHERING, GATHERING_SHARE * (now - began))
        for answer in waiting:
            answer(response)
