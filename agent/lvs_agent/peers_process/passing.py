# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The new master's side of `finish_timeout`: passes packets on to the hosts that finish their connections.

Every linked host sets these rules, because any of them may be master before the connections have ended. The changes
that have waited for nft are made in one transaction, so the resets that a claim withholds pass only when the listing
before it is loaded.
"""

from __future__ import annotations

import functools
import logging
from collections.abc import Collection, Mapping, Sequence
from typing import TYPE_CHECKING, Callable

from ..finishing import commands

if TYPE_CHECKING:
    from ..finishing.commands import FloatingIp
    from ..finishing.messages import Listing
    from ..loop import Loop
    from ..memory import Memory
    from ..worker_io import Worker
    from .moves_io import MovesKernel

log = logging.getLogger("peers")

PROBE_INTERVAL = 60.0
"""Seconds between two attempts on a host that lacks the means, which its operator may install."""
_WITHHELD = "withheld"


def _parse_addresses(value: Sequence[str]) -> frozenset[bytes]:
    return frozenset(map(bytes.fromhex, value))


def _parse_record(value: Sequence[float]) -> tuple[int, float]:
    count, deadline = value
    return int(count), float(deadline)


class Passer:
    """Sets the tables of nft for the linked hosts. `obstacle` is why this host cannot pass packets on, or ""."""

    def __init__(self, loop: Loop, kernel: MovesKernel, worker: Worker, memory: Memory) -> None:
        self._loop, self._kernel, self._worker, self._memory = loop, kernel, worker, memory
        self.obstacle = ""
        self._waiting: dict[str, str] = {}
        """The commands for the table of each linked host, and for that of the resets."""
        self._is_applying = False
        self._withheld = memory.take(_WITHHELD, _parse_addresses) or frozenset()
        self._tables = memory.recall(_parse_record)
        """By linked host: the number of its connections in the kernel's table, and when the last of them expires."""
        if self._tables or self._withheld:
            self._save()

    def start(self, peers: Collection[str]) -> None:
        """Remove what a killed process has left without a record, and try the kernel."""
        leftovers = [commands.pass_packets(peer, (), {}) for peer in peers if peer not in self._tables]
        batch = "\n".join((commands.withhold_resets(self._withheld), *leftovers))
        self._worker.run(functools.partial(self._kernel.run_nft, batch), lambda _failure: None)
        self._probe()

    def report(self) -> dict[str, int]:
        """Return the number of connections, by the host that finishes them."""
        return {peer: count for peer, (count, _deadline) in self._tables.items()}

    def pass_packets(self, peer: str, listings: Sequence[Listing], floating: Mapping[bytes, FloatingIp]) -> None:
        """Replace the connections of a linked host. Those of a VIP that this host does not know are left out."""
        known = [listing for listing in listings if listing.address in floating and listing.flows]
        if known and not self.obstacle:
            deadline = self._loop.now() + max(listing.seconds for listing in known)
            self._tables[peer] = (sum(len(listing.flows) for listing in known), deadline)
            self._apply(peer, commands.pass_packets(peer, known, floating))
            self._save()
        elif self._tables.pop(peer, None) is not None:
            self._memory.forget(peer)
            self._apply(peer, commands.pass_packets(peer, (), {}))
            self._save()

    def expire(self, is_alive: Callable[[str], bool]) -> None:
        """Pass nothing on to a host that has died, so that its clients get a reset, or after its deadline."""
        for peer, (_count, deadline) in list(self._tables.items()):
            if self._loop.now() >= deadline or not is_alive(peer):
                self.pass_packets(peer, (), {})

    def withhold_resets(self, addresses: frozenset[bytes]) -> None:
        """Drop the resets of unknown connections to exactly these VIPs."""
        wanted = frozenset() if self.obstacle else addresses
        if wanted != self._withheld:
            self._withheld = wanted
            self._apply(_WITHHELD, commands.withhold_resets(wanted))
            self._save()

    def audit(self) -> None:
        """Set the rule that withholds resets again if another program has removed it."""
        if self._withheld and self._kernel.has_lost_table():
            self._apply(_WITHHELD, commands.withhold_resets(self._withheld))

    def clear(self) -> None:
        """Remove all rules."""
        self._loop.cancel(self)
        self.expire(lambda _peer: False)
        self.withhold_resets(frozenset())

    def _apply(self, table: str, batch: str) -> None:
        """Run these commands as soon as nft is free, in place of any that still wait for the same table."""
        self._waiting[table] = batch
        if not self._is_applying:
            self._on_applied("")

    def _on_applied(self, failure: str) -> None:
        if failure:
            self._on_probed(self.obstacle or failure)
        batch, self._waiting = "\n".join(self._waiting.values()), {}
        self._is_applying = bool(batch)
        if batch:
            self._worker.run(functools.partial(self._kernel.run_nft, batch), self._on_applied)

    def _probe(self, _now: float = 0.0) -> None:
        self._worker.run(self._kernel.find_obstacle, self._on_probed)

    def _on_probed(self, obstacle: str) -> None:
        if obstacle and not self.obstacle:
            log.warning("open connections break when a VIP moves to this host: %s", obstacle)
        self.obstacle = obstacle
        self._loop.wake(self, self._loop.now() + PROBE_INTERVAL if obstacle else None, self._probe)

    def _save(self) -> None:
        self._memory.keep(_WITHHELD, sorted(address.hex() for address in self._withheld))
        for peer, record in self._tables.items():
            self._memory.keep(peer, record)
        self._memory.save()
