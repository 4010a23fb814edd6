# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Knows which servers are drained, by the ledger or by the maintenance directory.

A drained server has weight 0 in every virtual server, whatever its checks report. At its deadline it is removed from
the table, which cuts the remaining connections.
"""

from __future__ import annotations

import copy
import itertools
import logging
import math
from collections.abc import Container, Iterable, Mapping
from typing import TYPE_CHECKING, Callable

from ansible_collections.lvs.cluster.plugins.module_utils.drain.last_server import is_covered
from ansible_collections.lvs.cluster.plugins.module_utils.drain.ledger import DRAIN, NO_DETAILS, Details, Key, Period

from ..ipvs.connections import MAX_QUICK_LINES
from ..plan.checks import destination_in
from ..pool.drain import DrainState
from . import maintenance_io

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.status_types import Drain

    from ..ipvs.connections import Connection
    from ..ipvs.stats import ServiceStats
    from ..ipvs.table import ServiceKey
    from ..loop import Loop
    from ..plan.checks import Service

log = logging.getLogger("checker")

MAINTENANCE_POLL_INTERVAL = 1.0
"""Seconds between two checks of the maintenance directory."""

_INVALID_PORT = 0xFFFF

IsRestored = Callable[[str, int], bool]
"""Whether the server with this address and port was drained and now serves again."""


class Drains:
    """`clock` gives seconds since the epoch; `changed` is called when the table may need an update."""

    def __init__(self, loop: Loop, clock: Callable[[], float], changed: Callable[[IsRestored], None]) -> None:
        self.loop, self.clock, self._changed = loop, clock, changed
        self.drains: Mapping[Key, Period] = {}
        self.details: Mapping[Key, Details] = {}
        self.spared: frozenset[Key] = frozenset()
        """The servers that their drains leave in service, because they are the last."""
        self._cuts: Mapping[Key, float] = {}
        """Each drain's deadline by the loop's clock, so that a step of the wall clock cuts no connection early."""
        self.folder: str | None = None
        self.files: frozenset[str] = frozenset()
        self._hosts: Mapping[str, list[str]] = {}
        self._last_error = ""

    def load(self, drains: Mapping[Key, Period], spared: frozenset[Key] = frozenset()) -> None:
        """Take the ledger's drains before the checker starts."""
        offset, cuts = self.loop.now() - self.clock(), {}
        for key, period in drains.items():
            if period == self.drains.get(key):
                cuts[key] = self._cuts[key]
            else:
                cuts[key] = math.inf if period.deadline is None else period.deadline + offset
        self.drains, self.spared, self._cuts = drains, spared, cuts
        now = self.loop.now()
        due = min((cut for cut in cuts.values() if now < cut < math.inf), default=None)
        self.loop.wake("deadline", due, lambda _now: self._replace(self.drains, self.spared, self.files))

    def follow(self, drains: Mapping[Key, Period], spared: frozenset[Key] = frozenset()) -> None:
        """Take the ledger's drains, and report a change."""
        if drains != self.drains or spared != self.spared:
            self._replace(drains, spared, self.files)

    def _replace(self, drains: Mapping[Key, Period], spared: frozenset[Key], files: frozenset[str]) -> None:
        before = copy.copy(self)
        self.files = files
        self.load(drains, spared)
        self._changed(lambda address, port: before.is_drained(address, port) and not self.is_drained(address, port))

    # the maintenance directory

    def watch(self, folder: str | None) -> None:
        """Watch this maintenance directory; None: the file sets none."""
        self.folder = folder
        self.files = self._files()
        self.loop.wake(
            "maintenance", self.loop.now() + MAINTENANCE_POLL_INTERVAL if folder else None, self._read_folder
        )

    def _read_folder(self, now: float) -> None:
        self.loop.wake("maintenance", now + MAINTENANCE_POLL_INTERVAL, self._read_folder)
        files = self._files()
        if files != self.files:
            for name in sorted(files ^ self.files):
                log.info("maintenance file %s was %s", name, "created" if name in files else "removed")
            self._replace(self.drains, self.spared, files)

    def _files(self) -> frozenset[str]:
        if self.folder is None:
            return frozenset()
        try:
            files, self._last_error = maintenance_io.files(self.folder), ""
        except OSError as error:
            if str(error) != self._last_error:
                log.error("the maintenance directory cannot be read: %s", error)
            self._last_error = str(error)
            return self.files  # drained servers stay drained
        if files != self.files:
            self._hosts = maintenance_io.hosts()
        return files

    def is_in_maintenance(self, address: str, port: int) -> bool:
        """Return whether a file names this server."""
        return maintenance_io.is_in_maintenance(self.files, self._hosts, address, port)

    # the table

    def find_states(self, service: Service, key: ServiceKey) -> dict[str, DrainState]:
        """Return the drained servers of one kernel service, the sorry server included.

        In the mark of a group with nftables_ipvs, a DR or TUN server has port 0. The drain of any member's port applies
        to it there.
        """
        if not self.drains and not self.files:
            return {}
        ports = {place.key.port for place in service.services} if service.has_group_mark and key.fwmark else {0}
        drained = {}
        for name in service.destinations:
            address, own_port = destination_in(service, key, name).key
            states = {self.find_state(address, own_port or port) for port in ports}
            if states != {DrainState.NONE}:
                drained[name] = DrainState.CUT_OFF if DrainState.CUT_OFF in states else DrainState.DRAINING
        return drained

    def is_drained(self, address: str, port: int) -> bool:
        """Return whether a drain or a file keeps new connections from this server."""
        return self.find_state(address, port) is not DrainState.NONE

    def find_state(self, address: str, port: int) -> DrainState:
        """Return whether a server is drained, and whether its deadline has passed."""
        if self.drains:
            key = Key(DRAIN, address, port)
            if is_covered(key, self.drains) and not is_covered(key, self.spared):
                deadline = min(self._cuts.get(key, math.inf), self._cuts.get(key.whole, math.inf))
                return DrainState.CUT_OFF if deadline <= self.loop.now() else DrainState.DRAINING
        return DrainState.DRAINING if self.is_in_maintenance(address, port) else DrainState.NONE

    def list_sticky(self) -> list[Key]:
        """Return the drains whose servers still keep their sticky clients."""
        now = self.clock()
        return [key for key, details in self.details.items() if now < details.sticky_until]

    def find_drained(self, service: Service) -> dict[str, DrainState]:
        """Return the servers that are drained on every port of a virtual server. One is cut off if it is on all."""
        first, *others = [self.find_states(service, place.key) for place in service.services] or [{}]
        for other in others:
            first = {
                name: other[name] if state is DrainState.CUT_OFF else state
                for name, state in first.items()
                if name in other
            }
        return first

    def status(
        self,
        connections: Iterable[Connection] = (),
        stats: Callable[[], Iterable[ServiceStats]] = tuple,
        peers: Container[str] = (),
        *,
        keeps_sessions: bool = False,
    ) -> list[Drain]:
        """All drains; given the kernel's connections, also how many are left and from how many clients.

        With more than QUICK connections the kernel's counters (`stats`) are used, and the clients are not counted.
        peers: the other directors. What their probes have left would hold up a drain for minutes.
        keeps_sessions: sticky clients stay with every drained server. They are counted wherever they stay.
        """
        servers = [one for service in stats() for one in service.destinations] if self.drains else []
        over_limit = sum(one.active + one.inactive + one.persistent for one in servers) > MAX_QUICK_LINES
        entries = list(itertools.islice(connections, MAX_QUICK_LINES + 1)) if self.drains and not over_limit else []

        def count_remaining(each: Key) -> tuple[int | None, int | None]:
            if over_limit or len(entries) > MAX_QUICK_LINES:
                count = sum(one.active + one.inactive for one in servers if each.covers(*one.destination.key))
                return count, None
            if not entries:
                return None, None
            own = [one for one in entries if one.client_port and each.covers(one.destination, one.destination_port)]
            clients = [one.client for one in own if one.client not in peers or one.state == "ESTABLISHED"]
            return len(clients), len(set(clients))

        def count_sessions(each: Key) -> int:
            if over_limit or len(entries) > MAX_QUICK_LINES:
                return sum(one.persistent for one in servers if each.covers(*one.destination.key))
            templates = [one for one in entries if not one.client_port and one.client not in peers]
            # The template of a service for several ports has port 0. IPVS gives one that it has given up port 65535.
            valid = [one for one in templates if one.destination_port != _INVALID_PORT]
            return sum(each.covers(one.destination, one.destination_port or each.port) for one in valid)

        requested: list[Drain] = []
        sticky = self.list_sticky() if entries or servers else ()
        for key, period in self.drains.items():
            count, clients = count_remaining(key)
            left = round(max(0.0, self._cuts[key] - self.loop.now()), 3)
            row: Drain = {
                "server": key.server,
                "since": period.since,
                "deadline": period.deadline,
                "seconds_left": None if period.deadline is None else left,
                "connections": count,
                "clients": clients,
            }
            if keeps_sessions or (key in sticky and count_sessions(key)):
                row["sessions"] = count_sessions(key)
            if any(key.covers(each.address, each.port) for each in self.spared):
                row["deferred"] = True
            requested.append(self.details.get(key, NO_DETAILS).signature.add_to(row))
        by_file: list[Drain] = [{"server": name, "maintenance": self.folder or ""} for name in sorted(self.files)]
        return requested + by_file
