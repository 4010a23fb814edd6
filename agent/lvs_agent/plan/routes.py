# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Translates lines of virtual_routes and virtual_rules to link.state types. Pure.

`leftover_words` gives the unsupported words of a line, so that the file is refused instead of partly applied.

Translates `encap` of a route to the kernel's attributes (linux/lwtunnel.h, mpls_iptunnel.h, ila.h).
"""

from __future__ import annotations

import itertools
import struct
from dataclasses import replace
from ipaddress import ip_address, ip_network
from typing import TYPE_CHECKING

from ..link.state import Hop, Route, Rule
from ..system.netlink import attribute
from .names import number

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model

_MPLS, _IP, _ILA, _IP6 = 1, 2, 3, 4
_LARGEST_LABEL = (1 << 20) - 1


def encap(line: model.Encap | None) -> tuple[int, bytes] | None:
    """The type of the tunnel and its packed attributes. Raises ValueError for a value that does not fit."""
    if line is None:
        return None
    if line.type == "mpls":
        return _MPLS, attribute(1, _labels(line.labels or ""))
    if line.type == "ila":
        return _ILA, attribute(1, _locator(line.labels or ""))
    is_ipv6 = line.type == "ip6"
    packed = b""
    if line.id is not None:
        packed += attribute(1, _packed_tunnel_address("!Q", line.id))
    for kind, text in ((2, line.dst), (3, line.src)):
        if text is not None:
            address = ip_address(text)
            if (address.version == 6) is not is_ipv6:
                raise ValueError(f"encap {line.type} has no address {text}")
            packed += attribute(kind, address.packed)
    hops, service = (line.hoplimit, line.tc) if is_ipv6 else (line.ttl, line.tos)
    if hops is not None:
        packed += attribute(4, _packed_tunnel_address("B", hops))
    if service is not None:
        packed += attribute(5, struct.pack("B", number(service, "rt_dsfield")))
    if line.flags is not None:
        packed += attribute(6, _packed_tunnel_address("=H", line.flags))
    return _IP6 if is_ipv6 else _IP, packed


def _packed_tunnel_address(form: str, text: str) -> bytes:
    try:
        return struct.pack(form, int(text, 0))
    except struct.error:
        raise ValueError(f"{text} is out of range") from None


def _labels(text: str) -> bytes:
    """LABEL[/LABEL...], the outermost first; the last one has the bottom-of-stack bit (RFC 3032 2.1)."""
    labels = [int(label, 0) for label in text.split("/")]
    if not all(0 <= label <= _LARGEST_LABEL for label in labels):
        raise ValueError(f"{text}: a label is a number from 0 to {_LARGEST_LABEL}")
    return b"".join(struct.pack("!I", label << 12 | (at == len(labels)) << 8) for at, label in enumerate(labels, 1))


def _locator(text: str) -> bytes:
    """Four groups of hexadecimal digits: the first half of an IPv6 address."""
    groups = [int(group, 16) for group in text.strip().split(":")]
    if len(groups) != 4 or not all(0 <= group <= 0xFFFF for group in groups):
        raise ValueError(f"{text} is not a locator of four groups, such as 2001:db8:0:1")
    return struct.pack("!4H", *groups)


_KINDS = {"unicast": 1, "local": 2, "broadcast": 3, "multicast": 5, "blackhole": 6, "unreachable": 7, "prohibit": 8}
_KINDS.update(throw=9)
_ACTIONS = {"table": 1, "unicast": 1, "goto": 2, "nop": 3, "blackhole": 6, "unreachable": 7, "prohibit": 8}
_IPPROTO = {"icmp": 1, "tcp": 6, "udp": 17, "icmpv6": 58, "ipv6-icmp": 58, "sctp": 132}
_METRICS = {
    "mtu": "RTAX_MTU",
    "window": "RTAX_WINDOW",
    "ssthresh": "RTAX_SSTHRESH",
    "cwnd": "RTAX_CWND",
    "advmss": "RTAX_ADVMSS",
    "reordering": "RTAX_REORDERING",
    "hoplimit": "RTAX_HOPLIMIT",
    "initcwnd": "RTAX_INITCWND",
    "initrwnd": "RTAX_INITRWND",
    "rtt": "RTAX_RTT",
    "rttvar": "RTAX_RTTVAR",
    "rto_min": "RTAX_RTO_MIN",
    "features": "RTAX_FEATURES",
    "quickack": "RTAX_QUICKACK",
    "congctl": "RTAX_CC_ALGO",
}
_LOCK_BITS = {"mtu": 2, "rtt": 4, "rttvar": 5, "ssthresh": 6, "cwnd": 7, "advmss": 8, "reordering": 9, "rto_min": 13}
_LOCK_BITS.update(congctl=16)  # RTAX_*, linux/rtnetlink.h
_MIN_TIME_MS, _MAX_TIME_MS = 200, 120000
"""Milliseconds; as in keepalived, times of routes are raised or lowered to these."""
_SCALE = {"rtt": 8, "rttvar": 4}  # for times with a unit: the kernel's units are eighths and quarters of a millisecond
_FIRST_PREFERENCE = 16384
_PREFERENCES = {"medium": 0, "high": 1, "low": 3}  # RFC 4191 2.1
_UNSUPPORTED_ROUTE_WORDS = ("as_", "vrf", "ttl_propagate", "fastopen_no_cookie", "placing")


def route(line: model.Route) -> Route:
    """Translate one line of virtual_routes. Raises ValueError for an unknown name."""
    is_ipv6 = _is_ipv6(line.family, line.to, line.via, line.src, *(hop.via for hop in line.nexthops))
    destination, prefixlen = _network(line.to, is_ipv6=is_ipv6)
    if line.nexthops:
        hops = tuple(
            Hop(_packed(hop.via), hop.dev or "", hop.weight or 1, hop.onlink, _realms(hop.realms), encap(hop.encap))
            for hop in line.nexthops
        )
    elif line.or_via:
        hops = tuple(Hop(_packed(via), line.dev or "", 1, line.onlink) for via in (line.via, line.or_via))
    elif line.via or line.dev:
        hops = (Hop(_packed(line.via), line.dev or "", 1, line.onlink, encap=encap(line.encap)),)
    else:
        hops = ()
    if any(hop.gateway and len(hop.gateway) != (16 if is_ipv6 else 4) for hop in hops):
        raise ValueError(f"a gateway has a different address family from {line.to}")
    for word, other in (("src", line.src), ("from", line.from_)):
        if other and (":" in other) is not is_ipv6:
            raise ValueError(f"{word} {other} has a different address family from {line.to}")
    return Route(
        destination=destination,
        prefixlen=prefixlen,
        hops=hops,
        table=254 if line.table is None else number(line.table, "rt_tables"),
        kind=_KINDS[line.type or "unicast"],
        scope=None if line.scope is None else number(line.scope, "rt_scopes"),
        protocol=18 if line.protocol is None else number(line.protocol, "rt_protos"),
        source=_packed(line.src),
        priority=line.metric,
        tos=0 if line.tos is None else number(line.tos, "rt_dsfield"),
        metrics=_metrics(line),
        realms=_realms(line.realms),
        expires=line.expires,
        preference=None if line.pref is None else _preference(line.pref),
        sources=_network(line.from_, is_ipv6=is_ipv6) if line.from_ else None,
    )


def _metrics(line: model.Route) -> tuple[tuple[str, int | str], ...]:
    """The metrics by pyroute2's names. RTAX_LOCK has those that the kernel must not change."""
    configured = {word: getattr(line, word) for word in _METRICS if getattr(line, word) is not None}
    metrics = [(_METRICS[word], _metric(word, value)) for word, value in configured.items()]
    locked = sum(1 << _LOCK_BITS[word] for word, value in configured.items() if getattr(value, "lock", False))
    if line.rto_min is not None:
        locked |= 1 << _LOCK_BITS["rto_min"]  # otherwise the kernel would replace it, see ip-route(8)
    return (*metrics, ("RTAX_LOCK", locked)) if locked else tuple(metrics)


