# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Requests of a backup director, sent through a packet socket to the MAC address that replies for the VIP.

An ordinary socket would not reach the master: the backup's own IPVS table takes local connections to a virtual service
and forwards them itself. A packet socket also bypasses the backup's routes and firewall, which clients do not pass.
"""

from __future__ import annotations

import contextlib
import errno
import fcntl
import ipaddress
import itertools
import os
import select
import socket
import struct
import time
from collections.abc import Collection, Mapping, Sequence
from typing import TYPE_CHECKING

from ..segment import frames, socket_io
from . import packets
from .connection import TcpConnection, UdpConnection
from .position import PositionError, find_position
from .records import ICMP_ERROR, NO_MASTER, NOT_MEASURED, PAGE, REFUSED, SERVED, SOURCE_PORTS

if TYPE_CHECKING:
    from ..health.records import Link
    from .dialogue import Dialogue
    from .position import Position
    from .records import Target
    from .rounds_io import Attempt

ARP_INTERVAL, RIVAL_TIME = 0.25, 0.05
"""Seconds between ARP requests, and for further hosts to reply after the first."""
MAX_PACKETS_AT_ONCE = 4096
_BIND_ATTEMPTS = 32
_CLIENT_MTU = 1500
_HEADER_SIZES = {4: 40, 16: 60}
"""Of IP and TCP together, by the size of an address."""
_SIOCGIFMTU = 0x8921
_IFREQ = struct.Struct("16si20x")
_OWN_FIREWALL = "has a firewall that resets the probe's connections"
_LOAD_WORD, _JUMP_IF_EQUAL, _RETURN = 0x20, 0x15, 0x06
_DROP = (_RETURN, 0, 0, 0)
_ADDRESS_OFFSETS = {4: (12, 16), 6: (20, 36)}
"""Where the last four bytes of the source and the destination are in an IP header."""


class WireTransport:
    """An implementation of rounds_io.Transport. vips: all of the cluster. timeout: seconds for ARP."""

    def __init__(
        self, links: dict[str, Link], vips: Collection[str], targets: Sequence[Target], timeout: float
    ) -> None:
        self._links = links
        self._vips = vips
        self._positions: dict[str, Position] = {}
        self._masters = {hop: itertools.cycle(macs) for hop, macs in self._find_hops(targets, timeout).items()}
        self._attempts: dict[packets.Flow, _Attempt] = {}
        # It listens on all interfaces, because the responses of DR and TUN may take another path.
        self._socket = socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM, socket.htons(socket_io.ETH_P_ALL))
        socket_io.attach(self._socket, _build_filter({target["address"] for target in targets}))
        with contextlib.suppress(PermissionError):
            self._socket.setsockopt(socket.SOL_SOCKET, socket_io.SO_RCVBUFFORCE, 4 << 20)

    def find_source(self, target: Target) -> str:
        """Return this director's own address on the VIP's interface."""
        position = find_position(target, self._links, self._vips)
        if target["address"] not in self._masters and not position.is_on_link:
            raise PositionError("is not in the VIP's network")
        return position.source

    def start(self, target: Target, dialogue: Dialogue) -> Attempt | None:
        """Begin a request. If several hosts reply for the VIP, they get requests in turn."""
        address = target["address"]
        if address not in self._masters:
            dialogue.finish(NO_MASTER, f"no host on {self._positions[address].interface} has the VIP")
            return None
        if not target["port"]:
            dialogue.finish(SERVED)
            return None
        return self._begin(
            target, dialogue, self._positions[address].source, self._socket, self._address_frame(address)
        )

    def _find_hops(self, targets: Sequence[Target], timeout: float) -> dict[str, list[str]]:
        """Return the MAC addresses to which requests go, by the address that was asked for."""
        for target in targets:
            with contextlib.suppress(PositionError):  # find_source reports it
                self._positions[target["address"]] = find_position(target, self._links, self._vips)
        return _resolve(self._positions, timeout)

    def _address_frame(self, hop: str) -> tuple[object, ...]:
        ethertype = frames.ETH_IPV6 if ":" in hop else frames.ETH_IPV4
        return self._positions[hop].interface, ethertype, 0, 0, frames.mac_bytes(next(self._masters[hop]))

    def _begin(
        self, target: Target, dialogue: Dialogue, own: str, wire: socket.socket, next_hop: tuple[object, ...]
    ) -> _Attempt:
        vip = ipaddress.ip_address(target["address"])
        source = ipaddress.ip_address(own.partition("/")[0])
        protocol = packets.TCP if target["protocol"] == "TCP" else packets.UDP
        reservation = _reserve_port(str(source), protocol)
        flow = packets.Flow(protocol, source.packed, reservation.getsockname()[1], vip.packed, target["port"])
        attempt = self._attempts[flow] = _Attempt(wire, next_hop, flow, reservation, dialogue)
        attempt.retransmit()
        return attempt

    def wait(self, seconds: float) -> None:
        """Pass what arrives to the dialogues."""
        select.select([self._socket], [], [], seconds)
        for _turn in range(MAX_PACKETS_AT_ONCE):
            try:
                data, (_interface, _ethertype, direction, *_rest) = self._socket.recvfrom(65536, socket.MSG_DONTWAIT)
            except OSError:
                return
            packet = packets.decode(data)
            if packet is None:
                continue
            if direction == socket.PACKET_HOST and packet.flow.reverse() in self._attempts:
                self._attempts[packet.flow.reverse()].receive(packet.segment)
            elif direction == socket.PACKET_OUTGOING and packet.flow in self._attempts:
                self._attempts[packet.flow].notice_outgoing(packet.segment)

    def close(self) -> None:
        """Stop listening."""
        self._socket.close()


class _Attempt:
    def __init__(
        self,
        wire: socket.socket,
        next_hop: tuple[object, ...],
        flow: packets.Flow,
        reservation: socket.socket,
        dialogue: Dialogue,
    ) -> None:
        self._wire = wire
        self._next_hop = next_hop
        self._flow = flow
        self._reservation = reservation
        self._dialogue = dialogue
        self._has_sent_icmp_error = False
        self._connection: TcpConnection | UdpConnection
        if flow.protocol == packets.TCP:
            size = packets.SEGMENT_SIZE
            if dialogue.request["kind"] == PAGE:  # small segments would pass a wrong MTU
                size = min(_read_mtu(wire, str(next_hop[0])), _CLIENT_MTU) - _HEADER_SIZES[len(flow.source)]
            self._connection = TcpConnection(dialogue, int.from_bytes(os.urandom(4), "big"), size)
        else:
            self._connection = UdpConnection(dialogue)

    def retransmit(self) -> None:
        self._send(self._connection.transmit())

    def receive(self, segment: packets.Segment | None) -> None:
        if segment is None:
            self._dialogue.finish(REFUSED, ICMP_ERROR)
        elif segment.flags & packets.RST and self._has_sent_icmp_error:
            self._dialogue.finish(NOT_MEASURED, _OWN_FIREWALL)
        elif self._dialogue.outcome is None:
            self._send(self._connection.receive(segment))

    def notice_outgoing(self, segment: packets.Segment | None) -> None:
        """A packet socket does not see what it sends itself, so a reset or ICMP error is this host's firewall's."""
        if segment is None:
            self._has_sent_icmp_error = True  # servers ignore some codes
        elif segment.flags & packets.RST:
            self._dialogue.finish(NOT_MEASURED, _OWN_FIREWALL)

    def close(self) -> None:
        self._send(self._connection.abort())
        self._reservation.close()

    def _send(self, segments: list[packets.Segment]) -> None:
        try:
            for segment in segments:
                self._wire.sendto(packets.encode(self._flow, segment), self._next_hop)
        except OSError as error:
            self._dialogue.finish(NOT_MEASURED, f"cannot send requests: {error}")


def _read_mtu(sock: socket.socket, interface: str) -> int:
    return int(_IFREQ.unpack(fcntl.ioctl(sock, _SIOCGIFMTU, _IFREQ.pack(os.fsencode(interface), 0)))[1])


def _reserve_port(address: str, protocol: int) -> socket.socket:
    """Return a socket that drops all packets to a free port, which the kernel would otherwise reject."""
    kind = socket.SOCK_STREAM if protocol == packets.TCP else socket.SOCK_DGRAM
    with contextlib.ExitStack() as stack:
        sock = stack.enter_context(socket.socket(socket_io.family(address), kind))
        socket_io.attach(sock, [_DROP])
        if protocol == packets.TCP:
            _bind_source_port(sock, address)
            sock.listen()
        else:
            sock.bind((address, 0))
        stack.pop_all()
    return sock


def _bind_source_port(sock: socket.socket, address: str) -> None:
    for _attempt in range(_BIND_ATTEMPTS):
        try:
            sock.bind((address, SOURCE_PORTS[int.from_bytes(os.urandom(4), "big") % len(SOURCE_PORTS)]))
        except OSError as error:
            if error.errno != errno.EADDRINUSE:
                raise
        else:
            return
    sock.bind((address, 0))


def _build_filter(vips: Collection[str]) -> list[tuple[int, int, int, int]]:
    """Return classic BPF for packets from and to these VIPs. The director may be a busy master of other VIPs."""
    steps = []
    for vip in sorted(map(ipaddress.ip_address, vips), key=lambda address: address.version):
        for offset in _ADDRESS_OFFSETS[vip.version]:
            steps += [(_LOAD_WORD, 0, 0, offset), (_JUMP_IF_EQUAL, 0, 1, int(vip) & 0xFFFFFFFF), (_RETURN, 0, 0, 65536)]
    return [*steps, _DROP]


def _resolve(positions: Mapping[str, Position], timeout: float) -> dict[str, list[str]]:
    """Return the MAC addresses that reply for each VIP to the ARP request or neighbour solicitation of a client."""
    macs: dict[str, list[str]] = {}
    with contextlib.ExitStack() as stack:
        segments = {}
        for interface in {position.interface for position in positions.values()}:
            try:
                segments[interface] = stack.enter_context(
                    contextlib.closing(socket_io.Segment(interface, overhears=False))
                )
            except ValueError as error:
                raise OSError(f"{interface} is not an Ethernet interface") from error
        now = next_request = time.monotonic()
        deadline = now + timeout
        while segments and now < deadline:
            now = time.monotonic()
            if len(macs) == len(positions):
                deadline = min(deadline, now + RIVAL_TIME)
            elif now >= next_request:
                next_request = now + ARP_INTERVAL
                for vip in positions.keys() - macs.keys():
                    segment = segments[positions[vip].interface]
                    source = positions[vip].source.partition("/")[0]
                    segment.socket.send(frames.build_client_request(segment.mac, source, vip))
            select.select([segment.socket for segment in segments.values()], [], [], RIVAL_TIME / 2)
            for segment in segments.values():
                _collect_replies(segment, positions, macs)
    return macs


def _collect_replies(segment: socket_io.Segment, positions: Mapping[str, Position], macs: dict[str, list[str]]) -> None:
    for frame, _when, is_own in itertools.islice(iter(segment.receive, None), MAX_PACKETS_AT_ONCE):
        seen = frames.read(frame)
        is_for_this_host = not is_own and frames.mac_text(frame[:6]) == segment.mac
        if not is_for_this_host or not isinstance(seen, frames.Sighting) or seen.how != "reply":
            continue
        if seen.address in positions and seen.mac not in macs.get(seen.address, ()):
            macs.setdefault(seen.address, []).append(seen.mac)
