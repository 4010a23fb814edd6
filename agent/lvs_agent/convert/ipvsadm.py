# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Converts the output of `ipvsadm -S`, or ipvsadm lines of a script, to virtual servers for the YAML. Pure."""

from __future__ import annotations

import re
import shlex
from socket import AF_INET6, IPPROTO_SCTP, IPPROTO_TCP, IPPROTO_UDP
from typing import TYPE_CHECKING

from ..ipvs.restore import SaveError
from ..ipvs.restore import read as read_table
from ..ipvs.save import TUNNEL_FLAGS, flag_names, netmask_text, service_name
from ..ipvs.table import F_ONEPACKET, Destination, Entry, Forward, Tunnel
from .source import LOST, OPEN, Source

if TYPE_CHECKING:
    from .names import Names
    from .yaml_types import Settings

PROTOCOLS = {IPPROTO_TCP: "TCP", IPPROTO_UDP: "UDP", IPPROTO_SCTP: "SCTP"}
METHODS = {Forward.MASQ: "NAT", Forward.LOCALNODE: "DR", Forward.BYPASS: "DR", Forward.DR: "DR", Forward.TUN: "TUN"}
_NUMERIC = re.compile(r"-[Aa] -[tu] [\d.]+:\d+ (?:-s \w+(?: -p \d+)?|-r [\d.]+:\d+ -[gim] -w \d+)")
"""A fast path for the form of most lines, for tables with tens of thousands of them."""


def convert_table(source: Source, names: Names) -> Settings:
    """Convert the services. Raises RefusedError at the first line that ipvsadm would refuse."""
    global_defs: Settings = {}
    lines, line_numbers = source.lines, list(range(1, len(source.lines) + 1))
    if not all(_NUMERIC.fullmatch(line) for line in lines if line):
        from .ipvsadm_commands import read_rules  # noqa: PLC0415 - a plain saved table does not need it

        script_rules, global_defs = read_rules(source, names)
        lines = [shlex.join(word for pair in rule.options.items() for word in pair if word) for rule in script_rules]
        line_numbers = [rule.line for rule in script_rules]
    try:
        table = read_table("\n".join(lines))
    except SaveError as error:
        raise source.refuse(
            line_numbers[error.line - 1], error.message, "save the table again: ipvsadm -S -n"
        ) from None
    if not any(entry.destinations for entry in table.values()):
        raise source.refuse(1, "no service has a real server, so there is nothing to convert", "add them", code=OPEN)
    if any(entry.destinations and _is_checked(entry) for entry in table.values()):
        saved = all(line.lstrip()[:1] in ("-", "#", "") for line in source.lines)
        source.warn(
            OPEN, 1, "a table of ipvsadm has no checks: TCP_CHECK is added where the service has a TCP port",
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
    services: Settings = {
        "virtual_servers": [_convert_service(entry) for entry in table.values() if entry.destinations]
    }
    return {"global_defs": global_defs, **services} if global_defs else services


def _is_checked(entry: Entry) -> bool:
    return entry.service.key.protocol == IPPROTO_TCP and bool(entry.service.key.port)


def _convert_service(entry: Entry) -> Settings:
    """One virtual_server."""
    service = entry.service
    key = service.key
    block: Settings = {"fwmark": key.fwmark} if key.fwmark else {"address": key.address, "port": key.port}
    if key.fwmark and key.family == AF_INET6:
        block["ip_family"] = "inet6"
    if not key.fwmark:
        block["protocol"] = PROTOCOLS.get(key.protocol, "TCP")
    block["lvs_sched"] = service.scheduler
    methods = [_method(destination) for destination in entry.destinations] or ["DR"]
    default_method = max(dict.fromkeys(methods), key=methods.count)
    block["lvs_method"] = default_method
    if service.timeout:
        block["persistence_timeout"] = service.timeout
        if service.netmask not in (32, 128) or (service.netmask == 32 and key.family == AF_INET6):
            block["persistence_granularity"] = netmask_text(service)
    if service.pe_name:
        block["persistence_engine"] = service.pe_name
    if service.flags & F_ONEPACKET:
        block["ops"] = True
    block.update({name.replace("-", "_"): True for name in flag_names(service).split(",") if name})
    has_check = _is_checked(entry)
    checks: list[Settings] = [{"TCP_CHECK": {}}]
    servers = []
    for destination, method in zip(entry.destinations, methods):
        server: Settings = {"address": destination.address, "weight": destination.weight}
        if destination.port:  # only NAT can change the port
            server["port"] = destination.port if method == "NAT" or not key.port else key.port
        if method != default_method:
            server["lvs_method"] = method
        if destination.upper:
            server["uthreshold"] = destination.upper
        if destination.lower and destination.upper:
            server["lthreshold"] = destination.lower
        if has_check:
            server["checks"] = checks
        servers.append(server)
    block["real_servers"] = servers
    return block


def _method(destination: Destination) -> str:
    """lvs_method with its tunnel."""
    method = METHODS[destination.forward]
    if method != "TUN" or destination.tunnel_type is Tunnel.IPIP:
        return method
    port = f" port {destination.tunnel_port}" if destination.tunnel_type is Tunnel.GUE else ""
    checksum = TUNNEL_FLAGS[destination.tunnel_flags][len("--tun-") :]
    return f"TUN type {destination.tunnel_type.name.lower()}{port}" + (f" {checksum}" if checksum != "nocsum" else "")
