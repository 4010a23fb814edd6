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
from typing import TYPE_CHECKING, Callable

from ansible_collections.lvs.cluster.plugins.module_utils.host import dr_routes_io

from ..ipvs.netlink_io import CONNECTIONS
from ..ipvs.table import Destination, Forward, ServiceKey, Table
from ..problem import Finding, make_finding
from ..system.namespaces_io import inside
from . import drain_file

if TYPE_CHECKING:
    from ..plan.checks import Plan

log = logging.getLogger("checker")


class MethodChanges:
    """The servers that have used NAT or TUN, and the routes of those that use DR now."""

    def __init__(self, namespace: Callable[[], str | None]) -> None:
        """namespace: returns the name of the table's network namespace, None for that of the process."""
        self._namespace = namespace
        self._path = ""
        self._indirect: dict[ServiceKey, set[str]] = {}
        self._routed: set[str] = set()
        self._error = ""

    def open(self, directory: str) -> None:
        """Load what an earlier checker has saved for the same connection table."""
        self._path = os.path.join(directory, "methods.json")
        try:
            for row in drain_file.read(self._path):
                if row["table"] == self._identify_table():
                    self._indirect[ServiceKey.parse(row["service"])] = set(row["servers"])
        except (OSError, ValueError, LookupError, TypeError, AttributeError) as error:
            log.warning("%s is ignored: %s", self._path, error)

    def update(self, plan: Plan, current: Table | None = None) -> None:
        """Set the routes for a plan, before its table is applied. current: the kernel's table at a start."""
        for key, entry in (current or {}).items():
            self._remember(key, entry.destinations)
        wanted: set[str] = set()
        for service in plan.services.values():
            servers = service.destinations.values()
            for place in service.services:
                indirect = self._remember(place.key, servers)
                if changed := self._indirect.get(place.key, set()) - indirect:
                    wanted |= changed & {server.address for server in servers}
        if wanted or self._routed:
            self._set_routes(wanted)
            self._save()

    def repair(self) -> None:
        """Add the routes that failed, or that the kernel has removed with an address or a link."""
        if self._routed:
            self._set_routes(self._routed)

    def stop(self) -> None:
        """Remove the routes, and save the methods if the kernel still has connections."""
        if self._routed:
            self._set_routes(set())
        if self._indirect and self._has_connections():
            self._save()
        else:
            with contextlib.suppress(OSError):
                os.unlink(self._path)

    def list_problems(self) -> list[Finding]:
        """Report routes that could not be added."""
        text = f"servers that have changed to DR lack their host route, and may lose clients: {self._error}"
        return [make_finding("dr-route-missing", "", text)] if self._error else []

    def _remember(self, key: ServiceKey, servers: Iterable[Destination]) -> set[str]:
        """Record and return the addresses of those servers that do not use DR."""
        addresses = {server.address for server in servers if server.forward != Forward.DR}
        if addresses:
            self._indirect.setdefault(key, set()).update(addresses)
        return addresses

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
            drain_file.write(self._path, rows)
        except OSError as error:
            log.warning("the forwarding methods cannot be saved for the next start: %s", error)
