# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Route netlink messages about addresses, routes and rules, encoded by pyroute2; device.py has those about interfaces.

The file is named `_io` because it imports pyroute2; it does no I/O itself.
"""

from __future__ import annotations

import socket
import struct
from collections.abc import Mapping
from ipaddress import ip_address
from typing import ClassVar

from pyroute2.netlink.rtnl.fibmsg import fibmsg
from pyroute2.netlink.rtnl.ifaddrmsg import ifaddrmsg
from pyroute2.netlink.rtnl.rtmsg import nh, rtmsg

from ..system.netlink import CREATE, EXCL, REPLACE, REQUEST
from . import device
from .state import Address, Device, Hop, KernelObject, Raised, Route, Rule

RTM_NEWADDR, RTM_DELADDR, RTM_NEWROUTE, RTM_DELROUTE, RTM_NEWRULE, RTM_DELRULE = 20, 21, 24, 25, 32, 33
_LINK, _NOWHERE, _ONLINK = 253, 255, 4
_FOREVER = 0xFFFFFFFF


class _Hop(nh):  # type: ignore[misc]
    """A next hop whose tunnel is given as bytes."""

    __slots__ = ()
    encaps: ClassVar[dict[int, type]] = {}


class _Route(rtmsg):  # type: ignore[misc]
    """A route whose tunnel is given as bytes: pyroute2 knows only some tunnels."""

    __slots__ = ()
    encaps: ClassVar[dict[int, type]] = {}

    @staticmethod
    def get_nh(*_arguments: object, **_data: object) -> type:
        """The class of the next hops of RTA_MULTIPATH."""
        return _Hop


def message(kernel_object: KernelObject, indexes: Mapping[str, int], sequence: int, *, remove: bool) -> bytes:
    """Encode the message that adds or removes the object. indexes: the interfaces' by name."""
    if isinstance(kernel_object, Raised):
        return device.set_link_state(kernel_object, sequence, down=remove)
    if isinstance(kernel_object, Device):
        return (
            device.remove(kernel_object, sequence)
            if remove
            else device.create(kernel_object, indexes[kernel_object.base], sequence)
        )
    if isinstance(kernel_object, Address):
        message, kinds, flags = (
            _address_message(kernel_object, indexes, remove=remove),
            (RTM_NEWADDR, RTM_DELADDR),
            REPLACE,
        )
    elif isinstance(kernel_object, Route):
        # as `ip route prepend`: before another route to the same network. The same route twice is still refused
        message, kinds, flags = _route_message(kernel_object, indexes, remove=remove), (RTM_NEWROUTE, RTM_DELROUTE), 0
    else:
        message, kinds, flags = _rule_message(kernel_object), (RTM_NEWRULE, RTM_DELRULE), EXCL
    message["header"]["type"] = kinds[remove]
    message["header"]["flags"] = REQUEST if remove else REQUEST | CREATE | flags
    message["header"]["sequence_number"] = sequence
    message.encode()
    return bytes(message.data)


def _address_message(address: Address, indexes: Mapping[str, int], *, remove: bool) -> ifaddrmsg:
    message = ifaddrmsg()
    message["family"] = socket.AF_INET if len(address.address) == 4 else socket.AF_INET6
    message["prefixlen"], message["index"] = address.prefixlen, indexes[address.interface]
    message["scope"] = address.scope
    local = str(ip_address(address.address))
    attributes: list[tuple[str, object]] = [("IFA_LOCAL", local)]
    attributes.append(("IFA_ADDRESS", str(ip_address(address.peer)) if address.peer else local))
    if not remove:
        if address.broadcast:
            attributes.append(("IFA_BROADCAST", str(ip_address(address.broadcast))))
        if address.label:
            attributes.append(("IFA_LABEL", address.label))
        if address.flags:
            attributes.append(("IFA_FLAGS", address.flags))
        if address.metric:
            attributes.append(("IFA_RT_PRIORITY", address.metric))
        if address.preferred is not None:
            times = {"ifa_preferred": address.preferred, "ifa_valid": _FOREVER, "cstamp": 0, "tstamp": 0}
            attributes.append(("IFA_CACHEINFO", times))
    message["attrs"] = attributes
    return message


