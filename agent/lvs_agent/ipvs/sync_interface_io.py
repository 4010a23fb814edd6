# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reaches a sync daemon by its interface, and tells whether it has one. Call these in the daemon's network namespace.

The kernel binds a daemon's socket to the interface's index. If the interface is deleted and made again, as ifdown and
ifup do with a bond or a VLAN, the daemon is still listed with that name, but sends and receives nothing.
"""

from __future__ import annotations

import socket
import struct
import sys
from ipaddress import ip_address

from ansible_collections.lvs.cluster.plugins.module_utils.network import SYNC_GROUP, SYNC_PORT

from .stats import STATE_BACKUP, Daemon


def find_index(interface: str) -> int:
    """0 if there is no such interface."""
    try:
        return socket.if_nametoindex(interface)
    except OSError:
        return 0


def is_deaf(daemon: Daemon) -> bool:
    """Whether this is a backup daemon whose interface is not in its multicast group; False if that cannot be read."""
    if daemon.state != STATE_BACKUP:
        return False
    group = ip_address(daemon.group or SYNC_GROUP)
    try:
        with open(f"/proc/thread-self/net/igmp{'6' if group.version == 6 else ''}", "rb") as file:
            lines = file.readlines()
    except OSError:
        return False
    index = str(find_index(daemon.interface)).encode()
    if group.version == 6:
        return not any(line.split()[0:3:2] == [index, group.packed.hex().encode()] for line in lines)
    wanted, current = b"%08X" % int.from_bytes(group.packed, sys.byteorder), b""
    for line in lines:  # one for each interface, followed by an indented one for each of its groups
        if not line.startswith(b"\t"):
            current = line.split()[0]
        elif (current, line.split()[0]) == (index, wanted):
            return False
    return True


def open_local_sender(daemon: Daemon) -> tuple[socket.socket, tuple[str, int]]:
    """A socket that reaches only this host's backup daemon, and its address."""
    group, port = daemon.group or SYNC_GROUP, daemon.port or SYNC_PORT
    index = socket.if_nametoindex(daemon.interface)
    wide = ":" in group
    sock = socket.socket(socket.AF_INET6 if wide else socket.AF_INET, socket.SOCK_DGRAM)
    try:
        if wide:
            sock.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_MULTICAST_IF, index)
            sock.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_MULTICAST_HOPS, 0)
            sock.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_MULTICAST_LOOP, 1)
        else:
            sock.setsockopt(socket.IPPROTO_IP, socket.IP_MULTICAST_IF, struct.pack("=8xi", index))  # ip_mreqn
            sock.setsockopt(socket.IPPROTO_IP, socket.IP_MULTICAST_TTL, 0)
            sock.setsockopt(socket.IPPROTO_IP, socket.IP_MULTICAST_LOOP, 1)
    except OSError:
        sock.close()
        raise
    return sock, (group, port)
