# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Route netlink: sends messages that were encoded before the takeover, and receives the kernel's messages about links.

`Batch` has the encoded messages; `Netlink.apply` sends them and reads the errors. `Monitor` decodes the kernel's
messages to state.LinkEvent. pyroute2 is used only to encode and decode; the sockets are our own.
"""

from __future__ import annotations

import errno
import os
import socket
import struct
from collections.abc import Iterator, Mapping, Sequence
from collections.abc import Set as AbstractSet
from dataclasses import dataclass
from ipaddress import ip_address
from typing import Any, Callable

from ansible_collections.lvs.cluster.plugins.module_utils.network import RETAINED_LABEL
from pyroute2.netlink.rtnl.ifaddrmsg import ifaddrmsg

from ..system import netlink
from . import device
from .messages_io import message
from .state import (
    Address,
    AddressGone,
    AddressSeen,
    Device,
    KernelAddress,
    KernelObject,
    LinkEvent,
    LinkGone,
    LinkSeen,
    Raised,
    Route,
    RouteGone,
    Rule,
    SettingChanged,
)

RTM_NEWLINK, RTM_DELLINK, RTM_GETLINK, RTM_NEWADDR, RTM_DELADDR, RTM_GETADDR = 16, 17, 18, 20, 21, 22
RTM_DELROUTE, RTM_DELRULE, RTM_NEWNETCONF = 25, 33, 80
_SOL_NETLINK, _ROUTE_GROUPS = 270, (7, 8, 11, 19)  # RTNLGRP_IPV4_ROUTE, IPV4_RULE, IPV6_ROUTE, IPV6_RULE
_BY_KERNEL = 2
_GROUPS = 0x1 | 0x10 | 0x100 | 0x1800000  # links, IPv4 addresses, IPv6 addresses, sysctls of both families
_PER_SEND = 128  # messages; the answers fit in the socket's buffer even if the kernel refuses all
_MAX_QUEUED = 100_000  # messages; more than the monitor's buffer holds
_PER_TURN = 64  # messages that the monitor reads per loop iteration

ALREADY_PRESENT = frozenset({errno.EEXIST})
ALREADY_ABSENT = frozenset({errno.EADDRNOTAVAIL, errno.ENODEV, errno.ESRCH, errno.ENOENT})


@dataclass(frozen=True)
class RefusedObject:
    """An object that the kernel refused, and the errno."""

    kernel_object: KernelObject
    errno: int

    def __str__(self) -> str:
        return f"{describe(self.kernel_object)}: {os.strerror(self.errno)}"


@dataclass(frozen=True)
class Batch:
    """Encoded messages; the sequence number of each is its index in `kernel_objects`. tolerated: errnos that are no
    failure.
    """

    kernel_objects: tuple[KernelObject, ...]
    messages: tuple[bytes, ...]
    tolerated: frozenset[int]


def batch(kernel_objects: Sequence[KernelObject], indexes: Mapping[str, int], *, remove: bool = False) -> Batch:
    """Encode messages that add these objects, or remove them in reverse order.

    Objects on an interface that does not exist are left out: they cannot be added and need not be removed.
    """
    usable = tuple(
        kernel_object for kernel_object in kernel_objects if list_interfaces(kernel_object) <= indexes.keys()
    )
    ordered = usable[::-1] if remove else usable
    messages = tuple(
        message(kernel_object, indexes, sequence, remove=remove) for sequence, kernel_object in enumerate(ordered)
    )
    return Batch(ordered, messages, ALREADY_ABSENT if remove else ALREADY_PRESENT)


def adjust_batch(devices: Sequence[Device]) -> Batch:
    """The messages that configure our own macvlans after their creation.

    Each family has its own message, because a kernel without IPv6 refuses the whole of one that names it.
    """
    inet = [device.configure(each.name, device.INET, sequence) for sequence, each in enumerate(devices)]
    inet6 = [device.disable_link_local(each.name, sequence) for sequence, each in enumerate(devices, len(devices))]
    return Batch((*devices, *devices), (*inet, *inet6), frozenset({errno.EAFNOSUPPORT}))


def join_vrfs_batch(vrfs: Mapping[Device, int]) -> Batch:
    """The messages that move our own interfaces into the VRFs with these indexes."""
    messages = tuple(device.join_vrf(each, vrfs[each], sequence) for sequence, each in enumerate(vrfs))
    return Batch(tuple(vrfs), messages, frozenset())


def list_interfaces(kernel_object: KernelObject) -> AbstractSet[str]:
    """The interfaces that must exist before an object can be set."""
    if isinstance(kernel_object, Address):
        return {kernel_object.interface}
    if isinstance(kernel_object, Route):
        return {hop.interface for hop in kernel_object.hops if hop.interface}
    if isinstance(kernel_object, (Device, Raised)):
        return {kernel_object.base if isinstance(kernel_object, Device) else kernel_object.interface}
    return frozenset()  # a rule may name an interface that comes later


def describe(kernel_object: KernelObject) -> str:
    """The object in words, for messages."""
    if isinstance(kernel_object, Address):
        return f"{ip_address(kernel_object.address)} on {kernel_object.interface}"
    if isinstance(kernel_object, Route):
        return (
            f"route to {ip_address(kernel_object.destination)}/{kernel_object.prefixlen} in table {kernel_object.table}"
        )
    if isinstance(kernel_object, Rule):
        return f"rule with preference {kernel_object.priority}"
    return f"interface {kernel_object.name if isinstance(kernel_object, Device) else kernel_object.interface}"


class Netlink:
    """The socket for changes."""

    def __init__(self) -> None:
        self._socket = socket.socket(socket.AF_NETLINK, socket.SOCK_RAW | socket.SOCK_CLOEXEC, socket.NETLINK_ROUTE)
        self._socket.setblocking(False)
        self._socket.bind((0, 0))

    def apply(self, changes: Batch) -> tuple[RefusedObject, ...]:
        """Send the messages and return the failures. The kernel has processed all when this returns."""
        failures: list[RefusedObject] = []
        for start in range(0, len(changes.messages), _PER_SEND):
            try:
                self._socket.send(b"".join(changes.messages[start : start + _PER_SEND]))
            except OSError as error:
                failures += [
                    RefusedObject(each, error.errno or 0) for each in changes.kernel_objects[start : start + _PER_SEND]
                ]
            failures += [
                RefusedObject(changes.kernel_objects[sequence], number)
                for sequence, number in self._errors()
                if number not in changes.tolerated and sequence < len(changes.kernel_objects)
            ]
        return tuple(failures)

    def _errors(self) -> Iterator[tuple[int, int]]:
        """(sequence, errno) of every refused message; without NLM_F_ACK the kernel answers only those."""
        while True:
            try:
                data = self._socket.recv(65536)
            except BlockingIOError:
                return
            except OSError as error:  # the buffer overflowed: some errors are lost, the others follow
                if error.errno != errno.ENOBUFS:
                    raise
                continue
            for answer in netlink.messages(data):
                if answer.kind == netlink.ERROR and (number := netlink.error(answer)):
                    yield answer.sequence, number

    def close(self) -> None:
        """Close the socket."""
        self._socket.close()


class Monitor:
    """Receives the kernel's messages about interfaces and addresses: `dump` for all, `messages` for changes."""

    def __init__(self) -> None:
        self._socket = socket.socket(socket.AF_NETLINK, socket.SOCK_RAW | socket.SOCK_CLOEXEC, socket.NETLINK_ROUTE)
        self._socket.setblocking(False)
        self._socket.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1 << 20)
        self._socket.bind((0, _GROUPS))

    def fileno(self) -> int:
        """The descriptor for the event loop."""
        return self._socket.fileno()

    def routes(self, *, enabled: bool) -> None:
        """Also receive messages about routes and rules, only if `enabled`: a full table can give thousands a second."""
        option = 1 if enabled else 2  # NETLINK_ADD_MEMBERSHIP, NETLINK_DROP_MEMBERSHIP
        for group in _ROUTE_GROUPS:
            self._socket.setsockopt(_SOL_NETLINK, option, group)

    def dump(self) -> list[LinkEvent]:
        """All links, then all addresses, requested on a separate socket."""
        messages: list[LinkEvent] = []
        with socket.socket(socket.AF_NETLINK, socket.SOCK_RAW | socket.SOCK_CLOEXEC, socket.NETLINK_ROUTE) as asking:
            asking.settimeout(5.0)  # the kernel normally answers at once
            for kind in (RTM_GETLINK, RTM_GETADDR):
                asking.send(netlink.frame(kind, netlink.REQUEST | netlink.DUMP, 1, bytes(16)))
                finished = False
                while not finished:
                    for answer in netlink.messages(asking.recv(1 << 17)):
                        finished = finished or answer.kind in (netlink.DONE, netlink.ERROR)
                        messages += _messages_of(answer.kind, bytes(answer.body))
        return messages

    def messages(self) -> list[LinkEvent]:
        """A limited number of the messages that have arrived. Raises OverflowError if the kernel dropped some.

        The caller then needs a `dump`. The waiting messages are discarded, because they are older than the lost ones.
        """
        events: list[LinkEvent] = []
        for _message in range(_PER_TURN):
            try:
                data = self._socket.recv(65536)
            except BlockingIOError:
                break
            except OSError as error:
                if error.errno == errno.ENOBUFS:
                    self._discard_queued()
                    raise OverflowError from error
                raise
            for each in netlink.messages(data):
                events += _messages_of(each.kind, bytes(each.body))
        return events

    def _discard_queued(self) -> None:
        for _message in range(_MAX_QUEUED):
            try:
                self._socket.recv(1)
            except BlockingIOError:
                return
            except OSError as error:
                if error.errno != errno.ENOBUFS:
                    raise

    def close(self) -> None:
        """Close the socket."""
        self._socket.close()


