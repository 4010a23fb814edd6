# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The kernel's IPVS settings outside the table: sync daemons, timeouts, and the bypass of a backup that serves."""

from __future__ import annotations

import logging
from collections.abc import Mapping
from typing import TYPE_CHECKING, Callable

from .local_node import Kernel, LocalNode, is_local_node
from .lvs_timeouts import LvsTimeouts
from .sync_daemons import FLUSH_TIME, SyncDaemons

if TYPE_CHECKING:
    from ..loop import Loop
    from .inheritance import Inheritance
    from .kernel_table_io import KernelTable
    from .pools import Pools

log = logging.getLogger("checker")


class KernelSettings:
    """Keeps the settings in line with the document and with the states of the VRRP instances."""

    def __init__(
        self,
        loop: Loop,
        kernel: Kernel,
        table: KernelTable,
        pools: Pools,
        write_table: Callable[[], object],
        on_changed: Callable[[], None],
    ) -> None:
        """on_changed: called when there is something new for the next process to inherit."""
        self._loop, self._kernel, self._table, self._pools, self._write_table = loop, kernel, table, pools, write_table
        self.sync, self.timeouts, self.local_node = SyncDaemons(), LvsTimeouts(), LocalNode(kernel)
        self.timeouts.changed = self.local_node.on_changed = on_changed

    def inherit(self, inheritance: Inheritance) -> None:
        """Take over what the previous checker has set."""
        self.sync.configured = inheritance.has_sync_daemons
        self.local_node.owns_sysctl = inheritance.owns_backup_only
        self.timeouts.configure(inheritance.timeouts)

    def reconcile(self) -> int:
        """Correct the sync daemons and the timeouts; return how many had to change."""
        return self._correct(self.sync, self.timeouts)

    def restore(self) -> None:
        """Undo all settings."""
        ipvs = self._table.ipvs
        if ipvs is None:
            return
        try:
            self.local_node.end_bypass(ipvs)
            self.sync.stop(ipvs)
            self.timeouts.restore(ipvs)
        except OSError as error:
            log.error("sync daemons and timeouts cannot be cleaned up: %s", error)

    def on_vrrp_states(self, states: Mapping[str, str]) -> None:
        """Take the states of the VRRP instances from the parent."""
        yielded = {
            name for name, state in states.items() if (self.sync.states.get(name), state) == ("MASTER", "BACKUP")
        }
        if yielded:
            self.sync.yielded |= yielded
            self._loop.wake("sync flushed", self._loop.now() + FLUSH_TIME, self._on_sync_flushed)
        self.sync.states = dict(states)
        self.update_local_node()  # first: a new master forwards nothing until then
        self._correct(self.sync)

    def prepare_local_node(self) -> bool:
        """Choose bypass or pin before a plan reaches the table; return whether that changes any service.

        The master sends clients to a real server whether or not that server's own agent is ready.
        """
        node, services, now = self.local_node, self._pools.plan.services.values(), self._loop.now()
        if not is_local_node(self._kernel, self._pools.document, services):
            return False
        self._correct(self.sync)  # the bypass needs the backup daemon
        if self._table.ipvs is None:
            return False
        self._loop.wake("local node", now, self.update_local_node)
        return node.update(self._table.ipvs, self._pools.document, services, self.sync.states, now)

    def update_local_node(self, _now: float = 0.0) -> None:
        """Keep a backup that is a real server from scheduling the master's packets again."""
        node, now = self.local_node, self._loop.now()
        if self._table.ipvs is None and node.owns_sysctl:
            self._table.dump([])  # opens it
        if self._table.ipvs is None:
            return
        if node.update(
            self._table.ipvs, self._pools.document, self._pools.plan.services.values(), self.sync.states, now
        ):
            self._write_table()
        self._loop.wake("local node", node.find_next_update(now), self.update_local_node)

    def _on_sync_flushed(self, _now: float) -> None:
        self.sync.yielded.clear()
        self._correct(self.sync)

    def _correct(self, *settings: SyncDaemons | LvsTimeouts) -> int:
        if self._table.ipvs is None:
            return 0
        try:
            return sum(each.reconcile(self._table.ipvs, self._pools.document) for each in settings)
        except OSError as error:
            self._table.close_after_error(error)
            return 0