def _metric(word: str, value: object) -> int | str:
    text = str(getattr(value, "value", value))
    if word == "congctl":
        return text
    if word == "features":
        return 1  # ecn is the only feature
    if word == "quickack":
        return int(value is True)
    if word in ("rtt", "rttvar", "rto_min"):
        scale = _SCALE.get(word, 1)
        return max(_MIN_TIME_MS * scale, min(_time(text, scale), _MAX_TIME_MS * scale))
    return int(text, 0)


def _time(text: str, scale: int) -> int:
    """Parse a time with a unit such as s or ms; a bare number is in the kernel's unit."""
    for unit, factor in (("msecs", 1), ("msec", 1), ("ms", 1), ("secs", 1000), ("sec", 1000), ("s", 1000)):
        if text.endswith(unit):
            return int(float(text[: -len(unit)]) * factor * scale)
    return int(text, 0)


def _preference(text: str) -> int:
    return _PREFERENCES[text] if text in _PREFERENCES else int(text, 0)


def _realms(text: str | None) -> int | None:
    """Convert [SOURCE/]DESTINATION to one number."""
    if text is None:
        return None
    source, _slash, destination = text.rpartition("/")
    return (number(source, "rt_realms") << 16 if source else 0) | number(destination, "rt_realms")


def rule(line: model.Rule) -> Rule:
    """Translate one line of virtual_rules, after with_preferences. Raises ValueError for an unknown name."""
    low, _dash, high = (line.uidrange or "").partition("-")
    is_ipv6 = _is_ipv6(line.family, line.from_, line.to)
    return Rule(
        family=6 if is_ipv6 else 4,
        priority=line.preference or 0,
        table=_rule_table(line),
        action=_ACTIONS["goto" if line.goto is not None else "nop" if line.nop else line.type or "table"],
        source=_network(line.from_, is_ipv6=is_ipv6) if line.from_ and line.from_ != "all" else None,
        destination=_network(line.to, is_ipv6=is_ipv6) if line.to and line.to != "all" else None,
        iif=line.iif or "",
        oif=line.oif or "",
        mark=_mark(line.fwmark),
        tos=0 if line.tos is None else number(line.tos, "rt_dsfield"),
        invert=line.not_,
        ipproto=None if line.ipproto is None else _protocol(line.ipproto),
        sport=_ports(line.sport),
        dport=_ports(line.dport),
        suppress_prefixlength=line.suppress_prefixlength,
        suppress_group=None if line.suppress_ifgroup is None else number(line.suppress_ifgroup, "group"),
        realms=_realms(line.realms),
        tunnel=line.tunnel_id,
        users=(int(low), int(high or low)) if low else None,
        l3mdev=line.l3mdev,
        goto=line.goto,
        protocol=18 if line.protocol is None else number(line.protocol, "rt_protos"),
    )


