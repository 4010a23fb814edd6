# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Gives a host route to each server that has changed from NAT or TUN to DR. host/dr_routes_io.py has the reason.

Connections keep their method, and outlive their server's removal from the table and a stop of the agent. So the earlier
methods are remembered until the next boot, in a file if connections remain at a stop.
"""

from __future__ import annotations

import contextlib
import logging
import os
from collections.abc import Iterable
from typing import TYPE_CHECKING, Any, Callable

from ansible_collections.lvs.cluster.plugins.module_utils.host import dr_routes_io
from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import Finding, make_finding
from ansible_collections.lvs.cluster.plugins.module_utils.state_file_io import StateFile, parse_rows

from ..damaged_state import list_damage
from ..ipvs.netlink_io import CONNECTIONS
from ..ipvs.table import Destination, Forward, ServiceKey, Table
from ..system.namespaces_io import inside

if TYPE_CHECKING:
    from ..plan.checks import Plan

log = logging.getLogger("checker")

MAX_ABSENT = 10_000
"""The servers that are remembered after they have left their service. Those of a dns_pool can change without end."""


def _open_file(folder: str) -> StateFile[list[tuple[str, ServiceKey, set[str]]]]:
    def parse_row(row: Any) -> tuple[str, ServiceKey, set[str]]:
        return row["table"], ServiceKey.parse(row["service"]), set(row["servers"])

    return StateFile(os.path.join(folder, "methods.json"), lambda rows: parse_rows(parse_row, rows))


class MethodChanges:
    """The servers that have used NAT or TUN, and the routes of those that use DR now."""

    def __init__(self, namespace: Callable[[], str | None]) -> None:
        """namespace: returns the name of the table's network namespace, None for that of the process."""
        self._namespace = namespace
        self._file = _open_file("")
        self._indirect: dict[ServiceKey, set[str]] = {}
        self._absent: list[tuple[ServiceKey, str]] = []
        """Those that the plan lacks, the latest last."""
        self._routed: set[str] = set()
        self._error = ""

    def open(self, directory: str) -> None:
        """Load what an earlier checker has saved for the same connection table."""
        self._file = _open_file(directory)
        with contextlib.suppress(OSError):  # the namespace is gone, and so are its connections
            for table, key, servers in self._file.read() or ():
                if table == self._identify_table():
                    self._indirect[key] = servers
        if self._file.damage:
            log.error("%s", self._file.describe_damage())
            self._save()

    def update(self, plan: Plan, current: Table | None = None) -> None:
        """Set the routes for a plan, before its table is applied. current: the kernel's table at a start."""
        for key, entry in (current or {}).items():
            self._remember(key, entry.destinations)
        wanted: set[str] = set()
        absent = dict(self._indirect)
        for service in plan.services.values():
            servers = service.destinations.values()
            for place in service.services:
                indirect = self._remember(place.key, servers)
                if changed := self._indirect.get(place.key, set()) - indirect:
                    wanted |= changed & {server.address for server in servers}
                    changed -= {server.address for server in servers}
                absent[place.key] = changed
        self._limit_absent({(key, address) for key, addresses in absent.items() for address in addresses})
        if wanted or self._routed:
            self._set_routes(wanted)
            self._save()

    def list_protocols(self) -> list[int]:
        """Return the protocol number of the routes, if there are any."""
        return [int(dr_routes_io.PROTOCOL)] if self._routed else []

    def repair(self) -> None:
        """Add the routes that failed, or that the kernel has removed with an address or a link."""
        if self._routed:
            self._set_routes(self._routed)
        if self._file.write_error:
            self._save()

    def stop(self) -> None:
        """Remove the routes, and save the methods if the kernel still has connections."""
        if self._routed:
            self._set_routes(set())
        if self._indirect and self._has_connections():
            self._save()
        else:
            with contextlib.suppress(OSError):
                self._file.write(None)

    def list_problems(self) -> list[Finding]:
        """Report routes that could not be added, and faults of the file."""
        text = f"servers that have changed to DR lack their host route, and may lose clients: {self._error}"
        problems = list(list_damage(self._file))
        if self._file.write_error:
            problems.append(make_finding("state-not-saved", self._file.path, self._file.write_error))
        if self._error:
            problems.append(make_finding("dr-route-missing", "", text))
        return problems

    def _remember(self, key: ServiceKey, servers: Iterable[Destination]) -> set[str]:
        """Record and return the addresses of those servers that do not use DR."""
        addresses = {server.address for server in servers if server.forward != Forward.DR}
        if addresses:
            self._indirect.setdefault(key, set()).update(addresses)
        return addresses

    def _limit_absent(self, absent: set[tuple[ServiceKey, str]]) -> None:
        """Forget the servers that have been absent for longest, whose connections are the most likely to have ended."""
        ordered = [*(each for each in self._absent if each in absent), *absent.difference(self._absent)]
        self._absent = ordered[-MAX_ABSENT:]
        for key, address in ordered[:-MAX_ABSENT]:
            self._indirect[key].discard(address)
            if not self._indirect[key]:
                del self._indirect[key]

    def _set_routes(self, wanted: set[str]) -> None:
        try:
            with inside(self._namespace()):
                dr_routes_io.remove_routes(self._routed - wanted)
                self._error = dr_routes_io.add_routes(wanted)
        except OSError as error:
            self._error = str(error)
        self._routed = wanted

    def _has_connections(self) -> bool:
        try:
            with inside(self._namespace()), open(CONNECTIONS, "rb") as file:
                file.readline()  # the heading
                return bool(file.readline())
        except OSError:
            return False

    def _identify_table(self) -> str:
        """Name the kernel's connection table by the boot and the network namespace. Raises OSError."""
        with inside(self._namespace()), open("/proc/sys/kernel/random/boot_id", encoding="ascii") as file:
            return f"{file.read().strip()} {os.readlink('/proc/thread-self/ns/net')}"

    def _save(self) -> None:
        try:
            table = self._identify_table()
            rows = [
                {"table": table, "service": str(key), "servers": sorted(old)} for key, old in self._indirect.items()
            ]
            self._file.write(rows)
        except OSError as error:
            log.warning("the forwarding methods cannot be saved for the next start: %s", error)
