# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Converts the output of `ipvsadm -S`, or ipvsadm lines of a script, to virtual servers for the YAML. Pure."""

from __future__ import annotations

import re
import shlex
from socket import AF_INET6, IPPROTO_SCTP, IPPROTO_TCP, IPPROTO_UDP
from typing import Any, Dict, List

from ..ipvs.restore import SaveError
from ..ipvs.restore import read as read_table
from ..ipvs.save import TUNNEL_FLAGS, flag_names, netmask_text, service_name
from ..ipvs.table import F_ONEPACKET, Destination, Entry, Forward, Tunnel
from .names import Names, is_address, number
from .source import LOST, MEANING, OPEN, Source

PROTOCOLS = {IPPROTO_TCP: "TCP", IPPROTO_UDP: "UDP", IPPROTO_SCTP: "SCTP"}
METHODS = {Forward.MASQ: "NAT", Forward.LOCALNODE: "DR", Forward.BYPASS: "DR", Forward.DR: "DR", Forward.TUN: "TUN"}
WITH_HOSTS = {"-t", "-u", "-r", "--tcp-service", "--udp-service", "--sctp-service", "--real-server"}
_NUMERIC = re.compile(r"-[Aa] -[tu] [\d.]+:\d+ (?:-s \w+(?: -p \d+)?|-r [\d.]+:\d+ -[gim] -w \d+)")
"""A fast path for the form of most lines, for tables with tens of thousands of them."""


def description(source: Source, names: Names) -> Dict[str, Any]:
    """Convert the services. Raises RefusedError at the first line that ipvsadm would refuse."""
    lines = [_numeric(source, at, line, names) for at, line in enumerate(source.lines, 1)]
    try:
        table = read_table("\n".join(lines))
    except SaveError as error:
        raise source.refuse(error.line, error.message, "save the table anew: ipvsadm -S -n") from None
    if any(entry.destinations for entry in table.values()):
        source.warn(
            OPEN, 1, "a saved table has no checks: TCP_CHECK is added where a connection can be taken",
            "servers that were out when it was saved are missing, and so are thresholds and timeouts",
        )  # fmt: skip
    for key in (key for key, entry in table.items() if not entry.destinations):
        message = (
            f"{service_name(key)} has no servers: nothing serves it, and neither keepalived nor the agent enters it"
        )
        source.warn(LOST, 1, message, "add its servers")
    return {"virtual_servers": [_service(entry) for entry in table.values()]}


def _numeric(source: Source, at: int, line: str, names: Names) -> str:
    """The line with names replaced by numbers, in the form that all versions of ipvsadm accept."""
    if _NUMERIC.fullmatch(line):
        return line
    try:
        words = shlex.split(line, comments=True)
    except ValueError:
        raise source.refuse(at, "a quote is not closed") from None
    if words and words[0].rsplit("/", 1)[-1] == "ipvsadm":
        words = words[1:]
    if not words or words[0] in ("-C", "--clear"):
        return ""
    found: List[str] = []
    for word in words:
        before = found[-1] if found else ""
        if before in WITH_HOSTS:
            found.append(_endpoint(source, at, word, names, "udp" if before in ("-u", "--udp-service") else "tcp"))
        elif word in ("pe", "ops") and before not in ("-s", "--scheduler", "--pe"):  # as 1.26 and 1.27 wrote them
            found.append({"pe": "--pe", "ops": "-o"}[word])
        else:
            found.append(word)
    return shlex.join(found)


def _endpoint(source: Source, at: int, word: str, names: Names, protocol: str) -> str:
    found = re.fullmatch(r"\[?([^\]]*?)\]?(?::([^:\]]+))?", word) if not is_address(word) else None
    if found is None:
        return word
    host, port = found[1], found[2]
    if not is_address(host):
        address = names.host(host, 4) or names.host(host, 6)
        if address is None:
            raise source.refuse(
                at, f"the name '{host}' has no address here", "save the table with numbers: ipvsadm -S -n"
            )
        source.warn(MEANING, at, f"'{host}' is {address} here and now", "save the table with numbers: ipvsadm -S -n")
        host = address
    if port is not None and number(port) is None:
        known = names.port(port, protocol)
        if known is None:
            raise source.refuse(at, f"'{port}' is no port")
        port = str(known)
    shown = f"[{host}]" if ":" in host else host
    return f"{shown}:{port}" if port is not None else shown


def _service(entry: Entry) -> Dict[str, Any]:
    """One virtual_server."""
    service = entry.service
    key = service.key
    found: Dict[str, Any] = {"fwmark": key.fwmark} if key.fwmark else {"address": key.address, "port": key.port}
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
    checked = key.protocol == IPPROTO_TCP and bool(key.port)
    checks: List[Dict[str, Any]] = [{"TCP_CHECK": {}}]
    servers = []
    for destination, way in zip(entry.destinations, ways):
        server: Dict[str, Any] = {"address": destination.address, "weight": destination.weight}
        if destination.port:
            server["port"] = destination.port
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