def _rule_table(line: model.Rule) -> int:
    if line.l3mdev or line.goto is not None or line.nop:
        return 0
    return 254 if line.table is None else number(line.table, "rt_tables")


def with_preferences(document: model.Document) -> model.Document:
    """Give rules without a preference keepalived's default: from 16384 down, per family, static rules first."""
    following = {4: itertools.count(_FIRST_PREFERENCE, -1), 6: itertools.count(_FIRST_PREFERENCE, -1)}

    def numbered(lines: tuple[model.Rule, ...]) -> tuple[model.Rule, ...]:
        return tuple(
            replace(line, preference=next(following[6 if _is_ipv6(line.family, line.from_, line.to) else 4]))
            if line.preference is None
            else line
            for line in lines
        )

    rules = (*document.static_rules, *(rule for block in document.vrrp_instances for rule in block.virtual_rules))
    if all(rule.preference is not None for rule in rules):
        return document
    static = numbered(document.static_rules)
    blocks = tuple(replace(block, virtual_rules=numbered(block.virtual_rules)) for block in document.vrrp_instances)
    return replace(document, static_rules=static, vrrp_instances=blocks)


def leftover_words(line: object) -> tuple[str, ...]:
    """The unsupported words of a line of virtual_routes or virtual_rules."""
    return tuple(word.rstrip("_") for word in _UNSUPPORTED_ROUTE_WORDS if getattr(line, word, None) is not None)


def _is_ipv6(family: str | None, *texts: str | None) -> bool:
    return family == "inet6" or any(text is not None and ":" in text for text in texts)


def _network(text: str, *, is_ipv6: bool) -> tuple[bytes, int]:
    if text in ("default", "default6", "any", "all"):
        return bytes(16 if is_ipv6 or text == "default6" else 4), 0
    network = ip_network(text, strict=False)
    return network.network_address.packed, network.prefixlen


def _packed(text: str | None) -> bytes | None:
    return ip_address(text).packed if text else None


def _protocol(text: str) -> int:
    return _IPPROTO[text] if text in _IPPROTO else int(text, 0)


def _mark(text: str | None) -> tuple[int, int] | None:
    if text is None:
        return None
    value, _slash, mask = text.partition("/")
    return int(value, 0), int(mask, 0) if mask else 0xFFFFFFFF


def _ports(text: str | None) -> tuple[int, int] | None:
    if text is None:
        return None
    first, _dash, last = text.partition("-")
    return int(first), int(last or first)
