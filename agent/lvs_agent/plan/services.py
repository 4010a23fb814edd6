# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Translates a virtual_server to its kernel services: key, scheduler, flags, persistence, forwarding. Pure.

Private IPVS services for checks with data_path: a firewall mark for each real server.

Such a check connects to the virtual server's address. On the active director that is a local address, so no route could
send the packet to a real server. But IPVS also handles locally generated packets, and finds a service by mark before
one by address. So the packet is forwarded like a client's: by DR, or by the tunnel with its type, port and checksum.
The mark is a hash of the names, so that it survives a reload.
"""

from __future__ import annotations

import zlib
from collections.abc import Collection, Iterable, Iterator
from dataclasses import replace
from ipaddress import ip_address
from socket import AF_INET, AF_INET6, IPPROTO_UDP
from typing import TYPE_CHECKING, Any

from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective
from ansible_collections.lvs.cluster.plugins.module_utils.conf.model.services import list_services
from ansible_collections.lvs.cluster.plugins.module_utils.text import octets

from ..ipvs import table as ipvs

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model

    from ..checks.runner_io import Check

_FORWARD = {"NAT": ipvs.Forward.MASQ, "DR": ipvs.Forward.DR, "TUN": ipvs.Forward.TUN}
_TUNNEL = {None: ipvs.Tunnel.IPIP, "ipip": ipvs.Tunnel.IPIP, "gue": ipvs.Tunnel.GUE, "gre": ipvs.Tunnel.GRE}
_CHECKSUM = {
    None: ipvs.TUNNEL_NOCSUM,
    "nocsum": ipvs.TUNNEL_NOCSUM,
    "csum": ipvs.TUNNEL_CSUM,
    "remcsum": ipvs.TUNNEL_REMCSUM,
}


def forwarding(method: model.Forwarding) -> dict[str, Any]:
    """The forwarding method as keyword arguments for ipvs.table.Destination."""
    return {
        "forward": _FORWARD[method.method],
        "tunnel_type": _TUNNEL[method.tunnel_type],
        "tunnel_port": method.tunnel_port or 0,
        "tunnel_flags": _CHECKSUM[method.checksum],
    }


def kernel_services(document: model.Document, block: model.VirtualServer) -> Iterator[ipvs.Service]:
    """The kernel services of one virtual_server, without destinations, in the order of the configuration."""
    timeout = effective.persistence_timeout(block, document.virtual_server_groups)
    for key in _keys(document, block):
        yield ipvs.Service(
            key,
            block.lvs_sched or "wlc",
            _flags(block, key),
            timeout,
            # keepalived ignores persistence_granularity in a group, and the table must be the same.
            _netmask(block, key) if timeout and block.group is None else 128,
            (block.persistence_engine or "") if timeout else "",
        )


def _keys(document: model.Document, block: model.VirtualServer) -> Iterator[ipvs.ServiceKey]:
    for service in list_services(document, block):
        if service.fwmark:
            yield ipvs.ServiceKey.for_mark(service.fwmark, service.family)
        else:
            for address in service.list_addresses():
                yield ipvs.ServiceKey.for_endpoint(service.protocol, address, service.port)


def _flags(block: model.VirtualServer, key: ipvs.ServiceKey) -> int:
    flags = 0
    if block.ops and (key.fwmark or key.protocol == IPPROTO_UDP):
        flags |= ipvs.F_ONEPACKET
    hashing = block.lvs_sched
    if block.flag_1 or (hashing in ("sh", "mh") and _has_fallback(block)):
        flags |= ipvs.F_SCHED1
    if block.flag_2 or (hashing == "sh" and block.sh_port) or (hashing == "mh" and block.mh_port):
        flags |= ipvs.F_SCHED2
    return flags | (ipvs.F_SCHED3 if block.flag_3 else 0)


def _has_fallback(block: model.VirtualServer) -> bool:
    """Whether sh or mh passes the clients of a server with weight 0 to another one, instead of refusing them."""
    if block.flag_1 or block.backup_real_servers or block.dns_pool:  # idle and draining servers have weight 0
        return True
    return bool(block.sh_fallback if block.lvs_sched == "sh" else block.mh_fallback)


def hashes_idle_servers(block: model.VirtualServer) -> bool:
    """Whether servers that are added with weight 0 get a share of mh's lookup table. That is safe with fallback."""
    return block.lvs_sched == "mh" and _has_fallback(block)


def avoids_limited_servers(block: model.VirtualServer) -> bool:
    """Whether new clients go to another server while one is at its limit. A hash without fallback refuses them."""
    return _has_fallback(block) if block.lvs_sched in ("sh", "mh") else block.lvs_sched != "dh"


def hashes_by_fixed_weight(block: model.VirtualServer, server: model.RealServer) -> bool:
    """Whether a server needs a Destination.hash_weight. A weight that a script sets has to stay the last one."""
    return hashes_idle_servers(block) and not any(getattr(check, "misc_dynamic", False) for check in server.checks)


def _netmask(block: model.VirtualServer, key: ipvs.ServiceKey) -> int:
    granularity = block.persistence_granularity
    if granularity is None:
        return 128
    if "." not in granularity:
        return int(granularity)
    bits = int(ip_address(granularity))
    length = bin(bits).count("1")
    return length if key.family == AF_INET and bits == (0xFFFFFFFF << (32 - length)) & 0xFFFFFFFF else -bits


DATA_PATH_MARK_BASE = 0x4C000000
"""The first mark for data paths; 24 bits follow."""

_BITS = 0xFFFFFF


def data_path_mark(service: str, server: str, used_marks: Collection[int]) -> int:
    """The mark for a server of a virtual server: always the same for the same names, unless it is taken."""
    number = zlib.crc32(octets(f"{service} {server}")) & _BITS
    while DATA_PATH_MARK_BASE + number in used_marks:
        number = (number + 1) & _BITS
    return DATA_PATH_MARK_BASE + number


def data_path_entries(checks: Iterable[Check], number: int, destination: ipvs.Destination) -> list[ipvs.Entry]:
    """The kernel services for a server's checks: one for each address family that they use."""
    ends = [getattr(check, "endpoint", None) for check in checks]
    addresses = [end.address for end in ends if end is not None and end.toward is not None]
    if not addresses:
        return []
    only = replace(destination, port=0, weight=1, upper=0, lower=0)
    return [
        ipvs.Entry(ipvs.Service(ipvs.ServiceKey(family, fwmark=number), "rr"), (only,))
        for family in sorted({AF_INET6 if ":" in address else AF_INET for address in addresses})
    ]
