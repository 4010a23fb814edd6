# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Drains in the checker process: handles the requests, keeps them in a journal and applies them to the wanted table.

The journal is written before the kernel's table changes, so that the next process continues a drain after any crash.
"""

from __future__ import annotations

import itertools
import logging
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING, Callable

from ..control import events
from ..ipvs.connections import MAX_QUICK_LINES
from ..ipvs.table import F_SCHED1
from ..plan.checks import destination_in
from ..pool import drain, state
from . import drain_file

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.status_types import Drain

    from ..control.requests import DrainWords
    from ..ipvs.connections import Connection
    from ..ipvs.stats import ServiceStats
    from ..ipvs.table import Entry, ServiceKey
    from ..loop import Loop
    from ..plan.checks import Service

log = logging.getLogger("checker")

MAINTENANCE_POLL_INTERVAL = 1.0
"""Seconds between two checks of the maintenance directory."""
FALLBACK_SCHEDULERS = ("sh", "mh")
"""Schedulers whose first flag (sh-fallback, mh-fallback) sends clients of a server with weight 0 to another one."""


IsRestored = Callable[[str, int], bool]
"""Whether the server with this address and port was drained and now serves again."""


class Drains:
    """`clock` gives seconds since the epoch; `changed` is called when the table may need an update."""

    def __init__(self, loop: Loop, clock: Callable[[], float], changed: Callable[[IsRestored], None]) -> None:
        self.loop, self.clock, self._changed = loop, clock, changed
        self.path = ""
        self.drains: tuple[drain.Drain, ...] = ()
        self.folder: str | None = None
        self.files: frozenset[str] = frozenset()
        self._hosts: Mapping[str, list[str]] = {}
        self._last_error = ""

    # journal and maintenance directory

    def open(self, path: str) -> None:
        """Load the drains from the journal. An unreadable journal is logged, and overwritten by the next drain."""
        self.path = path
        try:
            self.drains = drain.load(drain_file.read(path))
        except (OSError, ValueError) as error:
            log.error("the journal of drains %s is not used: %s", path, error)
        for each in self.drains:
            log.info("%s is drained, as the journal says", each.text)
        self._set_timer()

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
                log.info("maintenance: %s %s", name, "is there" if name in files else "is gone")
            self._replace_drains(self.drains, files)

    def _files(self) -> frozenset[str]:
        if self.folder is None:
            return frozenset()
        try:
            files, self._last_error = drain_file.files(self.folder), ""
        except OSError as error:
            if str(error) != self._last_error:
                log.error("the maintenance directory cannot be read: %s", error)
            self._last_error = str(error)
            return self.files  # drained servers stay drained
        if files != self.files:
            self._hosts = drain_file.hosts()
        return files

    def _set_timer(self) -> None:
        """Set the timer for the next deadline."""
        now = self.clock()
        due = [each.deadline - now for each in self.drains if each.deadline is not None and each.deadline > now]
        self.loop.wake("deadline", self.loop.now() + min(due) if due else None, self._on_deadline)

    def _on_deadline(self, _now: float) -> None:
        self._replace_drains(self.drains, self.files)

    def adopt(self, drains: tuple[drain.Drain, ...]) -> None:
        """Replace the drains by those of the ledger, which has written the journal."""
        self._replace_drains(drains, self.files)

    def _replace_drains(self, drains: tuple[drain.Drain, ...], files: frozenset[str]) -> None:
        """Replace the drains and maintenance files, and report the change."""
        before = (self.drains, self.files)
        self.drains, self.files = drains, files
        self._set_timer()

        def is_restored(address: str, port: int) -> bool:
            return self._is_drained(*before, address, port) and not self._is_drained(drains, files, address, port)

        self._changed(is_restored)

    def _is_drained(self, drains: tuple[drain.Drain, ...], files: frozenset[str], address: str, port: int) -> bool:
        by_request = any(each.applies_to(address, port) for each in drains)
        return by_request or drain.is_in_maintenance(files, self._hosts, address, port)

    # the table

    def apply(self, entries: Iterable[Entry], group_keys: Sequence[ServiceKey] = ()) -> Iterator[Entry]:
        """The wanted table entries with the drains applied.

        group_keys: the services of a group with nftables_ipvs. A DR or TUN server has port 0 in the service of the
        mark, where the drain of any member's port applies to it.
        """
        if not self.drains and not self.files:
            return iter(entries)
        now = self.clock()
        marks = {key for key in group_keys if key.fwmark}
        ports = {key.port for key in group_keys}
        return (self._apply_to_service(entry, ports if entry.service.key in marks else {0}, now) for entry in entries)

    def _apply_to_service(self, entry: Entry, ports: set[int], now: float) -> Entry:
        """One service with the drains applied. With sh and mh a server of weight 0 keeps its share of the clients, and
        they are refused unless the fallback flag is set (sh-fallback, mh-fallback).

        ports: those that port 0 stands for.
        """
        service, destinations = entry.service, []
        for destination in entry.destinations:
            drained = {self.is_expired(destination.address, destination.port or port, now) for port in ports}
            if drained == {None}:
                destinations.append(destination)
            elif True not in drained:
                destinations.append(replace(destination, weight=0))
                if service.scheduler in FALLBACK_SCHEDULERS:
                    service = replace(service, flags=service.flags | F_SCHED1)
        return entry._replace(service=service, destinations=tuple(destinations))

    def is_expired(self, address: str, port: int, now: float) -> bool | None:
        """The drain state of a server, with maintenance files; the values are those of `drain.is_expired`."""
        expired = drain.is_expired(self.drains, address, port, now)
        if expired is None and drain.is_in_maintenance(self.files, self._hosts, address, port):
            return False
        return expired

    def find_drained(self, service: Service) -> dict[str, bool]:
        """Return the servers that are drained on every port of a virtual server, and whether each is cut off."""
        if not self.drains and not self.files:
            return {}
        now = self.clock()
        drained = {}
        for name in service.real_servers:
            states = {self.is_expired(*destination_in(service, key, name).key, now) for key in service.keys}
            if states and None not in states:
                drained[name] = all(states)
        return drained

    # requests

    def handle_request(
        self, words: DrainWords, services: Mapping[str, Service], states: Mapping[str, state.State]
    ) -> dict[str, object]:
        """Drain or undrain a server, and return the answer for the client."""
        kind, address, port, seconds, floor = words
        now = self.clock()
        requested = drain.Drain(address, port, now, None if seconds is None else now + seconds)
        if kind == "drains":
            return {"ok": True}
        if kind == "drain":
            refusal = drain.find_refusal(list(self._list_candidates(services, states, now)), requested, floor)
            if refusal:
                return {"ok": False, "error": refusal}
            drains = drain.add_drain(self.drains, requested)
        else:
            drains = tuple(each for each in self.drains if (each.address, each.port) != (address, port))
            if drains == self.drains:
                return {"ok": True, "changed": False}
        try:
            drain_file.write(self.path, drain.dump(drains))
        except OSError as error:
            return {"ok": False, "error": f"the journal {self.path} cannot be written: {error.strerror}"}
        log.info(events.DRAIN, requested.text, "drained" if kind == "drain" else "serves again")
        self._replace_drains(drains, self.files)
        return {"ok": True, "changed": True}

    def _list_candidates(
        self, services: Mapping[str, Service], states: Mapping[str, state.State], now: float
    ) -> Iterator[drain.DrainCandidate]:
        for name, service in services.items():
            serving = {
                entry.server
                for entry in state.table_entries(service.pool, states[name])
                if entry.weight and not entry.sorry
            }
            for key in service.real_servers:
                destination = service.destinations[key]
                is_serving = key in serving and self.is_expired(destination.address, destination.port, now) is None
                pins_clients = any(each.scheduler == "dh" for each in service.services)
                yield drain.DrainCandidate(name, destination.address, destination.port, is_serving, pins_clients)

    def status(
        self, connections: Iterable[Connection] = (), stats: Callable[[], Iterable[ServiceStats]] = tuple
    ) -> list[Drain]:
        """All drains; given the kernel's connections, also how many are left and from how many clients.

        With more than QUICK connections the kernel's counters (`stats`) are used, and the clients are not counted.
        """
        now = self.clock()
        servers = [one for service in stats() for one in service.destinations] if self.drains else []
        over_limit = sum(one.active + one.inactive + one.persistent for one in servers) > MAX_QUICK_LINES
        entries = list(itertools.islice(connections, MAX_QUICK_LINES + 1)) if self.drains and not over_limit else []

        def count_remaining(each: drain.Drain) -> tuple[int | None, int | None]:
            if over_limit or len(entries) > MAX_QUICK_LINES:
                count = sum(one.active + one.inactive for one in servers if each.applies_to(*one.destination.key))
                return count, None
            if not entries:
                return None, None
            clients = [
                one.client
                for one in entries
                if one.client_port and each.applies_to(one.destination, one.destination_port)
            ]
            return len(clients), len(set(clients))

        requested: list[Drain] = [
            {
                "server": each.text,
                "since": each.since,
                "deadline": each.deadline,
                "seconds_left": None if each.deadline is None else round(max(0.0, each.deadline - now), 3),
                "connections": count,
                "clients": clients,
            }
            for each, (count, clients) in zip(self.drains, map(count_remaining, self.drains))
        ]
        by_file: list[Drain] = [{"server": name, "maintenance": self.folder or ""} for name in sorted(self.files)]
        return requested + by_file
