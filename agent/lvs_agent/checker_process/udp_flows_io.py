# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Repairs the UDP flows that the sync daemon brings after their server has left this director's table.

The kernel keeps such a flow without a destination, so expire_nodest_conn does not see it, and ignores the master's
later messages about it (ip_vs_proc_conn in ip_vs_sync.c). After a failover, the client would be sent to the dead server
for as long as it sends. Only a record that calls the flow active replaces it.
"""

from __future__ import annotations

import logging
from collections.abc import Iterator, Sequence
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective

from .. import slices
from ..ipvs import sync
from ..ipvs.stats import STATE_BACKUP
from ..ipvs.sync_interface_io import open_local_sender
from ..system.namespaces_io import inside
from .stranded import Endpoint, Removals, list_endpoints, redirect_flow

if TYPE_CHECKING:
    from ..ipvs.stats import Daemon
    from .checker import Checker

log = logging.getLogger("checker")

INTERVAL = 2.0
"""The fewest seconds between two searches."""
REST_FACTOR = 20
"""After a search, the next waits so many times its duration: a large table takes long to read."""
WATCH_TIME = 300.0
"""Seconds for which the searches go on after a removal or a repair. The master may remove the server much later."""


class UdpFlows:
    """Searches the kernel's connections for a while after a UDP service has lost a server."""

    def __init__(self, checker: Checker) -> None:
        self._checker, self._loop = checker, checker.loop
        self._watch_until = 0.0
        self._is_watching = False
        checker.table.removal_observers.append(self.watch)

    def watch(self, removals: Removals | None = None) -> None:
        """Begin the searches if they are needed. Without removals: an earlier process may have made some."""
        if not self._checker.settings.sync.configured:
            return
        if any(removals is None or endpoint.key in removals for endpoint in self._list_endpoints()):
            self._watch_until = self._loop.now() + WATCH_TIME
            if not self._is_watching:
                self._plan_search(self._loop.now())

    def _list_endpoints(self) -> list[Endpoint]:
        endpoints: list[Endpoint] = []
        for service in self._checker.plan.services.values():
            if effective.has_udp_flows(service.block):
                endpoints += list_endpoints(service)
        return endpoints

    def _plan_search(self, last_began: float) -> None:
        now = self._loop.now()
        self._is_watching = now < self._watch_until
        if self._is_watching:
            self._loop.wake(self, now + max(INTERVAL, REST_FACTOR * (now - last_began)), self._begin_search)

    def _begin_search(self, now: float) -> None:
        slices.work(self._loop, self, self._search(), lambda: self._plan_search(now))

    def _search(self) -> Iterator[bool]:
        for daemon in self._checker.settings.sync.running:
            if daemon.state == STATE_BACKUP:
                try:
                    yield from self._redirect_flows(daemon, self._list_endpoints())
                except (OSError, ValueError) as error:
                    log.warning("the UDP flows of removed servers cannot be repaired now: %s", error)

    def _redirect_flows(self, daemon: Daemon, endpoints: Sequence[Endpoint]) -> Iterator[bool]:
        kernel = self._checker.table
        table, changes = kernel.dump([endpoint.key for endpoint in endpoints]) or {}, kernel.counters["changes"]
        with inside(self._checker.document.net_namespace_ipvs):
            sender, place = open_local_sender(daemon)
        with sender:
            for flow in kernel.list_connections():
                if changes != kernel.counters["changes"]:  # the server may be back
                    table, changes = kernel.dump(list(table)) or {}, kernel.counters["changes"]
                key = next((endpoint.key for endpoint in endpoints if endpoint.includes(flow)), None)
                record = redirect_flow(flow, table[key]) if key and key in table else None
                if record is not None:
                    (datagram,) = sync.datagrams(daemon.syncid, [record], daemon.maxlen)
                    sender.sendto(datagram, place)
                    self._watch_until = self._loop.now() + WATCH_TIME
                yield False
