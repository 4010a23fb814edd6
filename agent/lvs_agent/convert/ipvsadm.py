# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Converts the output of `ipvsadm -S`, or ipvsadm lines of a script, to virtual servers for the YAML. Pure."""

from __future__ import annotations

import re
import shlex
from socket import AF_INET6, IPPROTO_SCTP, IPPROTO_TCP, IPPROTO_UDP
from typing import TYPE_CHECKING, Any

from ..ipvs.restore import SaveError
from ..ipvs.restore import read as read_table
from ..ipvs.save import TUNNEL_FLAGS, flag_names, netmask_text, service_name
from ..ipvs.table import F_ONEPACKET, Destination, Entry, Forward, Tunnel
from .source import LOST, OPEN, Source

if TYPE_CHECKING:
    from .names import Names

PROTOCOLS = {IPPROTO_TCP: "TCP", IPPROTO_UDP: "UDP", IPPROTO_SCTP: "SCTP"}
METHODS = {Forward.MASQ: "NAT", Forward.LOCALNODE: "DR", Forward.BYPASS: "DR", Forward.DR: "DR", Forward.TUN: "TUN"}
_NUMERIC = re.compile(r"-[Aa] -[tu] [\d.]+:\d+ (?:-s \w+(?: -p \d+)?|-r [\d.]+:\d+ -[gim] -w \d+)")
"""A fast path for the form of most lines, for tables with tens of thousands of them."""


def description(source: Source, names: Names) -> dict[str, Any]:
    """Convert the services. Raises RefusedError at the first line that ipvsadm would refuse."""
    global_defs: dict[str, Any] = {}
    lines, places = source.lines, list(range(1, len(source.lines) + 1))
    if not all(_NUMERIC.fullmatch(line) for line in lines if line):
        from .ipvsadm_commands import rules  # noqa: PLC0415 - a plain saved table does not need it

        found, global_defs = rules(source, names)
        lines = [shlex.join(word for pair in rule.options.items() for word in pair if word) for rule in found]
        places = [rule.line for rule in found]
    try:
        table = read_table("\n".join(lines))
    except SaveError as error:
        raise source.refuse(places[error.line - 1], error.message, "save the table anew: ipvsadm -S -n") from None
    if not any(entry.destinations for entry in table.values()):
        raise source.refuse(1, "no service has a real server, so there is nothing to convert", "add them", code=OPEN)
    if any(entry.destinations and _is_checked(entry) for entry in table.values()):
        saved = all(line.lstrip()[:1] in ("-", "#", "") for line in source.lines)
        source.warn(
            OPEN, 1, "a table of ipvsadm has no checks: TCP_CHECK is added where a connection can be taken",
            "servers that were out when it was saved are missing, and so are thresholds and timeouts" if saved
            else "use a stricter check if the service has one",
        )  # fmt: skip
    for key in (key for key, entry in table.items() if entry.destinations and not _is_checked(entry)):
        message = f"{service_name(key)} gets no check, as it has no TCP port: its servers always count as up"
        source.warn(OPEN, 1, message, "add a check to its servers")
    for key in (key for key, entry in table.items() if not entry.destinations):
        message = (
            f"{service_name(key)} has no servers: nothing serves it, and neither keepalived nor the agent enters it"
        )
        source.warn(LOST, 1, message, "add its servers")
    services = {"virtual_servers": [_service(entry) for entry in table.values() if entry.destinations]}
    return {"global_defs": global_defs, **services} if global_defs else services


def _is_checked(entry: Entry) -> bool:
    return entry.service.key.protocol == IPPROTO_TCP and bool(entry.service.key.port)


def _service(entry: Entry) -> dict[str, Any]:
    """One virtual_server."""
    service = entry.service
    key = service.key
    found: dict[str, Any] = {"fwmark": key.fwmark} if key.fwmark else {"address": key.address, "port": key.port}
    if key.fwmark and key.family == AF_INET6:
        found["ip_family"] = "inet6"
    if not key.fwmark:
        found["protocol"] = PROTOCOLS.get(key.protocol, "TCP")
    found["lvs_sched"] = service.scheduler
    ways = [_method(destination) for destination in entry.destinations] or ["DR"]
    usual = max(dict.fromkeys(ways), key=ways.count)
    found["lvs_method"] = usual
    if service.timeout:
        found["persistence_timeout"] = service.timeout
        if service.netmask not in (32, 128) or (service.netmask == 32 and key.family == AF_INET6):
            found["persistence_granularity"] = netmask_text(service)
    if service.pe_name:
        found["persistence_engine"] = service.pe_name
    if service.flags & F_ONEPACKET:
        found["ops"] = True
    found.update({name.replace("-", "_"): True for name in flag_names(service).split(",") if name})
    checked = _is_checked(entry)
    checks: list[dict[str, Any]] = [{"TCP_CHECK": {}}]
    servers = []
    for destination, way in zip(entry.destinations, ways):
        server: dict[str, Any] = {"address": destination.address, "weight": destination.weight}
        if destination.port:  # only NAT can change the port
            server["port"] = destination.port if way == "NAT" or not key.port else key.port
        if way != usual:
            server["lvs_method"] = way
        if destination.upper:
            server["uthreshold"] = destination.upper
        if destination.lower and destination.upper:
            server["lthreshold"] = destination.lower
        if checked:
            server["checks"] = checks
        servers.append(server)
    found["real_servers"] = servers
    return found


def _method(destination: Destination) -> str:
    """lvs_method with its tunnel."""
    way = METHODS[destination.forward]
    if way != "TUN" or destination.tunnel_type is Tunnel.IPIP:
        return way
    port = f" port {destination.tunnel_port}" if destination.tunnel_type is Tunnel.GUE else ""
    checksum = TUNNEL_FLAGS[destination.tunnel_flags][len("--tun-") :]
    return f"TUN type {destination.tunnel_type.name.lower()}{port}" + (f" {checksum}" if checksum != "nocsum" else "")
