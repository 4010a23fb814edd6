# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Collects the facts that the checks of a director need. It changes nothing."""

from __future__ import annotations

import contextlib
import ctypes
import ipaddress
import os
import re
from typing import TYPE_CHECKING

from ..engine.daemons import is_unwatchable
from ..engine.daemons_io import ask_systemctl
from ..host import connection_table_io, ipvs_table
from ..host.ipvs_table_io import read_table_text
from ..optional_io import read_text
from . import director_checks as checks
from . import forwarding_io, host_io, server_checks
from .records import RP_FILTER, identify_service, list_addresses, name_service

if TYPE_CHECKING:
    from .records import Link, Requirements, RunningService

_AGENT_NAMES = ("lvs-vrrp", "lvs-checker", "keepalived", "keepalived_vrrp", "keepalived_lvs")
"""The names of Python processes that are the agent's. The real keepalived is no Python program."""
ENGINES = ("lvs-agent", "keepalived", "ldirectord", "heartbeat", "pulse", "ucarp")
"""Programs that manage virtual addresses or the IPVS table."""
_TIME_ERROR = 5  # adjtimex(2): the clock is not synchronised
_TIMEX_SIZE = 512  # more than struct timex has; all zeros ask without setting anything


def collect_facts(expected: Requirements, links: dict[str, Link]) -> checks.Facts:
    """The facts of this host. Only root can read its firewall."""
    names = [*checks.FORWARDING.values(), checks.CONNTRACK, checks.CONNTRACK_COUNT, checks.CONNTRACK_MAX]
    names += [checks.EXPIRE_QUIESCENT, checks.CONNTRACK_EVENTS]
    for pattern in (RP_FILTER, checks.ACCEPT_LOCAL, checks.LINK_FORWARDING):
        names += [pattern.format(link) for link in ("all", *links)]
    firewall = host_io.read_firewall()
    size = re.search(r"size=(\d+)", read_text("/proc/net/ip_vs"))
    configured = (server for service in expected["services"] for server in service["servers"])
    nat_servers = [server["address"] for server in configured if server["method"] == "NAT"]
    return checks.Facts(
        links=links,
        missing_modules=[name for name in expected["modules"] if not host_io.is_module_available(name)],
        sysctls={name: host_io.read_sysctl(name) for name in names},
        firewall=firewall,
        connections={
            name: sum(one["active_connections"] + one["inactive_connections"] for one in servers)
            for name, servers in read_table(expected).items()
        },
        buckets=int(size.group(1)) if size else 0,
        engines=list_engines(),
        is_clock_synchronised=not expected["needs_clock"] or _is_clock_synchronised(),
        missing_units=tuple(name for name in expected["units"] if host_io.is_unit_missing(name)),
        unwatched_units=tuple(name for name in expected["lone_units"] if ask_systemctl(is_unwatchable(name))),
        table_size=connection_table_io.read_facts(),
        has_nft=host_io.find_program("nft") is not None,
        has_conntrackd=not expected["conntrack_sync"] or host_io.find_program("conntrackd") is not None,
        uplinks=_list_uplinks() if firewall and nat_servers else (),
        not_forwarded=dict(forwarding_io.list_blocked(nat_servers)),
    )


def _list_uplinks() -> tuple[str, ...]:
    """List the interfaces that have other routes than those which the kernel adds for their addresses."""
    routes = [route for route in host_io.read_routes("table", "all") if route.get("protocol") != "kernel"]
    hops = [hop for route in routes if "type" not in route for hop in route.get("nexthops", [route])]
    return tuple(sorted({hop["dev"] for hop in hops if "dev" in hop}))


def read_table(expected: Requirements) -> dict[str, list[ipvs_table.RealServer]]:
    """The real servers in the kernel's table, by service. A firewall mark without servers is left out."""
    configured = {identify_service(service) for service in expected["services"]}
    table = ipvs_table.servers_by_service(read_table_text(), configured)
    return {name_service(key): servers for key, servers in table.items() if servers or not key.fwmark}


def read_running(expected: Requirements, path: str, links: dict[str, Link]) -> dict[str, RunningService]:
    """Return the services in the kernel's table that are expected, or whose VIP or mark is in the file at `path`."""
    configured = {identify_service(service) for service in expected["services"]}
    table = ipvs_table.servers_by_service(read_table_text(), configured)
    named = set() if configured.issuperset(table) else _list_service_words(read_text(path))
    own = {address for address, name in list_addresses(links).items() if not server_checks.is_hidden(links[name])}
    vips = {item["address"] for router in expected["routers"] for item in router["addresses"]}
    running: dict[str, RunningService] = {}
    for key, servers in table.items():
        if key in configured or (key.address or str(key.fwmark)) in named:
            running[name_service(key)] = {
                "protocol": key.kind,
                "address": key.address,
                "port": key.port,
                "methods": {server["address"]: server["lvs_method"] for server in servers},
                "active": [server["address"] for server in servers if server["weight"]],
                "is_local": not vips or key.address in own or bool(key.fwmark and vips & own),
                "is_removed": key not in configured,
            }
    return running


def _list_service_words(text: str) -> set[str]:
    """Return the marks and the canonical addresses with which lines of services and of their groups begin."""
    words = set(re.findall(r"^\s*(?:virtual_server\s+)?(?:fwmark\s+)?([0-9a-fA-F.:]+)\s", text, re.MULTILINE))
    for word in list(words):
        with contextlib.suppress(ValueError):
            words.add(str(ipaddress.ip_address(word)))
    return words


def parse_vrids(text: str) -> dict[str, int]:
    """Return the VRID of each VIP that stands plainly in a file. The whole reader would slow every play down."""
    vrids = {}
    for instance in re.split(r"\bvrrp_instance\s", re.sub(r"[#!].*", "", text))[1:]:
        number = re.search(r"\bvirtual_router_id\s+([0-9]+)", instance)
        if number is None:
            continue
        for lines in re.findall(r"\bvirtual_ipaddress\w*\s*\{([^}]*)", instance):
            for word in re.findall(r"^\s*([0-9a-fA-F.:]+)", lines, re.MULTILINE):
                with contextlib.suppress(ValueError):
                    vrids[str(ipaddress.ip_address(word))] = int(number[1])
    return vrids


def list_engines() -> list[str]:
    """The ENGINES that run in this network namespace."""
    running = {_identify_process(f"/proc/{pid}") for pid in os.listdir("/proc") if pid.isdigit()}
    return [name for name in ENGINES if name in running]


def _identify_process(folder: str) -> str:
    """The name of a process's program. Both engines let the file rename their processes."""
    try:
        program = os.path.basename(os.readlink(f"{folder}/exe")).partition(" ")[0]
        if os.readlink(f"{folder}/ns/net") != os.readlink("/proc/self/ns/net"):
            return ""
    except OSError:
        return ""
    name = read_text(f"{folder}/comm")
    if not program.startswith(("python", "platform-python")):
        return program if program in ENGINES else name if name != "lvs-agent" else ""
    is_agent = name in _AGENT_NAMES or "/lvs-agent.service" in read_text(f"{folder}/cgroup")
    return "lvs-agent" if is_agent else ""


def _is_clock_synchronised() -> bool:
    return bool(ctypes.CDLL(None).adjtimex(ctypes.create_string_buffer(_TIMEX_SIZE)) != _TIME_ERROR)
