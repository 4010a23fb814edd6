# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lists this host's addresses (rtnetlink(7)), for processes that do not load pyroute2."""

from __future__ import annotations

import socket
import struct

from ansible_collections.lvs.cluster.plugins.module_utils.network import RETAINED_LABEL

from . import netlink, netlink_io

_RTM_GETADDR = 22
_IFA_ADDRESS, _IFA_LOCAL, _IFA_LABEL = 1, 2, 3
_IFADDRMSG = struct.Struct("=B3xI")  # the family and the interface


def list_addresses() -> dict[str, set[str]]:
    """Return the names of the interfaces that have each address. Raises OSError."""
    addresses: dict[str, set[str]] = {}
    names = dict(socket.if_nameindex())
    dump = netlink.frame(_RTM_GETADDR, netlink.REQUEST | netlink.DUMP, 1, bytes(_IFADDRMSG.size))
    for reply in netlink_io.request(netlink_io.ROUTE, dump):
        family, index = _IFADDRMSG.unpack_from(reply.body)
        if family in (socket.AF_INET, socket.AF_INET6):
            found = netlink.attributes(reply.body[_IFADDRMSG.size :])
            if bytes(found.get(_IFA_LABEL, b"")).rstrip(b"\0") == RETAINED_LABEL.encode():
                continue
            address = socket.inet_ntop(family, found.get(_IFA_LOCAL) or found[_IFA_ADDRESS])
            addresses.setdefault(address, set()).add(names.get(index, ""))
    return addresses