def _messages_of(kind: int, body: bytes) -> list[LinkEvent]:
    decode: Callable[[int, bytes], LinkEvent | None] | None = _DECODERS.get(kind)
    event = decode(kind, body) if decode else None
    return [event] if event else []


def _decode_message(message: Any, kind: int, body: bytes) -> Any:
    decoder = message(netlink.frame(kind, 0, 0, body))
    decoder.decode()
    return decoder


def link_message_class() -> Any:
    """The class for messages about interfaces. It is imported by need, because it imports 30 more modules."""
    from pyroute2.netlink.rtnl.ifinfmsg import ifinfmsg  # noqa: PLC0415 - as above

    return ifinfmsg


def _link(kind: int, body: bytes) -> LinkEvent | None:
    if body[0] != socket.AF_UNSPEC:  # bridge ports are reported a second time with AF_BRIDGE
        return None
    message = _decode_message(link_message_class(), kind, body)
    index = message["index"]
    if kind == RTM_DELLINK:
        return LinkGone(index)
    mac = bytes.fromhex((message.get_attr("IFLA_ADDRESS") or "").replace(":", ""))
    info = message.get_attr("IFLA_LINKINFO")
    return LinkSeen(
        index,
        message.get_attr("IFLA_IFNAME"),
        message["flags"],
        mac,
        message.get_attr("IFLA_MTU") or 0,
        (info.get_attr("IFLA_INFO_KIND") if info is not None else None) or "",
        message.get_attr("IFLA_LINK") or 0,
        message.get_attr("IFLA_MASTER") or 0,
    )


