# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the interfaces, routes, sockets, kernel modules and firewall of this host. It changes nothing."""

from __future__ import annotations

import ipaddress
import json
import os
import shutil
import struct
from typing import TYPE_CHECKING, Any

from ..interfaces import InterfaceError, read_interfaces
from ..optional_io import read_text
from ..programs_io import run_program
from . import ruleset_iptables, ruleset_nft

if TYPE_CHECKING:
    from .records import Link
    from .ruleset import Table

COMMAND_TIMEOUT = 30
_SEARCH_PATH = "/usr/local/sbin:/usr/sbin:/sbin:/usr/local/bin:/usr/bin:/bin"
_TCP_ESTABLISHED, _TCP_LISTEN, _UDP_UNCONNECTED = "01", "0A", "07"


class ProbeError(Exception):
    """The host cannot be examined. The message has the cause and the remedy."""


def find_program(program: str) -> str | None:
    """The path of a program, or None if it is not installed."""
    return shutil.which(program, path=_SEARCH_PATH) or shutil.which(program)


def run(program: str, *arguments: str) -> str | None:
    """The output of a program. None if it is missing, fails or does not end."""
    path = find_program(program)
    if path is None:
        return None
    result = run_program([path, *arguments], timeout=COMMAND_TIMEOUT)
    return None if result.status else result.stdout


def read_sysctl(name: str) -> str:
    """The value of a sysctl whose name has slashes, or '' if the kernel does not have it."""
    return read_text(f"/proc/sys/{name}")


def run_ip(*arguments: str) -> list[dict[str, Any]]:
    """The rows of `ip -json`. Empty if the command fails."""
    try:
        return [row for row in json.loads(run("ip", "-json", *arguments) or "[]") if row]
    except ValueError:
        return []


def read_links() -> dict[str, Link]:
    """All interfaces by name, and by their alternative names. Raises ProbeError."""
    try:
        interfaces = read_interfaces(lambda words: run_program(words, timeout=COMMAND_TIMEOUT))
    except InterfaceError as error:
        raise ProbeError(f"{error}; install iproute2 4.17 or newer") from error
    links: dict[str, Link] = {}
    for interface in interfaces:
        links[interface.name] = {
            "mac": interface.mac,
            "kind": interface.link_type,
            "up": "UP" in interface.flags and "NO-CARRIER" not in interface.flags,
            "addresses": [f"{address}/{length}" for address, length in interface.addresses],
        }
        for name in interface.altnames:
            links[name] = {**links[interface.name], "addresses": []}
    return links


def read_routes(*selector: str) -> list[dict[str, Any]]:
    """The routes of both families that `ip route show` selects."""
    return [row for family in ("-4", "-6") for row in run_ip(family, "route", "show", *selector)]


def read_local_networks() -> list[str]:
    """The addresses and networks that the host accepts because of a route, beside those of its interfaces."""
    rows = read_routes("table", "all", "type", "local")
    return [row["dst"] for row in rows if row.get("protocol") != "kernel" and row["dst"] != "default"]


def read_listeners(protocol: str) -> list[tuple[str, int]]:
    """(address, port) of the sockets that wait for clients. protocol: tcp or udp."""
    return _read_sockets(protocol, _TCP_LISTEN if protocol == "tcp" else _UDP_UNCONNECTED)


def read_established() -> list[tuple[str, int]]:
    """The local address and port of each established TCP connection."""
    return _read_sockets("tcp", _TCP_ESTABLISHED)


def _read_sockets(protocol: str, wanted_state: str) -> list[tuple[str, int]]:
    """Return the local address and port of each socket in this state. /proc has addresses as words in host order."""
    sockets = []
    for name in (protocol, f"{protocol}6"):
        for line in read_text(f"/proc/net/{name}").splitlines()[1:]:
            _slot, local, _remote, state, _rest = line.split(None, 4)
            if state == wanted_state:
                digits, port = local.split(":")
                words = [int(digits[at : at + 8], 16) for at in range(0, len(digits), 8)]
                address = ipaddress.ip_address(struct.pack(f"={len(words)}I", *words))
                sockets.append((str(getattr(address, "ipv4_mapped", None) or address), int(port, 16)))
    return sockets


def is_module_available(name: str) -> bool:
    """Whether a kernel module is loaded, built in, or can be loaded."""
    if os.path.isdir(f"/sys/module/{name}") or (name == "ip_vs" and os.path.exists("/proc/net/ip_vs")):
        return True
    steps = run("modprobe", "--dry-run", "--verbose", name)
    if steps is None:
        # A container sees neither the files of modules nor those that are built in. Its host loads a scheduler.
        return os.path.exists("/proc/net/ip_vs") and not os.path.isdir(f"/lib/modules/{os.uname().release}")
    last = (steps.strip().splitlines() or ["builtin"])[-1].split()
    if last[0] == "install":  # hardening guides disable a module with `install NAME /bin/false`
        return os.path.basename(last[-1]) not in ("false", "true")
    return last[0] == "builtin" or read_sysctl("kernel/modules_disabled") != "1"


def is_unit_missing(name: str) -> bool:
    """Whether systemd has no such unit. False if it does not answer."""
    lines = (run("systemctl", "show", "--property=LoadState,ActiveState", "--", name) or "").split()
    return sorted(lines) == ["ActiveState=inactive", "LoadState=not-found"]  # a unit can run on without its file


def read_firewall() -> list[Table] | None:
    """The tables of nftables and iptables. None if there may be rules that cannot be read."""
    tables: list[Table] = []
    try:
        text = ""
        if _may_have_nftables():
            listing = run("nft", "--terse", "--json", "list", "ruleset") or run("nft", "--json", "list", "ruleset")
            text = listing or ""
            tables += ruleset_nft.parse(text)
            if listing is None or '"xt"' in text:
                compatible = _read_iptables("nft", (4, 6))
                if compatible is None and (listing is not None or read_text("/sys/module/nf_tables/refcnt") > "0"):
                    return None
                tables = [one for one in tables if not _is_iptables(one)] + (compatible or [])
        used = tuple(family for family, name in ((4, "ip"), (6, "ip6")) if read_text(f"/proc/net/{name}_tables_names"))
        legacy = _read_iptables("legacy", used)
    except (ValueError, LookupError, TypeError, AttributeError):  # a format of a later version
        return None
    return None if legacy is None else tables + legacy


def _may_have_nftables() -> bool:
    """False if nf_tables is a module that is not loaded: it has no rules then, and a listing would load it."""
    modules = f"/lib/modules/{os.uname().release}/modules.dep"
    return os.path.isdir("/sys/module/nf_tables") or "/nf_tables.ko" not in read_text(modules)


def _is_iptables(table: Table) -> bool:
    return len(table.families) == 1 and any(chain.isupper() for _hook, chain, _policy in table.hooks)


def _read_iptables(variant: str, families: tuple[int, ...]) -> list[Table] | None:
    tables = []
    for family in families:
        program = "ip6tables" if family == 6 else "iptables"
        suffix = f"-{variant}"
        text = run(f"{program}{suffix}-save")
        if text is None:
            suffix = ""
            text = run(f"{program}-save")
        if text is None:
            return None
        tables += ruleset_iptables.parse(text, family, suffix)
    return tables
