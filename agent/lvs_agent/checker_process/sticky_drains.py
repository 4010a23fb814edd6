# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lets the sticky clients of a drained server stay for the time that its drain names. pool/sticky.py decides how."""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.drain.last_server import is_covered
from ansible_collections.lvs.cluster.plugins.module_utils.drain.ledger import DRAIN, Key

from ..ipvs.sysctls_io import TemplateExpiry
from ..plan.checks import destination_in
from ..pool.sticky import Holder, Method, choose_method

if TYPE_CHECKING:
    from ..loop import Loop
    from .drains import Drains
    from .kernel_table_io import KernelTable
    from .local_node import LocalNode
    from .observations import Observations
    from .pools import Pools
    from .table_writer import TableWriter

REVIEW_INTERVAL = 0.5
"""Seconds. For so long, the sticky clients of a server that fails during such a drain still come to that server."""


class StickyDrains:
    """Does nothing on a host whose sticky clients never leave a server of weight 0, as with `sticky_drain`."""

    def __init__(
        self,
        loop: Loop,
        table: KernelTable,
        pools: Pools,
        writer: TableWriter,
        *,
        drains: Drains,
        observed: Observations,
        local_node: LocalNode,
    ) -> None:
        self._loop, self._table, self._pools, self._writer = loop, table, pools, writer
        self._drains, self._observed, self._local_node = drains, observed, local_node
        self.expiry = TemplateExpiry("", None)

    def review(self, _now: float = 0.0) -> None:
        """Choose and apply the method that keeps the sticky clients, and repeat that while there are such drains.

        Call this before a new drain gives a server the weight 0.
        """
        drains = self._drains.list_sticky()
        self._loop.wake(self, self._loop.now() + REVIEW_INTERVAL if drains else None, self.review)
        holders = list(self._list_holders(drains)) if drains else []
        method = Method()
        if holders and self.expiry.is_usually_on():
            method = choose_method(holders, may_switch=not self._local_node.has_foreign_services)
        if not method.expires and not self.expiry.suspend():  # the switch cannot be turned off
            method = choose_method(holders, may_switch=False)
        if set(method.limited) != set(self._observed.sticky):
            self._observed.sticky = method.limited
            self._writer.write_all()
        if method.expires:
            self.expiry.restore()

    def _list_holders(self, drains: list[Key]) -> Iterator[Holder]:
        """List the servers that have sticky clients in the kernel's table."""
        persistent = {}
        for service in self._pools.plan.services.values():
            persistent.update({place.key: service for place in service.services if place.timeout})
        if not persistent:
            return
        for stats in self._table.read_stats(persistent) or ():
            key, service = stats.service.key, persistent[stats.service.key]
            names = {destination_in(service, key, name).key: name for name in service.real_servers}
            states = self._pools.states[service.name].server_states
            broken = self._observed.broken_paths.get(key, ())
            for destination in (row.destination for row in stats.destinations if row.persistent):
                name = names.get(destination.key, "")
                is_working = name in states and not states[name].failed and name not in broken
                may_keep = is_working and is_covered(Key(DRAIN, *destination.key), drains)
                yield Holder((service.name, name), has_weight=destination.weight > 0, may_keep=may_keep)
