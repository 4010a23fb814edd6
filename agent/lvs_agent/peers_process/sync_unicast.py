# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the sync daemon's packets, which name every client, among the directors.

The daemon sends only to a multicast group, and a switch floods that. But a host also takes such a packet in a frame for
its own MAC address, whatever engine it runs. So only the frames' destination changes, and the packets stay in the
kernel: for one partner by a neighbour entry of the group, and for several by a rule of nftables.

Where that is impossible the packets stay multicast, so that a crash loses no more connections.
"""

from __future__ import annotations

import contextlib
import logging
from collections.abc import Mapping
from functools import partial
from typing import TYPE_CHECKING

from ..ipvs import sync_partners
from ..system import neighbours_io, nftables_io
from ..system.namespaces_io import inside
from ..system.neighbours_io import NUD_FAILED, NUD_NOARP, NUD_PERMANENT, Neighbour
from ..table_keeper import TableKeeper

if TYPE_CHECKING:
    from ..ipvs.sync_partners import SyncPath
    from ..loop import Loop
    from ..system.nftables import Table

log = logging.getLogger("peers")

INTERVAL = 1.0
"""Seconds between two looks at the neighbour entries. The kernel flushes them when their interface goes down."""
ABSENT = ""
"""In place of the MAC address of a partner that is on the daemon's network, and does not respond to ARP."""


def choose_mac(entry: Neighbour | None, previous: str | None) -> str | None:
    """Return the MAC address of a partner that reports none, or ABSENT, or None if nothing is known.

    entry: that of its address on the daemon's interface. The link's attempts to connect keep it up to date.
    """
    if entry is None:
        return previous
    if entry.state & NUD_FAILED:  # a switch floods the frames for a MAC address that it has forgotten
        return ABSENT
    return entry.mac or previous or ABSENT


def remove_leftovers(path: SyncPath) -> None:
    """Remove what a process that was killed has set. It blocks."""
    _direct_group(path, None)
    for table in (sync_partners.NO_SENDING, sync_partners.NO_RECEIVING):
        leftover = table._replace(namespace=path.namespace)
        if nftables_io.has_rules(leftover):
            nftables_io.remove(leftover)


def _direct_group(path: SyncPath | None, mac: str | None) -> None:
    """Set the neighbour entry of the multicast group to this MAC address. None restores the group's own."""
    if path is None:
        return
    with contextlib.suppress(OSError), inside(path.namespace):  # the interface is gone, and its entries with it
        if (interface := neighbours_io.read_ethernet(path.interface)) is None:
            return
        entry = neighbours_io.read_neighbour(interface.number, path.group)
        is_directed = entry is not None and entry.state == NUD_PERMANENT
        wanted = Neighbour(NUD_PERMANENT, mac) if mac else Neighbour(NUD_NOARP, path.group_mac)
        if entry != wanted and (mac or is_directed):
            neighbours_io.write_neighbour(interface.number, path.group, wanted)


class SyncUnicast:
    """Follows the partners' MAC addresses, and tells the kernel."""

    def __init__(self, loop: Loop) -> None:
        self._loop, apply = loop, partial(nftables_io.begin_change, loop)
        self._sending, self._receiving = (
            TableKeeper(loop, "lvs_sync_daemon", apply, nftables_io.is_lost, partial(_log_failure, harm))
            for harm in ("its packets stay multicast", "its packets are accepted from any host")
        )
        self._path: SyncPath | None = None
        self._reported_macs: Mapping[str, str] = {}
        self._macs: dict[str, str | None] = {}
        self._is_new = True
        self.own_mac = ""
        """That of the daemon's interface, for the partners."""

    def configure(self, path: SyncPath | None) -> None:
        """Use this path. None leaves the daemon's packets alone."""
        differs_only_in_partners = path and self._path and path._replace(partners=self._path.partners) == self._path
        if not differs_only_in_partners:
            _direct_group(self._path, None)
            self._macs, self.own_mac = {}, ""
        self._path = path
        if path is not None and self._is_new:
            self._is_new = False
            remove_leftovers(path)
        self._update()

    def on_partners(self, reported_macs: Mapping[str, str]) -> None:
        """Take the partners that answer, each with the MAC address that it reports, or ''."""
        if reported_macs != self._reported_macs:
            self._reported_macs = reported_macs
            self._update()

    def close(self) -> None:
        """Let the packets be multicast again, at the end of the process. It blocks."""
        _direct_group(self._path, None)
        for keeper in (self._sending, self._receiving):
            nftables_io.remove(keeper.present if keeper.failure else keeper.wanted)

    def _update(self, _now: float = 0.0) -> None:
        """Read the partners' MAC addresses, and direct the daemon's frames to them. This repeats at each INTERVAL."""
        path = self._path
        if path is None:
            self._set_table(self._sending, None)
            self._set_table(self._receiving, None)
            return
        self._loop.wake(self, self._loop.now() + INTERVAL, self._update)
        macs = self._find_recipients(path)
        self._set_table(self._receiving, None if macs is None else sync_partners.receive_only_from(path, macs))
        if macs is None:  # the frames stay multicast
            _direct_group(path, None)
            self._set_table(self._sending, None)
        elif len(macs) <= 1:  # without any partner, the switch discards a frame for this host's own address
            _direct_group(path, macs[0] if macs else self.own_mac)
            self._set_table(self._sending, None)
        else:
            self._set_table(self._sending, sync_partners.send_to_each(path, macs))
            self._sending.when_applied(self._leave_group_to_rule)

    def _leave_group_to_rule(self) -> None:
        """Restore the group's neighbour entry, now that the rule for several partners readdresses its frames."""
        if self._sending.wanted is not None:
            _direct_group(self._path, None)

    def _find_recipients(self, path: SyncPath) -> list[str] | None:
        """Return the MAC addresses of the partners that are present, or None unless all partners are known."""
        try:
            with inside(path.namespace):
                interface = neighbours_io.read_ethernet(path.interface)
                self.own_mac = interface.mac if interface else ""
                if interface is None:
                    return None
                self._macs = {
                    name: self._reported_macs.get(name)
                    or choose_mac(neighbours_io.read_neighbour(interface.number, name), self._macs.get(name))
                    for name in path.partners
                }
        except OSError as error:
            log.debug("lvs_sync_daemon: the partners' MAC addresses cannot be read: %s", error)
            return None
        macs = set(self._macs.values())
        is_shared = self.own_mac in macs  # as with a daemon on the interface of `use_vmac`
        if None in macs or is_shared:
            return None
        return sorted(mac for mac in macs if mac)  # without ABSENT

    @staticmethod
    def _set_table(keeper: TableKeeper[Table], table: Table | None) -> None:
        """Give a keeper this table if it has another. Unlike `keep`, this does not retry a table that has failed."""
        if table != keeper.wanted:
            keeper.set(table)


def _log_failure(harm: str, failure: str) -> None:
    if failure:
        log.info("lvs_sync_daemon: %s, because of this: %s", harm, failure)
