# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The sockets and clocks of the probe: TCP, UDP, and a packet socket for ARP, ND and VRRP.

A filter in the kernel selects the frames for the packet socket, so that other traffic of the host does not wake the
probe. The probe joins the VRRP multicast groups (RFC 9568, 5.1.1.2 and 5.1.2.2), because a switch with IGMP or MLD
snooping forwards the adverts only to members.
"""

from __future__ import annotations

import ctypes
import errno
import ipaddress
import os
import socket
import struct
import time
from collections.abc import Sequence
from typing import Any

from ..network import VRRP_GROUP4, VRRP_GROUP6
from . import frames

SOL_PACKET, PACKET_ADD_MEMBERSHIP, PACKET_STATISTICS, PACKET_OUTGOING = 263, 1, 6, 4
MR_MULTICAST, MR_UNICAST = 0, 3
SO_ATTACH_FILTER, SO_RCVBUFFORCE, SO_TIMESTAMPNS = 26, 33, 35
ETH_P_ALL = 3
GROUPS = (b"\x01\x00\x5e\x00\x00\x12", b"\x33\x33\x00\x00\x00\x12", b"\x33\x33\x00\x00\x00\x01")
"""The MAC addresses of 224.0.0.18 and ff02::12 for VRRP adverts, and of ff02::1 for unsolicited Neighbor
Advertisements."""

# A classic BPF program, as (code, jump if true, jump if false, k). It accepts all ARP frames, IPv4 with VRRP or AH,
# IPv6 with VRRP, and ICMPv6 of type 135 or 136. Offsets count from the first octet of the frame.
_LDH, _LDB, _JEQ, _RET = 0x28, 0x30, 0x15, 0x06
_PROGRAM = (
    (_LDH, 0, 0, 12),
    (_JEQ, 10, 0, frames.ETH_ARP),
    (_JEQ, 0, 3, frames.ETH_IPV4),
    (_LDB, 0, 0, 23),
    (_JEQ, 7, 0, frames.VRRP),
    (_JEQ, 6, 7, frames.AH),
    (_JEQ, 0, 6, frames.ETH_IPV6),
    (_LDB, 0, 0, 20),
    (_JEQ, 3, 0, frames.VRRP),
    (_JEQ, 0, 3, frames.ICMPV6),
    (_LDB, 0, 0, 54),
    (_JEQ, 0, 2, frames.SOLICITATION),
    (_RET, 0, 0, 2048),
    (_RET, 0, 0, 0),
    (_JEQ, 0, 1, frames.ADVERTISEMENT),
    (_RET, 0, 0, 2048),
    (_RET, 0, 0, 0),
)


def now() -> float:
    """The time of CLOCK_MONOTONIC in seconds."""
    return time.monotonic()


def wall() -> float:
    """Seconds since 1970."""
    return time.time()


def clocks() -> tuple[float, float]:
    """Both clocks at the same moment: (now, wall).

    This is the fastest of five readings. If the process was interrupted between reading the two clocks, their
    difference would be wrong.
    """
    samples = []
    for _turn in range(5):
        before = now()
        seconds = wall()
        after = now()
        samples.append((after - before, before, seconds))
    _duration, moment, seconds = min(samples)
    return moment, seconds


def receive(sock: socket.socket, size: int) -> tuple[bytes, float, Any]:
    """Data from a socket, the time when the kernel received it (on CLOCK_MONOTONIC), and its origin. Raises OSError.

    Because the kernel measures the time, a high load on the probe's host does not change the results.
    """
    data, ancillary, _flags, origin = sock.recvmsg(size, 64)
    current, seconds_now = clocks()
    for level, kind, value in ancillary:
        if (level, kind) == (socket.SOL_SOCKET, SO_TIMESTAMPNS):
            seconds, nanoseconds = struct.unpack("@ll", value[: struct.calcsize("@ll")])
            age = seconds_now - (seconds + nanoseconds / 1e9)
            # Any other value means that the wall clock was changed in the meantime.
            if 0 <= age < 10:
                return data, current - age, origin
    return data, current, origin


def family(address: str) -> int:
    """The family of an address, AF_INET or AF_INET6."""
    return socket.AF_INET6 if ipaddress.ip_address(address).version == 6 else socket.AF_INET


def plain(address: str) -> str:
    """The usual form of an address from a socket for both families, without scope and IPv4-mapped prefix."""
    parsed = ipaddress.ip_address(address.partition("%")[0])
    mapped = parsed.ipv4_mapped if isinstance(parsed, ipaddress.IPv6Address) else None
    return str(mapped or parsed)


def connecting(address: str, port: int, source: str) -> tuple[socket.socket, int]:
    """A TCP socket that is connecting from a new source port. Raises OSError if it cannot start.

    Also returns the source port.
    """
    stream = socket.socket(family(address), socket.SOCK_STREAM)
    try:
        stream.setblocking(False)
        stream.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        stream.setsockopt(socket.SOL_SOCKET, SO_TIMESTAMPNS, 1)
        if source:
            stream.bind((source, 0))
        status = stream.connect_ex((address, port))
        if status not in (0, errno.EINPROGRESS):
            raise OSError(status, os.strerror(status))
        return stream, stream.getsockname()[1]
    except BaseException:
        stream.close()
        raise


def pending_error(stream: socket.socket) -> int:
    """The error number of a finished TCP handshake, 0 for success."""
    return stream.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR)


def datagrams(address: str, port: int, source: str) -> socket.socket:
    """A UDP socket that is connected to one address."""
    sock = socket.socket(family(address), socket.SOCK_DGRAM)
    sock.setblocking(False)
    sock.setsockopt(socket.SOL_SOCKET, SO_TIMESTAMPNS, 1)
    if source:
        sock.bind((source, 0))
    sock.connect((address, port))
    return sock


def listening(port: int) -> socket.socket:
    """A UDP socket for marks on all addresses, of both families if the host has IPv6."""
    try:
        sock = socket.socket(socket.AF_INET6, socket.SOCK_DGRAM)
        sock.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_V6ONLY, 0)
        sock.bind(("::", port))
    except OSError:
        sock = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        sock.bind(("0.0.0.0", port))
    sock.setblocking(False)
    return sock


class Segment:
    """Receives frames on one interface, including the host's own, and sends requests. Needs CAP_NET_RAW.

    The requests ask for answers to an unused MAC address (frames.reply_mac). Answers to the host's own MAC address
    would change its ARP cache, repeatedly if two hosts answer, and so influence the measurement. The kernel ignores
    frames to the unused address, but this socket receives them.
    """

    def __init__(self, interface: str, *, overhears: bool = True) -> None:
        """overhears: also get adverts and those answers. That sends IGMP, and makes some cards promiscuous."""
        self.interface = interface
        self.socket = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, 0)
        self._members: list[socket.socket] = []
        try:
            self._open()
            if overhears:
                self._join()
        except OSError:
            self.close()
            raise

    def _open(self) -> None:
        self.socket.setblocking(False)
        attach(self.socket, _PROGRAM)
        self.socket.setsockopt(socket.SOL_SOCKET, SO_TIMESTAMPNS, 1)
        try:
            self.socket.setsockopt(socket.SOL_SOCKET, SO_RCVBUFFORCE, 4 << 20)
        except PermissionError:
            pass
        # The socket is bound after the filter is set, so that it never receives unfiltered frames.
        self.socket.bind((self.interface, ETH_P_ALL))
        self.mac = frames.mac_text(self.socket.getsockname()[4])
        self.reply_mac = frames.reply_mac(self.mac)

    def _join(self) -> None:
        index = socket.if_nametoindex(self.interface)
        groups = [(MR_MULTICAST, group) for group in GROUPS]
        for kind, address in (*groups, (MR_UNICAST, frames.mac_bytes(self.reply_mac))):
            request = struct.pack("=iHH8s", index, kind, len(address), address)
            self.socket.setsockopt(SOL_PACKET, PACKET_ADD_MEMBERSHIP, request)
        self._members = [member for member in (_join4(index), _join6(index)) if member]

    def receive(self) -> tuple[bytes, float, bool] | None:
        """The next frame, its time, and whether this host sent it. None if there is none now, or if the link is
        down."""
        try:
            data, when, origin = receive(self.socket, 2048)
        except OSError:
            return None
        return data, when, origin[2] == PACKET_OUTGOING

    def ask(self, address: str) -> bool:
        """Ask which host has an address. Returns False if the request could not be sent."""
        request = frames.build_request(self.mac, self.reply_mac, address)
        try:
            self.socket.send(frames.make_broadcast(request))
        except OSError:
            return False
        return True

    def drops(self) -> int:
        """The number of frames since the last call that were lost because the buffer was full."""
        _total, lost = struct.unpack("=II", self.socket.getsockopt(SOL_PACKET, PACKET_STATISTICS, 8))
        return int(lost)

    def close(self) -> None:
        """Leave the groups and stop listening."""
        self.socket.close()
        for member in self._members:
            member.close()


class Stack:
    """Receives adverts like a VRRP daemon on this host, after the firewall. A Segment receives them before the
    firewall."""

    def __init__(self, interface: str) -> None:
        index = socket.if_nametoindex(interface)
        self.sockets = []
        for kind, protocol in ((4, frames.VRRP), (4, frames.AH), (6, frames.VRRP)):
            try:
                sock = socket.socket(socket.AF_INET if kind == 4 else socket.AF_INET6, socket.SOCK_RAW, protocol)
            except OSError:
                continue
            sock.setblocking(False)
            sock.setsockopt(socket.SOL_SOCKET, socket.SO_BINDTODEVICE, interface.encode())
            self.sockets.append(sock)
        self._members = [member for member in (_join4(index), _join6(index)) if member]

    def receive(self, sock: socket.socket) -> frames.Advert | None:
        """The next advert from one of `sockets`. None for other packets. Raises BlockingIOError if there is no
        packet."""
        data, origin = sock.recvfrom(2048)
        try:
            if sock.family == socket.AF_INET:
                return frames.read_ipv4("", data)
            return frames.read_vrrp("", origin[0].partition("%")[0], data, 16)
        except (IndexError, ValueError):
            return None

    def close(self) -> None:
        """Leave the groups and stop listening."""
        for sock in (*self.sockets, *self._members):
            sock.close()


def attach(sock: socket.socket, steps: Sequence[tuple[int, int, int, int]]) -> None:
    """Let the kernel select the socket's frames by these steps of classic BPF."""
    program = b"".join(struct.pack("=HBBI", *step) for step in steps)
    memory = ctypes.create_string_buffer(program)
    # struct sock_fprog: a count and a pointer, with the machine's own alignment.
    sock.setsockopt(socket.SOL_SOCKET, SO_ATTACH_FILTER, struct.pack("HP", len(steps), ctypes.addressof(memory)))


def _join4(index: int) -> socket.socket | None:
    sock = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    request = socket.inet_aton(VRRP_GROUP4) + struct.pack("=4si", bytes(4), index)
    try:
        sock.setsockopt(socket.IPPROTO_IP, socket.IP_ADD_MEMBERSHIP, request)
    except OSError:
        sock.close()
        return None
    return sock


def _join6(index: int) -> socket.socket | None:
    try:
        sock = socket.socket(socket.AF_INET6, socket.SOCK_DGRAM)
    except OSError:
        return None
    request = socket.inet_pton(socket.AF_INET6, VRRP_GROUP6) + struct.pack("=I", index)
    try:
        sock.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_JOIN_GROUP, request)
    except OSError:
        sock.close()
        return None
    return sock
