# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads capture files with scapy: VRRP, ARP and Neighbor Discovery, IPVS connection sync, and BFD.

scapy is imported when the first file is read, because it takes a second and many controllers have none.
"""

from __future__ import annotations

import importlib
import io
import logging
import struct
from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, NamedTuple, Union

from ansible_collections.lvs.cluster.plugins.module_utils.network import (
    BFD_MULTIHOP_PORT,
    BFD_PORT,
    SYNC_PORT,
    VRRP_PROTOCOL,
)

if TYPE_CHECKING:
    from types import ModuleType


MAX_FRAMES = 30_000
"""The largest number of different frames that are read of one file. scapy reads about 2,000 in a second."""
SYNC_PORTS = range(SYNC_PORT, SYNC_PORT + 64)
BFD_PORTS = (BFD_PORT, BFD_MULTIHOP_PORT)
_VRRP, _TRAILER = VRRP_PROTOCOL, 28
_STATES = ("AdminDown", "Down", "Init", "Up")
_DIAGNOSTICS = {
    1: "it heard nothing in time",
    2: "the echo failed",
    3: "the other side is down",
    4: "the forwarding plane was reset",
    5: "the path is down",
    7: "it was switched off",
}
"""RFC 5880, 4.1."""


class CaptureError(Exception):
    """The file cannot be read. The message says why."""


class Advert(NamedTuple):
    """A VRRP advertisement. interval: seconds; authentication: how it is authenticated, '' if not."""

    at: float
    source: str
    mac: str
    version: int
    vrid: int
    priority: int
    interval: float
    addresses: tuple[str, ...]
    authentication: str = ""


class Holder(NamedTuple):
    """A message in which a MAC address has an IP address. announced: nobody had asked for it."""

    at: float
    address: str
    mac: str
    announced: bool


class Sync(NamedTuple):
    """A message with connections from the master daemon of IPVS."""

    at: float
    source: str
    syncid: int
    connections: int


class Session(NamedTuple):
    """A BFD control packet."""

    at: float
    source: str
    destination: str
    state: str
    reason: str


Packet = Union[Advert, Holder, Sync, Session]


class Read(NamedTuple):
    """The messages in a file, in order. begin, end: the times of its first and last frame; cut: there are more."""

    packets: list[Packet]
    begin: float
    end: float
    cut: bool


def read(data: bytes, since: float, until: float, ahead: float = 0.0) -> Read:
    """The messages of a pcap or pcapng file between two times. Raises CaptureError.

    ahead: the time in seconds by which the clock of the file is ahead of the one of the result.
    """
    scapy = _scapy()
    packets: list[Packet] = []
    times: list[float] = []
    cut = False
    cache: dict[tuple[int, bytes], Packet | None] = {}
    try:
        with scapy.RawPcapReader(io.BytesIO(data)) as frames:
            for frame, about in frames:
                at, link = _place(frames, about)
                at -= ahead
                if not since <= at <= until:
                    continue
                times.append(at)
                key = (link, _without_varying_fields(frame))
                if key not in cache:
                    if len(cache) >= MAX_FRAMES:
                        cut = True
                        break
                    cache[key] = of_frame(scapy.conf.l2types.num2layer[link](frame))
                packet = cache[key]
                if packet is not None:
                    packets.append(packet._replace(at=at))
    except (scapy.Scapy_Exception, EOFError, KeyError, struct.error) as error:
        raise CaptureError(f"it is not a capture file of a network interface, or it is damaged: {error}") from error
    return Read(sorted(packets, key=lambda one: one.at), min(times, default=0.0), max(times, default=0.0), cut)


def _place(frames: Any, about: Any) -> tuple[float, int]:
    """(the time of a frame, the number of its link layer), from what scapy has of both kinds of files."""
    if hasattr(about, "tshigh"):
        return ((about.tshigh << 32) + about.tslow) / about.tsresol, about.linktype
    return about.sec + about.usec / (1e9 if frames.nano else 1e6), frames.linktype


def _without_varying_fields(frame: bytes) -> bytes:
    """The frame without what differs in each IPv4 packet: its number and the header's checksum. Adverts repeat."""
    if frame[12:14] != b"\x08\x00":
        return frame
    return frame[:18] + frame[20:24] + frame[26:]


