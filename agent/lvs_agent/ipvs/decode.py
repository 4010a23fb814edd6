# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decodes the kernel's IPVS answers. Every function takes a message's body (from its genlmsghdr on).

For speed with tens of thousands of destinations, the layout that kernels since 5.3 send is unpacked with one struct,
and its attribute headers are compared. Any other layout is parsed attribute by attribute, with the same result. Invalid
answers raise ValueError.
"""

from __future__ import annotations

import struct
import sys
from socket import AF_INET, AF_INET6, inet_ntop
from typing import Any

from lvs_agent.ipvs import genl, wire
from lvs_agent.ipvs.stats import Counters, Daemon, DestinationStats, Info, ServiceStats, Timeouts
from lvs_agent.ipvs.table import F_HASHED, F_PERSISTENT, Destination, Forward, Service, ServiceKey, Tunnel

from ..system import netlink

_BODY = genl.GENL_HEADER.size
_PAD = 11  # IPVS_STATS_ATTR_PAD


def _layout(*attributes: tuple[int, int, str]) -> tuple[struct.Struct, tuple[int, ...]]:
    """For attributes (type, value length, format): a struct that reads each header as one number, and the headers."""
    parts, headers = [], []
    for kind, size, form in attributes:
        parts.append(f"I{form}{-size % 4}x")
        headers.append(struct.unpack("=I", netlink.ATTRIBUTE.pack(4 + size, kind))[0])
    return struct.Struct("=" + "".join(parts)), tuple(headers)


_DEST, _DEST_HEADERS = _layout(
    (wire.DEST_ADDR, 16, "16s"),
    (wire.DEST_PORT, 2, "2s"),
    (wire.DEST_FWD_METHOD, 4, "I"),
    (wire.DEST_WEIGHT, 4, "i"),
    (wire.DEST_TUN_TYPE, 1, "B"),
    (wire.DEST_TUN_PORT, 2, "2s"),
    (wire.DEST_TUN_FLAGS, 2, "H"),
    (wire.DEST_U_THRESH, 4, "I"),
    (wire.DEST_L_THRESH, 4, "I"),
    (wire.DEST_ACTIVE_CONNS, 4, "I"),
    (wire.DEST_INACT_CONNS, 4, "I"),
    (wire.DEST_PERSIST_CONNS, 4, "I"),
    (wire.DEST_ADDR_FAMILY, 2, "H"),
)
# The ten counters; machines that want 64 bits aligned have an empty attribute between any two.
_STATS64, _STATS64_HEADERS = _layout(*((kind, 8, "Q") for kind in range(1, 11)))
_ALIGNED, _ALIGNED_HEADERS = _layout(
    (1, 8, "Q"), *(attribute for kind in range(2, 11) for attribute in ((_PAD, 0, "0s"), (kind, 8, "Q")))
)
# An enum's own lookup is several times slower than a dictionary's.
_TUNNELS = {int(tunnel): tunnel for tunnel in Tunnel}
_FORWARDS = {int(forward): forward for forward in Forward}
# The offset of the fixed layout: after the genlmsghdr and the header of CMD_ATTR_DEST.
_DEST_OFFSET = _BODY + 4


def _bytes(attributes: dict[int, memoryview], kind: int) -> memoryview:
    if kind not in attributes:
        raise ValueError(f"IPVS answer without attribute {kind}")
    return attributes[kind]


def _number(attributes: dict[int, memoryview], kind: int, default: int = 0) -> int:
    return int.from_bytes(attributes[kind], sys.byteorder) if kind in attributes else default


def _text(attributes: dict[int, memoryview], kind: int) -> str:
    return bytes(attributes[kind]).split(b"\0", 1)[0].decode() if kind in attributes else ""


def _address(family: int, value: memoryview | bytes) -> str:
    if family not in (AF_INET, AF_INET6):
        raise ValueError(f"address family {family} in an IPVS answer")
    return inet_ntop(family, bytes(value[: 4 if family == AF_INET else 16]))


def _nested(body: memoryview, kind: int) -> dict[int, memoryview]:
    return netlink.attributes(_bytes(netlink.attributes(body[_BODY:]), kind))


def _netmask(family: int, value: memoryview) -> int:
    if family == AF_INET6:
        return int.from_bytes(value, sys.byteorder)
    mask = int.from_bytes(value, "big")
    prefix = bin(mask).count("1")
    return prefix if mask == (0xFFFFFFFF << (32 - prefix)) & 0xFFFFFFFF else -mask


def _service(attributes: dict[int, memoryview]) -> Service:
    family = _number(attributes, wire.SVC_AF)
    fwmark = _number(attributes, wire.SVC_FWMARK)
    key = (
        ServiceKey(family, fwmark=fwmark)
        if fwmark
        else ServiceKey(
            family,
            _number(attributes, wire.SVC_PROTOCOL),
            _address(family, _bytes(attributes, wire.SVC_ADDR)),
            int.from_bytes(_bytes(attributes, wire.SVC_PORT), "big"),
        )
    )
    flags = int.from_bytes(_bytes(attributes, wire.SVC_FLAGS)[:4], sys.byteorder) & ~F_HASHED
    return Service(
        key,
        _text(attributes, wire.SVC_SCHED_NAME),
        flags,
        _number(attributes, wire.SVC_TIMEOUT) if flags & F_PERSISTENT else 0,
        _netmask(family, _bytes(attributes, wire.SVC_NETMASK)),
        _text(attributes, wire.SVC_PE_NAME),
    )


def service(body: memoryview) -> Service:
    """Decode the service in a GET_SERVICE answer."""
    return _service(_nested(body, wire.CMD_ATTR_SERVICE))


def service_stats(body: memoryview) -> ServiceStats:
    """Decode the service in a GET_SERVICE answer with its counters, without destinations."""
    attributes = _nested(body, wire.CMD_ATTR_SERVICE)
    return ServiceStats(_service(attributes), _counters(attributes, wire.SVC_STATS64, wire.SVC_STATS))


def _counters(attributes: dict[int, memoryview], wide: int, narrow: int) -> Counters:
    """From the 64-bit attribute (Linux 4.1 on), else from the 32-bit one."""
    view = attributes.get(wide)
    return _counters64(view) if view is not None else _walk_counters(attributes.get(narrow, memoryview(b"")))


def _counters64(view: memoryview) -> Counters:
    if len(view) == _STATS64.size:
        values = _STATS64.unpack(view)
        if values[::2] == _STATS64_HEADERS:
            return Counters._make(values[1::2])
    elif len(view) == _ALIGNED.size:
        values = _ALIGNED.unpack(view)
        if values[::2] == _ALIGNED_HEADERS:
            return Counters._make(values[1::4])
    return _walk_counters(view)


def _walk_counters(view: memoryview) -> Counters:
    walked = netlink.attributes(view)
    return Counters._make(_number(walked, kind) for kind in range(1, 11))


def destination(body: memoryview, family: int) -> Destination:
    """Decode the destination in a GET_DEST answer. family: the service's, for kernels before 3.18, which send none."""
    if len(body) >= _DEST_OFFSET + _DEST.size:
        values = _DEST.unpack_from(body, _DEST_OFFSET)
        if values[::2] == _DEST_HEADERS:
            return _from_fixed_layout(values)
    return _parse_destination(_nested(body, wire.CMD_ATTR_DEST), family)


