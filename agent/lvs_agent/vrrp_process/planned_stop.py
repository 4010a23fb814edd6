# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Before a linked director stops, its masters hand over as `standby` does: they serve until another has taken over."""

from __future__ import annotations

from typing import TYPE_CHECKING, Callable

from ..ipc import messages
from ..peers.takeover import MAX_HANDOVER_DURATION, STOP_FETCH_TIMEOUT, STOP_TIMEOUT
from ..vrrp.planned import GRACE_INTERVALS
from ..vrrp.reasons import Reason
from ..vrrp.router import State

if TYPE_CHECKING:
    from .routers import Routers
    from .shared_addresses import SharedAddresses


class PlannedStop:
    """Only a stop that the parent orders hands over. Otherwise nothing keeps the IPVS table and the link meanwhile."""

    def __init__(self, routers: Routers, shared: SharedAddresses) -> None:
        self._routers, self._shared = routers, shared
        self._is_ordered = self._is_terminated = False
        self._progress: set[messages.Message] = set()

    def on_stop(self) -> None:
        """The parent has ordered the stop."""
        self._is_ordered = True
        self._progress.clear()  # of a peers process that has ended earlier

    def on_progress(self, message: messages.Message) -> None:
        """Take MayYield or HandedOver."""
        self._progress.add(message)

    def on_terminated(self) -> None:
        """SIGTERM came to this process, and so perhaps to the checker: stop at once, as keepalived does."""
        self._is_terminated = True
        self._routers.loop.stop()

    def run(self) -> None:
        """Run the loop until the clients have moved, or no other director can be expected any more.

        With active_active the peers process gives the clients away, and needs the virtual router to run meanwhile.
        """
        if not (self._is_ordered and self._routers.returning.wait):
            return
        deadline = self._routers.loop.now() + MAX_HANDOVER_DURATION
        if self._find_masters():
            self._yield_masters()
        elif self._shared.is_configured:
            for name, instance in self._routers.routers.items():
                if instance.machine.state is State.BACKUP:  # it must not preempt meanwhile
                    self._routers.arbiter.add(name, Reason.STOPPING)
        if self._shared.is_configured:
            self._wait(lambda: messages.HandedOver() in self._progress, deadline - self._routers.loop.now())

    def _yield_masters(self) -> None:
        self._wait(lambda: bool(self._progress) or not self._find_masters(), STOP_FETCH_TIMEOUT)
        if self._is_terminated:
            return
        masters = self._find_masters()
        for name, instance in self._routers.routers.items():
            if name in masters or instance.machine.state is State.BACKUP:  # a backup must not preempt meanwhile
                self._routers.arbiter.add(name, Reason.STOPPING)
                self._routers.arbiter.offer(name)
        timeout = min(GRACE_INTERVALS * max(masters.values(), default=0.0), STOP_TIMEOUT)
        if self._wait(lambda: masters.keys().isdisjoint(self._find_masters()), timeout):
            # the IPVS table goes when this process ends
            self._wait(lambda: messages.HandedOver() in self._progress, STOP_FETCH_TIMEOUT)

    def _wait(self, condition: Callable[[], bool], timeout: float) -> bool:
        return self._routers.loop.run_until(lambda: self._is_terminated or condition(), timeout)

    def _find_masters(self) -> dict[str, float]:
        """By name, the advert interval of each master that can yield."""
        in_fallback, masters = self._shared.status(), {}
        for name, one in self._routers.routers.items():
            has_addresses = bool(one.plan.addresses) or name in in_fallback
            if has_addresses and one.machine.state is State.MASTER and self._routers.arbiter.can_move(name):
                masters[name] = one.machine.settings.advert_int
        return masters
