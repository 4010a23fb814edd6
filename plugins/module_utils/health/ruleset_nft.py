# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the output of `nft -j list ruleset` (libnftables-json(5)); pure. What it does not know matches possibly."""

from __future__ import annotations

import json
from collections.abc import Iterator
from typing import Any

from .ruleset import (
    ACCEPT,
    DNAT,
    DROP,
    GOTO,
    JUMP,
    MARK,
    MARK_BITS,
    MISSING,
    NOTRACK,
    RETURN,
    SNAT,
    UNKNOWN,
    Match,
    Rule,
    Table,
)

_FAMILIES = {"ip": (4,), "ip6": (6,), "inet": (4, 6), "netdev": (4, 6), "bridge": (4, 6)}
_ACTIONS = {
    "accept": ACCEPT,
    "queue": ACCEPT,
    "synproxy": ACCEPT,
    "drop": DROP,
    "reject": DROP,
    "return": RETURN,
    "notrack": NOTRACK,
    "dnat": DNAT,
    "redirect": DNAT,
    "tproxy": DNAT,
    "snat": SNAT,
    "masquerade": SNAT,
}
_FIELDS = {
    "l4proto": "protocol",
    "protocol": "protocol",
    "nexthdr": "protocol",
    "nfproto": "family",
    "iif": "iif",
    "iifname": "iif",
    "oif": "oif",
    "oifname": "oif",
    "saddr": "saddr",
    "state": "states",
    "daddr": "daddr",
    "dport": "dport",
    "sport": "sport",
}
_NAT_FIELDS: dict[tuple[object, ...], str] = {
    **{("ct", "original", key): "vaddr" for key in ("daddr", "ip daddr", "ip6 daddr")},
    ("ct", "original", "proto-dst"): "vport",
    ("meta", None, "mark"): "mark",
}
_HEADERS = {
    "ip": Match("family", ("4",)),
    "ip6": Match("family", ("6",)),
    **{name: Match("protocol", (name,)) for name in ("tcp", "udp", "sctp", "icmp", "icmpv6", "igmp", "ah", "esp")},
}
_PACKET_MARK = {"meta": {"key": "mark"}}
_NOT_KNOWN = Match(UNKNOWN)
_NEVER = Match("states", ())


def parse(text: str) -> list[Table]:
    """The tables of a ruleset. Raises ValueError if the text is not JSON."""
    tables: dict[tuple[str, str], Table] = {}
    for entry in json.loads(text or "{}").get("nftables", ()):
        ((kind, item),) = entry.items()
        if item.get("family") not in _FAMILIES:
            continue
        if kind == "table" and "dormant" not in item.get("flags", ()):
            name = f"nftables table {item['family']} {item['name']}"
            tables[item["family"], item["name"]] = Table(name, _FAMILIES[item["family"]], [], {})
        table = tables.get((item["family"], item.get("table")))
        if table is not None and kind == "chain":
            table.chains[item["name"]] = []
            if "hook" in item and item["family"] in ("ip", "ip6", "inet"):
                table.hooks.append((item["hook"], item["name"], item.get("policy", ACCEPT)))
        elif table is not None and kind == "rule":
            table.chains.setdefault(item["chain"], []).extend(_parse_rule(item["expr"]))
    return list(tables.values())


def _parse_rule(statements: list[dict[str, Any]]) -> Iterator[Rule]:
    matches: tuple[Match, ...] = ()
    for statement in statements:
        ((kind, body),) = statement.items() if isinstance(statement, dict) else (("xt", None),)
        if kind == "match":
            matches += _parse_match(body["left"], body["right"], body["op"])
        elif kind == "vmap":
            entries = body["data"].get("set") if isinstance(body["data"], dict) else None
            if entries is None:
                yield Rule((*matches, _NOT_KNOWN), ACCEPT)
            for key, verdict in entries or ():
                for rule in _parse_rule([verdict]):
                    yield rule._replace(matches=matches + _parse_match(body["key"], key, "=="))
        elif kind in (JUMP, GOTO):
            yield Rule(matches, kind, body["target"])
        elif kind in _ACTIONS:
            yield Rule(matches, _ACTIONS[kind])
        elif kind == "mangle":
            if body["key"] == _PACKET_MARK:
                yield Rule(matches, MARK, str(body["value"]) if isinstance(body["value"], int) else "")
        elif kind not in ("counter", "log"):  # a limit, a quota, an extension of iptables
            matches += (_NOT_KNOWN,)


def _parse_match(left: object, right: object, operator: str) -> tuple[Match, ...]:
    """The conditions of one comparison. A field of a header implies that the packet has that header."""
    kind, body = next(iter(left.items())) if isinstance(left, dict) else ("", {})
    if kind == "fib" and {"saddr", "iif"} <= set(body["flags"]) and body["result"] != "type" and right in (False, "0"):
        return (Match("way_back", (MISSING,), operator == "!="),)
    is_masked_mark = kind == "&" and body[0] == _PACKET_MARK and isinstance(body[1], int)
    if is_masked_mark and isinstance(right, int) and operator in ("==", "!="):
        return (Match(MARK_BITS, (str(right), str(body[1])), operator == "!="),)
    if kind not in ("payload", "meta", "ct"):
        return (_NOT_KNOWN,)
    header, key = body.get("protocol"), body.get("field") or body.get("key")
    implied = (_HEADERS[header],) if header in _HEADERS else ()
    if (kind, key, right) == ("ct", "status", "dnat") and operator != "!=":
        return (_NEVER,)  # packets that a rule can translate are not examined
    values = _parse_values(right)
    if values is None and key == "saddr":
        values = (str(right),)  # a named set
    field = _NAT_FIELDS.get((kind, body.get("dir"), key))
    if field and values is not None and operator in ("==", "!="):
        return (Match(field, values, operator == "!="),)
    is_supported = (kind == "ct") == (key == "state") and header != "ether" and (kind, key) != ("meta", "protocol")
    if not is_supported or key not in _FIELDS or values is None or operator not in ("==", "!=", "in"):
        return (*implied, _NOT_KNOWN)
    if key == "nfproto":
        values = tuple(value[-1] for value in values)
    return (*implied, Match(_FIELDS[key], values, operator == "!="))


def _parse_values(value: Any) -> tuple[str, ...] | None:
    """The alternatives of a value. None for a named set and for other expressions."""
    if isinstance(value, (str, int)):
        return None if str(value).startswith("@") else (str(value),)
    if isinstance(value, list):
        parts = [_parse_values(one) for one in value]
        return None if None in parts else tuple(one for part in parts for one in part or ())
    if "prefix" in value:
        return (f"{value['prefix']['addr']}/{value['prefix']['len']}",)
    if "range" in value:
        return ("-".join(str(end) for end in value["range"]),)
    return _parse_values(value["set"]) if "set" in value else None
