# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares the table of docs/footprint.md with what a play has added to a whole host, and with what that host sends."""

from __future__ import annotations

import fnmatch
import json
import re
import shlex

import pages

LISTS = {
    "package": "dpkg-query -W -f '${Package}\\n'",
    "user": "cut -d: -f1 /etc/passwd /etc/group",
    "unit": "systemctl list-unit-files --no-legend | awk '/^(lvs|keepalived)/ {print $1, $2}'",
    "file": "find /etc /usr/local /opt /var/lib /run -type d \\( -name systemd ! -path '/etc/*' ! -path '/usr/*'"
    " -o -name dpkg -o -name apt -o -name '*.wants' -o -name log -o -name sudo \\) -prune -o ! -type d -print"
    " | grep -vx -e /etc/nftables.conf -e /run/xtables.lock",
    "module": "cut -d' ' -f1 /proc/modules",
    # A new namespace has the defaults of IPVS, but for the load factors of its hash tables.
    "sysctl": "{ unshare -n sysctl -a -r '^net.ipv4.vs'; sysctl -a -r '^net.ipv4.vs'; } | sort | uniq -u"
    " | grep -v _lfactor; sysctl -a -r '^net.(ipv4|ipv6|core)' | grep -v -e '^net.ipv4.vs' -e _key",
    "table": "nft list tables | cut -d' ' -f3",
    "interface": "ls /sys/class/net",
    "neighbour": "ip neighbour show nud permanent | cut -d' ' -f1",
    "route, rule": "ip rule; ip route show table all | grep -v 'table local'",
    # A UDP socket on a port of the kernel's choice only sends.
    "socket": """ss -Hln -A tcp,udp,raw | awk '{sub(/.*:/, "", $5); if ($5 + 0 < 32768) print $1, $5}' """,
}
COUNT_PACKETS = """
import collections, json, socket, struct, sys, time
tap, counts, end = socket.socket(17, socket.SOCK_DGRAM, socket.htons(3)), collections.Counter(), time.time() + 20
tap.settimeout(5)
while time.time() < end:
    data, (_interface, protocol, direction, *_) = tap.recvfrom(100)
    if direction == socket.PACKET_OUTGOING and protocol == 0x806:
        counts["arp"] += 1
    elif direction == socket.PACKET_OUTGOING and protocol == 0x800:
        ports, target = struct.unpack_from("!HH", data, data[0] % 16 * 4), socket.inet_ntoa(data[16:20])
        if data[9] == 112:
            counts["vrrp"] += 1
        elif 9651 in ports or 8848 in ports:
            counts["peer link" if 9651 in ports else "sync"] += 1
        elif ports[1] == 80:
            counts["probe" if target == sys.argv[1] else "checks"] += 1
        elif ports[0] not in (22, 80) and data[9] != socket.IPPROTO_IGMP:
            counts[f"protocol {data[9]} to {target} port {ports[1]}"] += 1
print(json.dumps({kind: count / 20 for kind, count in counts.items()}))
"""
MEMORY = """cd /proc; for pid in $(pgrep '^lvs-'); do cat $pid/smaps_rollup; done | awk '/^Rss:/ {rss = $2} /^Pss_Anon:/ {own += $2}
    /^Anonymous:/ {if (rss - $2 > files) files = rss - $2} END {print own + files}'"""
"""The anonymous memory of all processes, and the mapped files once."""
TOLERANCE = 1.3


def read_rows() -> list[list[str]]:
    """Return the kind, the names, the purpose and the hosts of each row."""
    lines = [line for line in pages.read("footprint").splitlines() if line.startswith("| ")]
    return [[cell.strip() for cell in line.split("|")[1:-1]] for line in lines[1:]]


def list_patterns(kind: str, hosts: tuple[str, ...] | None = None) -> list[str]:
    """hosts: only of the rows whose last column is one of these."""
    cells = (row[1] for row in read_rows() if row[0] == kind and (hosts is None or row[3] in hosts))
    return [re.sub("NAME|(?<=/)$", "*", name) for cell in cells for name in re.findall("`(.+?)`", cell)]


def take_inventory(cluster, host: str) -> dict[str, set[str]]:
    script = "; echo @; ".join(f"{{ {command}; }} 2>/dev/null" for command in LISTS.values())
    parts = cluster.ssh(host, f"{script}; :").stdout.split("@\n")
    return {kind: set(part.splitlines()) for kind, part in zip(LISTS, parts, strict=True)}


def list_differences(before: dict, after: dict, hosts: tuple[str, ...]) -> list[str]:
    """Name what the play has added and the table lacks, and what the host lacks of the rows for `hosts`."""
    differences = []
    for kind, lines in after.items():
        added = {line.split()[0] if kind in ("unit", "sysctl") else line for line in lines - before[kind]}
        known = list_patterns(kind)
        unlisted = (name for name in added if not any(fnmatch.fnmatch(name, pattern) for pattern in known))
        differences += [f"the table lacks the {kind} {name}" for name in sorted(unlisted)]
        absent = (one for one in list_patterns(kind, hosts) if not fnmatch.filter(added | lines, one))
        differences += [f"the host lacks the {kind} {name}" for name in absent]
    return differences


def list_excess(cluster, host: str, vip: str) -> list[str]:
    """Name the rates and the memory of an idle director that exceed the highest figure of their row."""
    measured = json.loads(cluster.ssh(host, f"python3 -c {shlex.quote(COUNT_PACKETS)} {vip}").stdout)
    measured["agent"] = round(int(cluster.ssh(host, MEMORY).stdout) * 1024 / 1e6)
    print(f"{host}: {measured}")
    cells = (re.fullmatch("`(.+)`: (.*)", row[1]) for row in read_rows() if row[0] in ("packets", "memory"))
    stated = {cell[1]: max(map(float, re.findall(r"\d+(?:\.\d+)?", cell[2]))) for cell in cells}
    return [
        f"{kind}: {value}"
        for kind, value in measured.items()
        if value > TOLERANCE * stated.get(kind, 0) + 0.5 * (kind in stated)
    ]