def _scapy() -> ModuleType:
    """scapy.utils, after the layers that this file knows are loaded. Raises CaptureError without scapy."""
    logging.getLogger("scapy").setLevel(logging.ERROR)  # it warns if the controller has no IPv6 route
    try:
        load = importlib.import_module
        for name in ("layers.l2", "layers.inet", "layers.inet6", "contrib.bfd"):
            load(f"scapy.{name}")
        vrrp, ipsec = load("scapy.layers.vrrp"), load("scapy.layers.ipsec")
        load("scapy.packet").bind_layers(ipsec.AH, vrrp.VRRP, nh=_VRRP)
        return load("scapy.utils")
    except ImportError as error:
        raise CaptureError("the controller has no scapy; install it with: pip install scapy") from error


def of_frame(frame: Any) -> Packet | None:
    """The message in a frame that scapy has parsed, with the time 0. None for all others."""
    layers: dict[str, Any] = {}
    layer = frame
    while layer:
        layers[type(layer).__name__] = layer
        layer = layer.payload
    mac = str(frame.src) if "Ether" in layers else ""
    network = layers.get("IP") or layers.get("IPv6")
    if network is None:
        return _arp(layers.get("ARP"))
    advert = layers.get("VRRPv3") or layers.get("VRRP")
    if advert is not None:
        return _advert(mac, network, advert, sealed="AH" in layers) if advert.type == 1 else None
    datagram, session = layers.get("UDP"), layers.get("BFD")
    if datagram is None:
        return _neighbor(mac, network, layers)
    if datagram.dport in SYNC_PORTS:
        return _sync(network.src, bytes(datagram.payload))
    if datagram.dport in BFD_PORTS and session is not None:
        return Session(0.0, network.src, network.dst, _STATES[session.sta], _DIAGNOSTICS.get(session.diag, ""))
    return None


def _advert(mac: str, network: Any, advert: Any, sealed: bool) -> Advert:
    rest = bytes(advert.payload)
    if sealed:
        authentication = "AH"
    elif len(rest) >= _TRAILER and rest[0] == 1:  # draft-cassen-vrrp-auth-hmac
        authentication = f"signed with key {rest[1]}"
    else:
        authentication = "password" if advert.version == 2 and advert.authtype == 1 else ""
    interval = advert.adv / (1 if advert.version == 2 else 100)
    head = (0.0, str(network.src), mac, advert.version, advert.vrid, advert.priority)
    return Advert(*head, interval, tuple(str(one) for one in advert.addrlist), authentication)


def _arp(message: Any) -> Holder | None:
    if message is None or message.psrc == "0.0.0.0":
        return None
    return Holder(0.0, str(message.psrc), str(message.hwsrc), message.psrc == message.pdst)


def _neighbor(mac: str, network: Any, layers: Mapping[str, Any]) -> Holder | None:
    """RFC 4861, 4.3 and 4.4."""
    advertisement = layers.get("ICMPv6ND_NA")
    if advertisement is not None:
        option = layers.get("ICMPv6NDOptDstLLAddr")
        return Holder(0.0, str(advertisement.tgt), str(option.lladdr) if option else mac, not advertisement.S)
    option = layers.get("ICMPv6NDOptSrcLLAddr")
    if "ICMPv6ND_NS" not in layers or option is None or network.src == "::":
        return None
    return Holder(0.0, str(network.src), str(option.lladdr), False)


def _sync(source: str, message: bytes) -> Sync | None:
    """The protocol's version 1: a zero octet, the sync id, the length, the number of connections, the version."""
    if len(message) < 8 or message[0] != 0 or message[5] != 1:
        return None
    return Sync(0.0, source, message[1], message[4])
