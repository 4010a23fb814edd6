# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Asks the kernel for the route to a server (rtnetlink(7)), and tells the server's errors from those of this host."""

from __future__ import annotations

import errno
import os
import socket
import struct
from ipaddress import ip_address
from typing import TYPE_CHECKING, NamedTuple

from ..system import netlink, netlink_io

if TYPE_CHECKING:
    from .endpoint import Endpoint

_RTM_GETROUTE = 26
_RTA_DST, _RTA_SRC, _RTA_OIF, _RTA_GATEWAY, _RTA_MARK, _RTA_VIA = 1, 2, 4, 5, 16, 18
_RTMSG = struct.Struct("=BBB9x")  # the family, and the prefix lengths of destination and source
_SERVER_ERRORS = {
    errno.ENETUNREACH, errno.EHOSTUNREACH, errno.ECONNREFUSED, errno.EHOSTDOWN, errno.ENETDOWN, errno.ECONNRESET,
    errno.ECONNABORTED, errno.ETIMEDOUT,
}  # fmt: skip
_ROUTE_ERRORS = {
    errno.EINVAL: "the route to the server is a blackhole",
    errno.EACCES: "the route to the server is prohibited",
}
"""A wrong source address and SELinux cause the same errors, so the routing table has to confirm them."""


class Route(NamedTuple):
    """The result of a route lookup."""

    error: int = 0
    """The errno with which the kernel rejects packets, or 0."""
    interface_index: int = 0
    has_gateway: bool = False


def look_up_route(address: str, source: str | None = None, interface: str | None = None, mark: int = 0) -> Route:
    """Return the route of a packet to `address`, as `ip route get` does. Raises OSError."""
    destination = ip_address(address)
    attributes = netlink.attribute(_RTA_DST, destination.packed)
    source_length = 0
    if source and _can_select_route(source, destination.version):
        source_length = destination.max_prefixlen
        attributes += netlink.attribute(_RTA_SRC, ip_address(source).packed)
    if interface:
        attributes += netlink.attribute(_RTA_OIF, struct.pack("=I", socket.if_nametoindex(interface)))
    if mark:
        attributes += netlink.attribute(_RTA_MARK, struct.pack("=I", mark))
    family = socket.AF_INET6 if destination.version == 6 else socket.AF_INET
    body = _RTMSG.pack(family, destination.max_prefixlen, source_length) + attributes
    try:
        reply = netlink_io.request(netlink_io.ROUTE, netlink.frame(_RTM_GETROUTE, netlink.REQUEST, 1, body))[0]
    except netlink_io.RefusedError as error:
        return Route(error.errno or 0)
    found = netlink.attributes(reply.body[_RTMSG.size :])
    (index,) = struct.unpack("=I", found.get(_RTA_OIF, bytes(4)))
    return Route(0, index, _RTA_GATEWAY in found or _RTA_VIA in found)


def _can_select_route(source: str, version: int) -> bool:
    """Whether a source address is valid in a lookup. An invalid one would look like a blackhole."""
    address = ip_address(source)
    return address.version == version and not (address.is_loopback or address.is_multicast)


def find_route(endpoint: Endpoint) -> Route:
    """Return the route of a check's packets, or an empty one if the lookup cannot be made."""
    try:
        if endpoint.toward:
            return look_up_route(endpoint.toward)
        return look_up_route(endpoint.address, endpoint.bindto, endpoint.bind_if, endpoint.fwmark)
    except OSError:
        return Route()


def explain_unreachable(endpoint: Endpoint, error: OSError) -> str:
    """Return why the server cannot be reached, for an error at the start of an attempt.

    Return '' for an error of this host, such as no free port or a missing source address, which gives no verdict.
    """
    number = error.errno or 0
    if number in _SERVER_ERRORS:
        return os.strerror(number)
    if number in _ROUTE_ERRORS and find_route(endpoint).error == number:
        return _ROUTE_ERRORS[number]
    return ""
