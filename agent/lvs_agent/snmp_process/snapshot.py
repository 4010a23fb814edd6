# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The data for the tables: the file, the status, the host's interfaces, and the IPVS counters. Pure."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from functools import cached_property
from ipaddress import ip_address
from typing import TYPE_CHECKING, NamedTuple, TypedDict

from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective

from ..monitoring import keepalived_text
from ..monitoring.traffic import TableCounters
from ..plan import devices

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils import status_types
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model

    from ..plan.checks import Service
    from ..plan.devices import Own

KEEPALIVED = (1, 3, 6, 1, 4, 1, 9586, 100, 5)
"""The root of KEEPALIVED-MIB."""


class StatusParts(TypedDict, total=False):
    """The parts of the status that the tables read; none before the first status arrives."""

    vrrp: status_types.Vrrp | None
    checker: status_types.Checker | None


class Link(NamedTuple):
    """An interface: its index in the kernel and its hardware address."""

    number: int
    mac: bytes


@dataclass(frozen=True)
class Snapshot:
    """The data at one time. status: as in `lvs-agent status --json`."""

    document: model.Document
    status: StatusParts
    links: Mapping[str, Link] = field(default_factory=dict)
    services: Mapping[str, Service] = field(default_factory=dict)
    version: str = ""
    host: str = ""
    counted: TableCounters = field(default_factory=lambda: TableCounters({}, {}))

    @cached_property
    def owns(self) -> Mapping[str, Own]:
        """The interfaces of their own that virtual routers have, by the router's name."""
        return devices.own(self.document)

    @property
    def glob(self) -> model.GlobalDefs:
        """The document's global_defs."""
        return effective.global_defs(self.document)

    @property
    def router_id(self) -> str:
        """The router id as in keepalived's traps."""
        return self.glob.router_id or self.host

    def index(self, name: str | None) -> int | None:
        """The index of an interface, None if it does not exist."""
        return self.links[name].number if name is not None and name in self.links else None

    @property
    def instances(self) -> list[Router]:
        """The running virtual routers, in the file's order."""
        vrrp = self.status.get("vrrp")
        running = (vrrp.get("instances") if vrrp else None) or {}
        return [
            Router(self, block, running[block.name]) for block in self.document.vrrp_instances if block.name in running
        ]

    @property
    def tracking(self) -> Mapping[str, status_types.Tracker]:
        """The status of tracked objects, by kind and name."""
        vrrp = self.status.get("vrrp")
        return (vrrp.get("tracking") if vrrp else None) or {}


class Router(NamedTuple):
    """A virtual router: its block and its part of the status."""

    snapshot: Snapshot
    block: model.VrrpInstance
    status: status_types.Instance

    @property
    def interface(self) -> str:
        """Its interface, with use_vmac and use_ipvlan its own one."""
        return keepalived_text.interface(self.snapshot.owns[self.block.name], self.block)

    @property
    def is_ipv6(self) -> bool:
        """Whether it is for IPv6."""
        return effective.family(self.block) == 6


def state(word: str) -> int:
    """The VrrpState for an agent's state."""
    return {"INIT": 0, "BACKUP": 1, "MASTER": 2, "FAULT": 3}.get(word, 4)


def pack_address(address: str | None) -> bytes | None:
    """The InetAddress for an address."""
    return ip_address(address.partition("%")[0]).packed if address else None


def family(address: str | None) -> int | None:
    """InetAddressType: 1 for IPv4, 2 for IPv6."""
    return None if not address else 2 if ":" in address else 1
