# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Repairs the tunnelled connections that the sync daemon has brought before their server was in this director's table.

The kernel keeps such an entry without a destination, and after a failover drops its packets, because the tunnel's type
is stored in the destination (__ip_vs_get_out_rt in ip_vs_xmit.c). NAT and DR need none. Any further record binds the
entry to its server, but the master sends none for an idle connection. So this director sends itself one.
"""

from __future__ import annotations

import contextlib
import logging
from collections.abc import Iterator, Sequence
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import Finding, make_finding

from .. import slices
from ..ipvs import sync, transfer
from ..ipvs.delivery_io import Delivery
from ..ipvs.stats import STATE_BACKUP
from ..ipvs.sync_interface_io import find_index, open_local_sender
from ..ipvs.table import Forward
from ..system.namespaces_io import inside

if TYPE_CHECKING:
    import socket

    from ..ipvs.diff import Change
    from ..ipvs.stats import Daemon
    from ..ipvs.table import ServiceKey
    from .checker import Checker

log = logging.getLogger("checker")

RETRY_DELAY = 5.0
"""Seconds between a failed search and the next."""
ARRIVAL_TIMEOUT = 0.5
"""Seconds in which a datagram to this host must have passed its packet filter."""
_LASTING_STATES = ("ESTABLISHED", "UDP")


class TunnelEntries:
    """Reads the kernel's connections once after TUN servers have been added while a backup daemon runs."""

    def __init__(self, checker: Checker) -> None:
        self._checker, self._loop = checker, checker.loop
        self._added: set[tuple[ServiceKey, str]] = set()
        """The services and addresses of the servers that wait for the next search."""
        self._is_busy = False
        """A search is planned or running."""
        self._error = ""
        """Why the last search failed; '' if it did not."""
        checker.table.addition_observers.append(self._note_additions)

    def list_problems(self) -> Iterator[Finding]:
        """Report a failed search until a later one succeeds."""
        if self._error:
            text = (
                f"TUN connections copied to this director cannot be served, because their repair fails: {self._error};"
                " let this host send the sync daemon's multicast (by default UDP port 8848) to itself"
            )
            yield make_finding("connections-missing", "TUN", text)

    def _note_additions(self, changes: Sequence[Change]) -> None:
        if self._find_daemon() is None:
            return
        for change in changes:
            if change.destination is not None and change.destination.forward is Forward.TUN:
                self._added.add((change.service.key, change.destination.address))
        if not self._is_busy:
            self._plan_search()

    def _find_daemon(self) -> Daemon | None:
        return next((daemon for daemon in self._checker.settings.sync.running if daemon.state == STATE_BACKUP), None)

    def _plan_search(self) -> None:
        """Only a failure causes a pause, because the clients hang if this director takes over meanwhile."""
        self._is_busy = bool(self._added)
        if self._added:
            start = self._loop.now() + (RETRY_DELAY if self._error else 0.0)
            self._loop.wake(self, start, lambda _now: slices.work(self._loop, self, self._search(), self._plan_search))

    def _search(self) -> Iterator[bool]:
        added, self._added = self._added, set()
        try:
            if daemon := self._find_daemon():
                yield from self._bind_entries(daemon, added)
        except (OSError, ValueError) as error:
            if not self._error:
                log.warning("the connections of a new TUN server may not survive a failover: %s", error)
            self._error = str(error)
            self._added |= added
        else:
            self._error = ""

    def _bind_entries(self, daemon: Daemon, added: set[tuple[ServiceKey, str]]) -> Iterator[bool]:
        kernel, servers = self._checker.table, {address for _key, address in added}
        table = kernel.dump(list({key for key, _address in added}))
        if table is None:
            raise OSError(kernel.access_error)
        ways = transfer.Ways(table)
        with inside(self._checker.document.net_namespace_ipvs):
            sender, place = open_local_sender(daemon)
        is_first = True
        with sender:
            for piece in kernel.list_connections_without_gaps():
                entries = [entry for entry in piece if entry.destination in servers and entry.state in _LASTING_STATES]
                for datagram in sync.datagrams(daemon.syncid, transfer.records(entries, ways), daemon.maxlen):
                    if is_first:
                        is_first = False
                        yield from self._send_observed(daemon, sender, datagram, place)
                    else:
                        sender.sendto(datagram, place)
                yield bool(entries)  # the daemon gets time to empty its buffer

    def _send_observed(
        self, daemon: Daemon, sender: socket.socket, datagram: bytes, place: tuple[str, int]
    ) -> Iterator[bool]:
        """The sender gets no error if a firewall drops the datagram on its way in, so wait until it has arrived."""
        with inside(self._checker.document.net_namespace_ipvs):
            delivery = Delivery(*place, find_index(daemon.interface), [datagram])
        with contextlib.closing(delivery):
            sender.sendto(datagram, place)
            deadline = self._loop.now() + ARRIVAL_TIMEOUT
            while not delivery.has_passed_filter():
                if self._loop.now() >= deadline:
                    raise OSError("this host drops its own multicast")
                yield True
