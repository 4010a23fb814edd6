# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Types for the IPVS table: virtual services and their destinations.

A table is a mapping ``{ServiceKey: Entry(service, destinations)}``. The same type is used for the wanted table, the
kernel's and a save file's, and ``diff.py`` compares them. Counters are in ``stats.py``, the netlink encoding in
``wire.py``, the text format in ``save.py``.

Names and numbers are those of ``linux/ip_vs.h``.
"""

from __future__ import annotations

import enum
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from socket import AF_INET, AF_INET6, inet_ntop, inet_pton
from typing import NamedTuple

# pylint: disable-next=useless-import-alias
from ansible_collections.lvs.cluster.plugins.module_utils.service_key import ServiceKey as ServiceKey  # noqa: PLC0414

# Service flags (IP_VS_SVC_F_*). The scheduler flags mean sh-fallback, sh-port (sh) or mh-fallback, mh-port (mh).
F_PERSISTENT = 0x0001
F_HASHED = 0x0002
F_ONEPACKET = 0x0004
F_SCHED1 = 0x0008
F_SCHED2 = 0x0010
F_SCHED3 = 0x0020

# Tunnel encapsulation flags (IP_VS_TUNNEL_ENCAP_FLAG_*).
TUNNEL_NOCSUM = 0x0
TUNNEL_CSUM = 0x1
TUNNEL_REMCSUM = 0x2


class Forward(enum.IntEnum):
    """The forwarding method of a destination (IP_VS_CONN_F_FWD_MASK of its connection flags)."""

    MASQ = 0
    LOCALNODE = 1
    TUN = 2
    DR = 3
    BYPASS = 4


class Tunnel(enum.IntEnum):
    """The encapsulation of a TUN destination's packets (IP_VS_CONN_F_TUNNEL_TYPE_*)."""

    IPIP = 0
    GUE = 1
    GRE = 2


@dataclass(frozen=True)
class Service:
    """A virtual service without its destinations.

    ``timeout``: persistence in seconds, 0 for none; so ``flags`` (F_ONEPACKET, F_SCHED*) needs no F_PERSISTENT and
    never has F_HASHED. ``netmask``: the prefix length by which clients persist; the default, and the value without
    persistence, is the whole address (in IPv4 values above 32 become 32). A negative value is minus the 32 bits of an
    IPv4 mask that is no prefix, which the kernel accepts too. ``pe_name``: persistence engine, '' for none.
    """

    key: ServiceKey
    scheduler: str
    flags: int = 0
    timeout: int = 0
    netmask: int = 128
    pe_name: str = ""

    def __post_init__(self) -> None:
        address_bits = 32 if self.key.family == AF_INET else 128
        if self.timeout and self.flags & F_PERSISTENT:
            object.__setattr__(self, "flags", self.flags & ~F_PERSISTENT)
        if self.netmask > address_bits or not (self.timeout or self.flags & F_PERSISTENT):
            object.__setattr__(self, "netmask", address_bits)


@dataclass(frozen=True)
class Destination:
    """A real server of one virtual service.

    With ``weight`` 0 it gets no new connections. ``upper`` and ``lower`` are the connection thresholds (0 = none).
    Fields that the kernel ignores are set to their defaults, so that equal behaviour gives equal values: the tunnel
    fields apply only to Forward.TUN, ``tunnel_port`` to GUE, ``tunnel_flags`` to GUE and GRE. With Forward.TUN the
    address may be of another family than the service's.

    ``hash_weight``: the weight by which mh is to build its lookup table while ``weight`` is 0; 0 for any. The kernel
    uses the last weight other than 0 for that, and no dump shows it (last_weight in ip_vs_ctl.c and ip_vs_mh.c).
    """

    address: str
    port: int
    forward: Forward
    weight: int
    upper: int = 0
    lower: int = 0
    tunnel_type: Tunnel = Tunnel.IPIP
    tunnel_port: int = 0
    tunnel_flags: int = TUNNEL_NOCSUM
    hash_weight: int = field(default=0, compare=False, repr=False)

    def __post_init__(self) -> None:
        if ":" in self.address:
            object.__setattr__(self, "address", canonical(self.address))
        if not (self.tunnel_type or self.tunnel_port or self.tunnel_flags):
            return
        if self.forward is not Forward.TUN:
            object.__setattr__(self, "tunnel_type", Tunnel.IPIP)
        if self.tunnel_type is not Tunnel.GUE:
            object.__setattr__(self, "tunnel_port", 0)
        if self.tunnel_type is Tunnel.IPIP:
            object.__setattr__(self, "tunnel_flags", TUNNEL_NOCSUM)

    @property
    def family(self) -> int:
        """AF_INET or AF_INET6, by the address."""
        return AF_INET6 if ":" in self.address else AF_INET

    @property
    def key(self) -> tuple[str, int]:
        """Address and port, by which the kernel identifies a destination within a service."""
        return (self.address, self.port)


class Entry(NamedTuple):
    """One service and its destinations, in the order of their creation."""

    service: Service
    destinations: tuple[Destination, ...] = ()


Table = Mapping[ServiceKey, Entry]


def table(entries: Iterable[tuple[Service, Iterable[Destination]]]) -> Table:
    """Make a table of these services, in their order; the last one of a key counts."""
    return {service.key: Entry(service, tuple(destinations)) for service, destinations in entries}


def canonical(address: str) -> str:
    """The canonical form of an IPv6 address, as in a dump. Raises OSError for an invalid one."""
    return inet_ntop(AF_INET6, inet_pton(AF_INET6, address))
