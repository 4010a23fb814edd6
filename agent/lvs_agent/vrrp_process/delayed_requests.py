# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Delays an operator's request that moves a VIP until the linked director that gets the clients is prepared for them.

A busy director can need longer than the skew time to set its packet filter.
"""

from __future__ import annotations

import functools
from typing import TYPE_CHECKING, Callable

from ..ipc import messages
from ..peers.takeover import STANDBY_FETCH_TIMEOUT
from ..vrrp.router import State

if TYPE_CHECKING:
    from .mastership import Mastership


class DelayedRequests:
    """Passes the operator's requests to `mastership`, in their order. is_linked: the file names another director."""

    def __init__(self, mastership: Mastership, is_linked: Callable[[], bool]) -> None:
        self._mastership, self._is_linked = mastership, is_linked
        self._delayed: tuple[int, Callable[[], None]] | None = None

    def ask(self, request: messages.Request) -> None:
        """As Mastership.ask. A request ends the delay of the one before it."""
        number, (kind, names, seconds), signature = request.number, request.words, request.signature
        self._proceed()
        loop, ports = self._mastership.loop, self._mastership.ports
        ask = functools.partial(self._mastership.ask, number, kind, names, seconds, signature)
        question = self._choose_question(number, kind) if self._is_linked() else None
        if question is None:
            ask()
            return
        self._delayed = (number, ask)
        loop.wake(self, loop.now() + STANDBY_FETCH_TIMEOUT, self._proceed)
        ports.send(question)

    def _choose_question(self, number: int, kind: str) -> messages.Message | None:
        routers = [instance.machine for instance in self._mastership.ports.routers.values()]
        if kind == "takeover" and any(router.state is State.BACKUP for router in routers):
            return messages.PrepareTakeover(number)
        if kind == "standby" and any(router.state is State.MASTER for router in routers):
            return messages.PrepareStandby(number)
        if kind == "end" and any(router.taken_from is not None for router in routers):
            return messages.PrepareStandby(number)
        return None

    def on_prepared(self, message: messages.SuccessorPrepared) -> None:
        """Take the answer of the peers process."""
        if self._delayed is not None and self._delayed[0] == message.number:
            self._proceed()

    def _proceed(self, _now: float = 0.0) -> None:
        delayed, self._delayed = self._delayed, None
        if delayed is not None:
            self._mastership.loop.cancel(self)
            delayed[1]()
