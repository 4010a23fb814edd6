# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the files of other LVS tools on a host, and the scripts that add addresses at boot. It changes nothing."""

from __future__ import annotations

import os
import re
import socket
from collections.abc import Iterable, Sequence
from glob import glob
from typing import NamedTuple

from ..paths import CONFIG_FILE

FILES = (
    "/etc/ha.d/ldirectord.cf", "/etc/ha.d/conf/ldirectord.cf", "/etc/ldirectord.cf", "/etc/ha.d/ha.cf",
    "/etc/ha.d/haresources", "/etc/sysconfig/ha/lvs.cf", CONFIG_FILE,
)  # fmt: skip
DAEMONS = ("ldirectord", "heartbeat", "pulse", "keepalived", "lvs-agent")
BOOT = (
    "/etc/rc.local", "/etc/rc.d/rc.local", "/etc/init.d/*", "/etc/network/interfaces", "/etc/network/interfaces.d/*",
    "/etc/network/if-*.d/*", "/etc/sysconfig/network-scripts/*", "/etc/sysconfig/network/*", "/etc/netplan/*",
    "/etc/systemd/network/*", "/etc/systemd/system/*.service", "/etc/NetworkManager/dispatcher.d/*",
    "/etc/NetworkManager/system-connections/*", "/usr/local/bin/*", "/usr/local/sbin/*", "/etc/cron.d/*", "/root/*.sh",
)  # fmt: skip
"""The files that configure a host at boot, and the usual directories for scripts that they call."""
OWN_UNIT_PREFIX = "/etc/systemd/system/lvs-"
MAX_FILE_SIZE = 256 * 1024
"""The size in bytes up to which a file is read."""
SYSCTLS = ("arp_ignore", "arp_announce", "rp_filter")
_ADDRESS_LINE = re.compile(r"^\d+:\s+(\S+)\s+inet6?\s+([0-9a-fA-F.:]+)(?:/(\d+))?", re.MULTILINE)
_RESOURCE = re.compile(r"\bldirectord::([\w./-]+)")
_NAMED = re.compile(
    r"^\s*(?:virtual6?|real6?|fallback6?)\s*=\s*(\[[^\]]+\]|[^\s:]+)(?:->([^\s:]+))?(?::([\w-]+))?", re.MULTILINE
)


class LinkAddress(NamedTuple):
    """An address of a link, from `ip -o address`."""

    link: str
    address: str
    length: int


def text_of(path: str) -> str:
    """The text of a file. '' if it is not a regular file, is too long, or cannot be read."""
    try:
        if not os.path.isfile(path) or os.path.getsize(path) > MAX_FILE_SIZE:
            return ""
        with open(path, encoding="utf-8", errors="surrogateescape") as file:
            return file.read()
    except OSError:
        return ""


def files() -> dict[str, str]:
    """The texts of these tools' files on this host, by path. authkeys is not read."""
    texts = {path: text for path in FILES for text in [text_of(path)] if text}
    for name in _RESOURCE.findall(texts.get("/etc/ha.d/haresources", "")):
        for path in (f"/etc/ha.d/{name}", f"/etc/ha.d/conf/{name}", name):
            if path.startswith("/") and path not in texts and text_of(path):
                texts[path] = text_of(path)
    return texts


def running() -> list[str]:
    """The names of these tools' daemons that are running."""
    names = {name for directory in glob("/proc/[0-9]*") for name in _list_names(directory)}
    return [name for name in DAEMONS if name in names]


def _list_names(directory: str) -> set[str]:
    """The names under which a process runs. directory: its own in /proc."""
    words = text_of(f"{directory}/cmdline").replace("\0", " ").split()[:3]
    names = {text_of(f"{directory}/comm").strip(), *(os.path.basename(word) for word in words)}
    if "keepalived" not in names:
        return names
    try:
        program = os.path.basename(os.readlink(f"{directory}/exe"))
    except OSError:
        return names
    if not program.startswith(("python", "platform-python")):
        return names
    return {"lvs-agent"} if words and words[0] == "keepalived" else names - {"keepalived"}


def parse_addresses(text: str) -> list[LinkAddress]:
    """The addresses in what `ip -o address show` prints. A host that is adopted may be too old for `ip -json`."""
    return [
        LinkAddress(link, address, int(length or (128 if ":" in address else 32)))
        for link, address, length in _ADDRESS_LINE.findall(text)
    ]


def at_boot(addresses: Iterable[str], places: Sequence[str] = BOOT) -> list[dict[str, object]]:
    """The lines in these files that contain one of the addresses, each with its path, line number and address."""
    patterns = {address: re.compile(rf"(?<![\w.:]){re.escape(address)}(?![\w:]|\.\d)") for address in addresses}
    units: list[dict[str, object]] = []
    seen = set()
    for path in sorted({path for place in places for path in glob(place)}):
        real = os.path.realpath(path)
        if path.startswith(OWN_UNIT_PREFIX) or real in seen:
            continue
        seen.add(real)
        for number, line in enumerate(text_of(path).splitlines(), 1):
            if line.lstrip().startswith("#"):
                continue
            units += [
                {"path": path, "line": number, "address": address}
                for address, mark in patterns.items()
                if mark.search(line)
            ]
    return units


def sysctls(links: Iterable[str]) -> dict[str, str]:
    """The current values of the ARP sysctls, for `all` and for these links."""
    names = [f"net/ipv4/conf/{link}/{name}" for link in dict.fromkeys(("all", *links)) for name in SYSCTLS]
    return {
        name.replace("/", "."): value for name in names for value in [text_of(f"/proc/sys/{name}").strip()] if value
    }


def names(texts: Iterable[str]) -> dict[str, object]:
    """The host and port names in ldirectord's files, resolved on this host: {"hosts": {name: [addresses]}, "ports":
    {name: {protocol: number}}}."""
    hosts: dict[str, list[str]] = {}
    ports: dict[str, dict[str, int]] = {}
    for text in texts:
        for first, last, port in _NAMED.findall(text):
            for name in (first.strip("[]"), last):
                if name and re.search(r"[A-Za-z]", name) and ":" not in name:
                    hosts[name] = _addresses(name)
            if port and not port.isdigit():
                ports[port] = _ports(port)
    return {"hosts": hosts, "ports": ports}


def _addresses(name: str) -> list[str]:
    try:
        return list(dict.fromkeys(str(one[4][0]) for one in socket.getaddrinfo(name, None, 0, socket.SOCK_STREAM)))
    except (OSError, UnicodeError):
        return []


def _ports(name: str) -> dict[str, int]:
    ports = {}
    for protocol in ("tcp", "udp"):
        try:
            ports[protocol] = socket.getservbyname(name, protocol)
        except OSError:
            continue
    return ports
