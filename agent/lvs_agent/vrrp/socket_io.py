# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""VRRP's sockets: raw sockets for IP protocol 112, and packet sockets for announcements.

Sending takes one system call with prebuilt bytes. Send errors are returned as errno, never raised, because an interface
that is down refuses everything and the process must continue.
"""

from __future__ import annotations

import contextlib
import ctypes
import socket
import struct
import sys
from collections.abc import Iterable, Sequence

from ansible_collections.lvs.cluster.plugins.module_utils.text import octets

from .packet import PROTOCOL, TOS, TTL, Datagram, Discard, datagram4

_IP_MULTICAST_ALL, _IPV6_MULTICAST_ALL = 49, 29  # linux/in.h, linux/in6.h
_IPV6_RECVHOPLIMIT, _IPV6_HOPLIMIT = 51, 52
RECEIVE_BUFFER = 256 * 1024
_LIBC = ctypes.CDLL(None, use_errno=True)


class AdvertSocket:
    """The socket for adverts of one family on one interface, shared by all its virtual routers."""

    def __init__(
        self, name: str, index: int, family: int, protocol: int = PROTOCOL, *, buffer: int = RECEIVE_BUFFER
    ) -> None:
        """`family` is 4 or 6, `protocol` VRRP's own or AH's, `buffer` in bytes. No name and index 0: on any interface.

        Raises OSError if the interface does not exist or raw sockets are not permitted.
        """
        self.family, self.index, self._protocol = family, index, protocol
        self._joined: frozenset[bytes] = frozenset()
        domain = socket.AF_INET if family == 4 else socket.AF_INET6
        self._socket = socket.socket(domain, socket.SOCK_RAW | socket.SOCK_CLOEXEC | socket.SOCK_NONBLOCK, protocol)
        try:
            if name:
                self._socket.setsockopt(socket.SOL_SOCKET, socket.SO_BINDTODEVICE, octets(name) + b"\0")
            # Never smaller: a burst of the adverts of other virtual routers would displace those of our master.
            self._socket.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, max(buffer, RECEIVE_BUFFER))
            self._socket.setsockopt(socket.SOL_SOCKET, socket.SO_PRIORITY, 6)  # TC_PRIO_INTERACTIVE
            (self._prepare4 if family == 4 else self._prepare6)()
        except OSError:
            self._socket.close()
            raise

    def _prepare4(self) -> None:
        mreqn = struct.pack("=4s4si", bytes(4), bytes(4), self.index)
        for level, option, value in (
            (socket.IPPROTO_IP, socket.IP_HDRINCL, 1),
            (socket.IPPROTO_IP, socket.IP_MULTICAST_IF, mreqn),
            (socket.IPPROTO_IP, socket.IP_MULTICAST_LOOP, 0),
            (socket.IPPROTO_IP, socket.IP_MULTICAST_TTL, TTL),
            (socket.IPPROTO_IP, _IP_MULTICAST_ALL, 0),
        ):
            self._socket.setsockopt(level, option, value)

    def _prepare6(self) -> None:
        for option, value in (
            (socket.IPV6_MULTICAST_IF, self.index),
            (socket.IPV6_MULTICAST_LOOP, 0),
            (socket.IPV6_MULTICAST_HOPS, TTL),
            (socket.IPV6_UNICAST_HOPS, TTL),
            (socket.IPV6_TCLASS, TOS),
            (socket.IPV6_RECVPKTINFO, 1),
            (_IPV6_RECVHOPLIMIT, 1),
        ):
            self._socket.setsockopt(socket.IPPROTO_IPV6, option, value)
        with contextlib.suppress(OSError):  # new in Linux 4.20; packet.parse discards adverts to other groups anyway
            self._socket.setsockopt(socket.IPPROTO_IPV6, _IPV6_MULTICAST_ALL, 0)

    def fileno(self) -> int:
        """The descriptor for the event loop."""
        return self._socket.fileno()

    def join(self, groups: Iterable[bytes]) -> None:
        """Join exactly these multicast groups, and leave others. Raises OSError; another call continues from there."""
        desired = frozenset(groups)
        for group in (*(self._joined - desired), *(desired - self._joined)):
            joining = group in desired
            if self.family == 4:
                option = socket.IP_ADD_MEMBERSHIP if joining else socket.IP_DROP_MEMBERSHIP
                self._socket.setsockopt(socket.IPPROTO_IP, option, struct.pack("=4s4si", group, bytes(4), self.index))
            else:
                option = socket.IPV6_JOIN_GROUP if joining else socket.IPV6_LEAVE_GROUP
                self._socket.setsockopt(socket.IPPROTO_IPV6, option, struct.pack("=16si", group, self.index))
            self._joined ^= {group}

    def send(self, payload: bytes, source: bytes, destination: bytes) -> int | None:
        """Send one advert: for IPv4 with its IP header, for IPv6 only the message. Returns the errno of a failure."""
        try:
            if self.family == 4:
                self._socket.sendto(payload, (socket.inet_ntop(socket.AF_INET, destination), 0))
            else:
                info = struct.pack("=16si", source, self.index)
                target = (socket.inet_ntop(socket.AF_INET6, destination), 0, 0, self.index)
                self._socket.sendmsg([payload], [(socket.IPPROTO_IPV6, socket.IPV6_PKTINFO, info)], 0, target)
        except OSError as error:
            return error.errno or -1
        return None

    def receive(self, limit: int) -> list[Datagram | Discard]:
        """Read at most so many packets; the rest stays for the next loop iteration."""
        datagrams: list[Datagram | Discard] = []
        for _datagram in range(limit):
            try:
                datagrams.append(self._receive4() if self.family == 4 else self._receive6())
            except OSError:  # none waits; or a pending error of the interface (ENETDOWN), which reading has cleared
                break
        return datagrams

    def _receive4(self) -> Datagram | Discard:
        return datagram4(self._socket.recv(65535), self._protocol)

    def _receive6(self) -> Datagram | Discard:
        payload, ancillary, _flags, address = self._socket.recvmsg(65535, 128)
        destination, hops = b"", 0
        for _level, kind, data in ancillary:
            if kind == socket.IPV6_PKTINFO:
                destination = data[:16]
            elif kind == _IPV6_HOPLIMIT:
                hops = int.from_bytes(data[:4], sys.byteorder)
        source = socket.inet_pton(socket.AF_INET6, address[0].partition("%")[0])
        return Datagram(source, destination, hops, payload)

    def close(self) -> None:
        """Close the sockets."""
        self._socket.close()


class _Iovec(ctypes.Structure):
    _fields_ = [("base", ctypes.c_char_p), ("length", ctypes.c_size_t)]


class _Msghdr(ctypes.Structure):
    _fields_ = [
        ("name", ctypes.c_void_p),
        ("name_length", ctypes.c_uint),
        ("pieces", ctypes.POINTER(_Iovec)),
        ("number", ctypes.c_size_t),
        ("control", ctypes.c_void_p),
        ("control_length", ctypes.c_size_t),
        ("flags", ctypes.c_int),
    ]


class _Mmsghdr(ctypes.Structure):
    """struct mmsghdr of sendmmsg(2); for a bound socket it names no address."""

    _fields_ = [("message", _Msghdr), ("sent", ctypes.c_uint)]


class Frames:
    """Frames prepared for sendmmsg(2), so that hundreds of them take one system call."""

    def __init__(self, frames: Sequence[bytes]) -> None:
        self.frames = tuple(frames)
        self._pieces = (_Iovec * len(frames))(*(_Iovec(frame, len(frame)) for frame in frames))
        self._messages = (_Mmsghdr * len(frames))()
        for piece, header in zip(self._pieces, self._messages):
            header.message.pieces, header.message.number = ctypes.pointer(piece), 1

    def __len__(self) -> int:
        """The number of frames."""
        return len(self._messages)

    def send(self, descriptor: int) -> int | None:
        """Send all frames in order, skipping refused ones; return the first errno, if any."""
        refused: int | None = None
        at, total, size = 0, len(self._messages), ctypes.sizeof(_Mmsghdr)
        while at < total:
            sent = _LIBC.sendmmsg(descriptor, ctypes.byref(self._messages, at * size), total - at, 0)
            if sent < 1:
                refused = refused or ctypes.get_errno() or -1
            at += max(1, sent)
        return refused


class Announcer:
    """One packet socket per interface for gratuitous ARP and neighbour advertisements; they receive nothing."""

    def __init__(self) -> None:
        self._sockets: dict[str, tuple[int, socket.socket]] = {}

    def send(self, interface: str, index: int, frames: Frames | Sequence[bytes]) -> int | None:
        """Send all frames; return the first errno, if any."""
        try:
            link = self._open(interface, index)
        except OSError as error:
            return error.errno or -1
        return (frames if isinstance(frames, Frames) else Frames(frames)).send(link.fileno())

    def open(self, interface: str, index: int) -> int | None:
        """Open the socket in advance; return the errno of a failure."""
        try:
            self._open(interface, index)
        except OSError as error:
            return error.errno or -1
        return None

    def _open(self, interface: str, index: int) -> socket.socket:
        existing = self._sockets.get(interface)
        if existing is not None:
            if existing[0] == index:
                return existing[1]
            existing[1].close()
            del self._sockets[interface]
        link = socket.socket(socket.AF_PACKET, socket.SOCK_RAW | socket.SOCK_CLOEXEC | socket.SOCK_NONBLOCK, 0)
        try:
            link.bind((interface, 0))
        except OSError:
            link.close()
            raise
        self._sockets[interface] = (index, link)
        return link

    def close(self) -> None:
        """Close the sockets."""
        for _index, link in self._sockets.values():
            link.close()
        self._sockets.clear()