def _address(kind: int, body: bytes) -> LinkEvent | None:
    message = _decode_message(ifaddrmsg, kind, body)
    text = message.get_attr("IFA_LOCAL") or message.get_attr("IFA_ADDRESS")
    if text is None or message.get_attr("IFA_LABEL") == RETAINED_LABEL:
        return None
    packed, flags = ip_address(text).packed, message.get_attr("IFA_FLAGS")
    if kind == RTM_DELADDR:
        return AddressGone(message["index"], packed, message["prefixlen"])
    held = KernelAddress(packed, message["prefixlen"], message["scope"], message["flags"] if flags is None else flags)
    return AddressSeen(message["index"], held)


def _route(kind: int, body: bytes) -> LinkEvent | None:
    """A removed rule, or a removed route that the kernel had not made itself (rtm_protocol, rtmsg's sixth byte)."""
    return RouteGone() if kind == RTM_DELRULE or body[5] != _BY_KERNEL else None


def _setting(_kind: int, body: bytes) -> LinkEvent | None:
    """The first attribute after netconfmsg is NETCONFA_IFINDEX."""
    return SettingChanged(struct.unpack_from("=i", body, 8)[0])


_DECODERS: dict[int, Callable[[int, bytes], LinkEvent | None]] = {
    RTM_NEWLINK: _link,
    RTM_DELLINK: _link,
    RTM_NEWADDR: _address,
    RTM_DELADDR: _address,
    RTM_DELROUTE: _route,
    RTM_DELRULE: _route,
    RTM_NEWNETCONF: _setting,
}
