# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The VRRP process's part of active_active: reports the elections, and serves an address if the shares do not.

shares/fallback.py decides.
"""

from __future__ import annotations

import logging
import math
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field, replace
from typing import TYPE_CHECKING

from ..link.netlink_io import batch
from ..shares import fallback, lease_io
from ..shares.fallback import Effect, Election, Fallback, SharesReport, VrrpReport
from ..vrrp import announce
from ..vrrp.router import State

if TYPE_CHECKING:
    from ..ipc.direct_io import DirectLine
    from ..link.netlink_io import Netlink
    from ..link.state import Address
    from ..loop import Loop
    from ..plan.shares import SharedRouter
    from ..vrrp.socket_io import Announcer
    from .instance import VirtualRouter

log = logging.getLogger("lvs-agent")

UPDATE_INTERVAL = 0.25
STALL_DURATION = fallback.REPORT_TTL - 2 * UPDATE_INTERVAL
"""Seconds between two updates that can by themselves make the last report of the peers process too old."""
ANNOUNCE_INTERVAL = 1.0
"""Seconds between two announcements in the fallback: another director may still answer ARP with the shared MAC."""


class PlainService:
    """Changes the kernel for the fallback."""

    def __init__(self, netlink: Netlink, announcer: Announcer) -> None:
        self._netlink, self._announcer = netlink, announcer

    def delete_rules(self, shared: SharedRouter) -> None:
        """Delete the rules that the peers process set."""
        lease_io.delete_tables(shared.rules.table)

    def serve(self, shared: SharedRouter, router: VirtualRouter) -> str:
        """Set the addresses and announce them with this director's own MAC address; return an error, or ''."""
        interface, place = shared.rules.interface, router.place
        failures = self._netlink.apply(batch(shared.addresses, {interface: place.index}))
        self._announcer.send(
            interface, place.index, [announce.garp(place.mac, one.address) for one in shared.addresses]
        )
        return f"the kernel refused {failures[0]}" if failures else ""

    def release(self, addresses: Iterable[Address], interface: str, index: int) -> None:
        """Remove the addresses."""
        for failure in self._netlink.apply(batch(tuple(addresses), {interface: index} if index else {}, remove=True)):
            log.error("the kernel kept %s", failure)


@dataclass
class _Entry:
    shared: SharedRouter
    fallback: Fallback = field(default_factory=Fallback)
    index: int = 0
    adverts: int = 0
    advert_at: float = -math.inf
    applied_at: float = -math.inf
    deleted_after: float = -math.inf
    """The last report before the rules were deleted. That takes milliseconds, so it is not repeated without need."""
    error: str = ""


class SharedAddresses:
    """The virtual routers with active_active."""

    def __init__(
        self, loop: Loop, routers: Mapping[str, VirtualRouter], line: DirectLine, service: PlainService
    ) -> None:
        self._loop, self._routers, self._line, self._service = loop, routers, line, service
        self._entries: dict[str, _Entry] = {}
        self._report = SharesReport()
        self._updated_at = math.inf

    @property
    def is_configured(self) -> bool:
        """Whether there is such a virtual router."""
        return bool(self._entries)

    def configure(self, planned: Iterable[SharedRouter]) -> None:
        """Use this plan, after the virtual routers have got theirs."""
        before = self._entries
        if not before:  # the peers process is starting too
            self._report = SharesReport(self._loop.now())
        self._entries = {
            one.key: replace(before.get(one.key, _Entry(one)), shared=one)
            for one in planned
            if one.instance in self._routers
        }
        kept = {address for entry in self._entries.values() for address in entry.shared.addresses}
        masters = (router for router in self._routers.values() if router.machine.state is State.MASTER)
        kept.update(address for router in masters for address in router.plan.addresses)
        for entry in before.values():
            gone = [address for address in entry.shared.addresses if address not in kept]
            if gone:
                self._service.release(gone, entry.shared.rules.interface, entry.index)
        self.update()

    def request_update(self) -> None:
        """A virtual router has changed its state."""
        if self._entries:
            self._loop.wake(self, self._loop.now(), self.update)

    def update(self, _now: float = 0.0) -> None:
        """Decide and report."""
        if not self._entries:
            return
        now, report = self._loop.now(), self._line.receive()
        if isinstance(report, SharesReport):
            self._report = report
        if now - self._updated_at >= STALL_DURATION and now - self._report.sent_at >= STALL_DURATION:
            self._report = SharesReport(now)  # the whole host was paused, so the peers process gets time to report
        self._updated_at = now
        elections = {
            key: self._update_entry(entry, self._routers[entry.shared.instance], now)
            for key, entry in self._entries.items()
        }
        self._line.send(VrrpReport(now, elections))
        self._loop.wake(self, now + UPDATE_INTERVAL, self.update)

    def _update_entry(self, entry: _Entry, router: VirtualRouter, now: float) -> Election:
        shared, state, before = entry.shared, router.machine.state, entry.fallback
        entry.index = router.place.index
        if state is State.INIT:  # the previous VRRP process may still be serving
            return Election(state.value)
        if entry.adverts != router.counters["advert_received"]:
            entry.adverts, entry.advert_at = router.counters["advert_received"], now
        entry.fallback, effects = fallback.step(before, shared.key, self._report, now, master=state is State.MASTER)
        plain, changed = entry.fallback.state is fallback.State.PLAIN, entry.fallback is not before
        if changed and plain:
            log.warning("(%s) %s", shared.instance, self._explain(entry))
        if changed or now - entry.applied_at >= ANNOUNCE_INTERVAL:
            entry.applied_at = now
            if Effect.DELETE_RULES in effects and (changed or entry.deleted_after != self._report.sent_at):
                entry.deleted_after = self._report.sent_at
                self._service.delete_rules(shared)
            if Effect.SERVE in effects:
                entry.error = self._service.serve(shared, router)
            if Effect.RELEASE in effects:
                self._service.release(shared.addresses, shared.rules.interface, entry.index)
        return Election(state.value, entry.advert_at, plain)

    def close(self) -> None:
        """Remove the addresses, after the virtual routers have stopped."""
        for entry in self._entries.values():
            self._service.release(entry.shared.addresses, entry.shared.rules.interface, entry.index)

    def status(self) -> dict[str, str]:
        """By virtual router in the fallback: why it is."""
        plain = (entry for entry in self._entries.values() if entry.fallback.state is fallback.State.PLAIN)
        return {entry.shared.instance: self._explain(entry) for entry in plain}

    def _explain(self, entry: _Entry) -> str:
        silent = self._loop.now() - self._report.sent_at >= fallback.REPORT_TTL
        cause = "the peers process does not report" if silent else "the directors cannot share the clients"
        return f"{cause}, so this director serves all clients of {entry.shared.key}" + (
            entry.error and f"; {entry.error}"
        )
