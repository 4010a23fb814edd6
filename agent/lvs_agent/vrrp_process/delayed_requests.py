# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Delays an operator's request that moves a VIP until the linked director that gets the clients is prepared for them.

A busy director can need longer than the skew time to set its packet filter.
"""

from __future__ import annotations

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
        self._delayed: messages.Request | None = None

    def ask(self, request: messages.Request) -> None:
        """Pass a request on, at once or when the successor is prepared. This ends the delay of an earlier request."""
        self._proceed()
        question = self._choose_question(request) if self._is_linked() else None
        if question is None:
            self._pass_on(request)
            return
        self._delayed = request
        loop = self._mastership.loop
        loop.wake(self, loop.now() + STANDBY_FETCH_TIMEOUT, self._proceed)
        self._mastership.ports.send(question)

    def _pass_on(self, request: messages.Request) -> None:
        kind, names, seconds = request.words
        self._mastership.ask(request.number, kind, names, seconds, request.signature)

    def _choose_question(self, request: messages.Request) -> messages.Message | None:
        """Return what the peers process has to prepare for a request; None if the request can move no VIP."""
        kind, _names, _seconds = request.words
        machines = [router.machine for router in self._mastership.ports.routers.values()]
        if kind == "takeover" and any(machine.state is State.BACKUP for machine in machines):
            return messages.PrepareTakeover(request.number)
        if kind == "standby" and any(machine.state is State.MASTER for machine in machines):
            return messages.PrepareStandby(request.number)
        if kind == "end" and any(machine.taken_from is not None for machine in machines):  # a takeover is given back
            return messages.PrepareStandby(request.number)
        return None

    def on_prepared(self, message: messages.SuccessorPrepared) -> None:
        """Pass the delayed request on, now that the peers process has prepared the successor."""
        if self._delayed is not None and self._delayed.number == message.number:
            self._proceed()

    def _proceed(self, _now: float = 0.0) -> None:
        """Pass the delayed request on, if there is one."""
        delayed, self._delayed = self._delayed, None
        if delayed is not None:
            self._mastership.loop.cancel(self)
            self._pass_on(delayed)
