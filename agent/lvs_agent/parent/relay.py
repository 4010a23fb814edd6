# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Passes requests from the control socket to children and their answers back to the clients."""

from __future__ import annotations

from typing import Callable

from ansible_collections.lvs.cluster.plugins.module_utils.signature import UNSIGNED, Signature

from ..ipc.messages import Message, Request, Send

Answer = Callable[[dict[str, object]], None]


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