def _from_fixed_layout(values: tuple[Any, ...]) -> Destination:
    # Headers and values alternate; the caller has compared the headers.
    (address, port, method, weight, kind, tunnel_port, tunnel_flags, upper, lower) = values[1:18:2]
    if method not in _FORWARDS or kind not in _TUNNELS:
        raise ValueError(f"forwarding method {method}, tunnel type {kind} in an IPVS answer")
    return Destination(
        _address(values[25], address),
        (port[0] << 8) | port[1],
        _FORWARDS[method],
        weight,
        upper,
        lower,
        _TUNNELS[kind],
        (tunnel_port[0] << 8) | tunnel_port[1],
        tunnel_flags,
    )


def _parse_destination(attributes: dict[int, memoryview], family: int) -> Destination:
    return Destination(
        _address(_number(attributes, wire.DEST_ADDR_FAMILY, family), _bytes(attributes, wire.DEST_ADDR)),
        int.from_bytes(_bytes(attributes, wire.DEST_PORT), "big"),
        Forward(_number(attributes, wire.DEST_FWD_METHOD) & 7),
        int.from_bytes(_bytes(attributes, wire.DEST_WEIGHT), sys.byteorder, signed=True),
        _number(attributes, wire.DEST_U_THRESH),
        _number(attributes, wire.DEST_L_THRESH),
        Tunnel(_number(attributes, wire.DEST_TUN_TYPE)),
        int.from_bytes(attributes.get(wire.DEST_TUN_PORT, b""), "big"),
        _number(attributes, wire.DEST_TUN_FLAGS),
    )