def _route_message(route: Route, indexes: Mapping[str, int], *, remove: bool) -> _Route:
    message = _Route()
    message["family"] = socket.AF_INET if len(route.destination) == 4 else socket.AF_INET6
    message["dst_len"], message["tos"], message["proto"], message["type"] = (
        route.prefixlen,
        route.tos,
        route.protocol,
        route.kind,
    )
    message["table"] = route.table if route.table < 256 else 0
    scope = route.scope
    if scope is None:  # as ip-route(8): `nowhere` deletes any scope; without gateways it is `link`
        gateways = any(hop.gateway for hop in route.hops)
        scope = _NOWHERE if remove else _LINK if route.kind == 1 and not gateways and message["family"] == 2 else 0
    message["scope"] = scope
    attributes: list[tuple[str, object]] = [("RTA_TABLE", route.table)]
    if route.prefixlen:
        attributes.append(("RTA_DST", str(ip_address(route.destination))))
    if route.source:
        attributes.append(("RTA_PREFSRC", str(ip_address(route.source))))
    if route.priority is not None:
        attributes.append(("RTA_PRIORITY", route.priority))
    if len(route.hops) == 1:
        message["flags"] = _ONLINK * route.hops[0].onlink
        attributes += _hop_attributes(route.hops[0], indexes)
    elif route.hops:
        attributes.append(("RTA_MULTIPATH", [_nexthop(hop, indexes) for hop in route.hops]))
    if route.metrics:
        attributes.append(("RTA_METRICS", {"attrs": list(route.metrics)}))
    if route.sources:
        message["src_len"] = route.sources[1]
        attributes.append(("RTA_SRC", str(ip_address(route.sources[0]))))
    if route.expires is not None:
        attributes.append(("RTA_EXPIRES", struct.pack("=I", route.expires)))
    for name, value in (("RTA_FLOW", route.realms), ("RTA_PREF", route.preference)):
        if value is not None:
            attributes.append((name, value))
    message["attrs"] = attributes
    return message


def _hop_attributes(hop: Hop, indexes: Mapping[str, int]) -> list[tuple[str, object]]:
    attributes: list[tuple[str, object]] = []
    if hop.gateway:
        attributes.append(("RTA_GATEWAY", str(ip_address(hop.gateway))))
    if hop.interface:
        attributes.append(("RTA_OIF", indexes[hop.interface]))
    return attributes + _tunnel(hop)


def _tunnel(hop: Hop) -> list[tuple[str, object]]:
    return [] if hop.encap is None else [("RTA_ENCAP_TYPE", hop.encap[0]), ("RTA_ENCAP", hop.encap[1])]


def _nexthop(hop: Hop, indexes: Mapping[str, int]) -> dict[str, object]:
    gateway: list[tuple[str, object]] = [("RTA_GATEWAY", str(ip_address(hop.gateway)))] if hop.gateway else []
    if hop.realms is not None:
        gateway.append(("RTA_FLOW", hop.realms))
    oif = indexes[hop.interface] if hop.interface else 0
    return {"oif": oif, "hops": hop.weight - 1, "flags": _ONLINK * hop.onlink, "attrs": gateway + _tunnel(hop)}


def _rule_message(rule: Rule) -> fibmsg:
    message = fibmsg()
    message["family"] = socket.AF_INET if rule.family == 4 else socket.AF_INET6
    message["table"] = rule.table if rule.table < 256 else 0
    message["action"], message["tos"], message["flags"] = rule.action, rule.tos, 0x2 * rule.invert
    attributes: list[tuple[str, object]] = [
        ("FRA_PRIORITY", rule.priority),
        ("FRA_TABLE", rule.table),
        ("FRA_PROTOCOL", rule.protocol),
    ]
    for name, length, network in (("FRA_SRC", "src_len", rule.source), ("FRA_DST", "dst_len", rule.destination)):
        if network:
            message[length] = network[1]
            attributes.append((name, str(ip_address(network[0]))))
    if rule.mark:
        attributes += [("FRA_FWMARK", rule.mark[0]), ("FRA_FWMASK", rule.mark[1])]
    for name, value in (("FRA_IIFNAME", rule.iif), ("FRA_OIFNAME", rule.oif)):
        if value:
            attributes.append((name, value))
    if rule.ipproto is not None:
        attributes.append(("FRA_IP_PROTO", rule.ipproto))
    for name, ports in (("FRA_SPORT_RANGE", rule.sport), ("FRA_DPORT_RANGE", rule.dport)):
        if ports:
            attributes.append((name, f"{ports[0]}:{ports[1]}"))
    if rule.users:
        attributes.append(("FRA_UID_RANGE", f"{rule.users[0]}:{rule.users[1]}"))
    for name, number in (
        ("FRA_SUPPRESS_PREFIXLEN", rule.suppress_prefixlength),
        ("FRA_SUPPRESS_IFGROUP", rule.suppress_group),
        ("FRA_FLOW", rule.realms),
        ("FRA_TUN_ID", rule.tunnel),
        ("FRA_L3MDEV", 1 if rule.l3mdev else None),
        ("FRA_GOTO", rule.goto),
    ):
        if number is not None:
            attributes.append((name, number))
    message["attrs"] = attributes
    return message
