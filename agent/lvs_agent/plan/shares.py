# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plans active_active: the virtual routers whose addresses all directors serve. Pure."""

from __future__ import annotations

from dataclasses import dataclass
from ipaddress import ip_address
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective

from ..shares.rules import Rules
from . import address as plan_address

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model

    from ..link.state import Address

_ELECTION_INTERVALS = 4
"""Advert intervals in which a new MASTER is elected."""
_PROPAGATION_TIME = 3.0
"""Seconds that its news may take to the others."""


@dataclass(frozen=True)
class SharedRouter:
    """One virtual router. `instance`: its name in the file; `master_timeout`: seconds without a MASTER after which this
    director counts as cut off.
    """

    instance: str
    weight: int
    master_timeout: float
    rules: Rules
    addresses: tuple[Address, ...]
    advert_int: float = 1.0

    @property
    def key(self) -> str:
        """What the directors call it among themselves."""
        return self.rules.addresses[0]


def plan(document: model.Document) -> tuple[SharedRouter, ...]:
    """The virtual routers with active_active, which rules.py of the language has checked."""
    return tuple(_plan_router(document, block) for block in document.vrrp_instances if block.active_active)


def _plan_router(document: model.Document, block: model.VrrpInstance) -> SharedRouter:
    interface = block.interface or ""
    lines = block.all_addresses
    addresses = tuple(dict.fromkeys(plan_address.address(line, interface) for line in lines))
    texts = tuple(str(ip_address(each.address)) for each in addresses)
    advert_int = effective.advert_int(document, block)
    master_timeout = _ELECTION_INTERVALS * advert_int + _PROPAGATION_TIME
    return SharedRouter(
        block.name,
        block.active_active or 1,
        master_timeout,
        Rules(block.virtual_router_id or 0, interface, texts),
        addresses,
        advert_int,
    )