def destination_stats(body: memoryview, family: int) -> DestinationStats:
    """Decode the destination in a GET_DEST answer with its connections and counters."""
    if len(body) >= _DEST_OFFSET + _DEST.size:
        values = _DEST.unpack_from(body, _DEST_OFFSET)
        if values[::2] == _DEST_HEADERS:
            counted = netlink.attributes(body[_DEST_OFFSET + _DEST.size :])
            counters = _counters(counted, wire.DEST_STATS64, wire.DEST_STATS)
            return DestinationStats(_from_fixed_layout(values), values[19], values[21], values[23], counters)
    attributes = _nested(body, wire.CMD_ATTR_DEST)
    return DestinationStats(
        _parse_destination(attributes, family),
        _number(attributes, wire.DEST_ACTIVE_CONNS),
        _number(attributes, wire.DEST_INACT_CONNS),
        _number(attributes, wire.DEST_PERSIST_CONNS),
        _counters(attributes, wire.DEST_STATS64, wire.DEST_STATS),
    )


def daemon(body: memoryview) -> Daemon:
    """Decode the sync daemon in a GET_DAEMON answer; kernels before 4.3 send only state, interface and id."""
    attributes = _nested(body, wire.CMD_ATTR_DAEMON)
    group = ""
    if wire.DAEMON_MCAST_GROUP6 in attributes:
        group = _address(AF_INET6, attributes[wire.DAEMON_MCAST_GROUP6])
    elif wire.DAEMON_MCAST_GROUP in attributes:
        group = _address(AF_INET, attributes[wire.DAEMON_MCAST_GROUP])
    return Daemon(
        _number(attributes, wire.DAEMON_STATE),
        _text(attributes, wire.DAEMON_MCAST_IFN),
        _number(attributes, wire.DAEMON_SYNC_ID),
        _number(attributes, wire.DAEMON_SYNC_MAXLEN),
        group,
        _number(attributes, wire.DAEMON_MCAST_PORT),
        _number(attributes, wire.DAEMON_MCAST_TTL),
    )


def timeouts(body: memoryview) -> Timeouts:
    """Decode the answer to GET_CONFIG."""
    attributes = netlink.attributes(body[_BODY:])
    kinds = (wire.CMD_ATTR_TIMEOUT_TCP, wire.CMD_ATTR_TIMEOUT_TCP_FIN, wire.CMD_ATTR_TIMEOUT_UDP)
    return Timeouts(*(_number(attributes, kind) for kind in kinds))


def info(body: memoryview) -> Info:
    """Decode the answer to GET_INFO."""
    attributes = netlink.attributes(body[_BODY:])
    version = _number(attributes, 1)
    return Info((version >> 16 & 0xFF, version >> 8 & 0xFF, version & 0xFF), _number(attributes, 2))
