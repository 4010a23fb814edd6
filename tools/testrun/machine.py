# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads what tests must leave as they found it. Each fact is a line of text, so two readings compare as sets."""

from __future__ import annotations

import contextlib
import os
import re
import socket
import stat
from collections.abc import Iterable
from pathlib import Path

SYSTEM_DIRECTORIES = (
    *("/", "/dev", "/dev/shm", "/etc", "/home", "/root", "/run", "/tmp", "/usr", "/usr/local"),
    *("/var", "/var/cache", "/var/lib", "/var/log", "/var/tmp"),
)
NAMED_NAMESPACES = "/run/netns"
FALLBACK_TUNNELS = re.compile(r"(tunl|sit|gre|gretap|erspan|ip6tnl|ip6gre|ip_vti|ip6_vti)0")
"""Linux adds these devices to every namespace when anybody loads their module."""


def read_modes(directories: Iterable[str]) -> set[str]:
    """Describe the mode and owner of each directory that this user could change."""
    facts = set()
    for directory in directories:
        with contextlib.suppress(FileNotFoundError, PermissionError):
            status = os.stat(directory)
            if os.geteuid() in (0, status.st_uid):
                owner = f"{status.st_uid}:{status.st_gid}"
                facts.add(f"{directory} with mode {stat.S_IMODE(status.st_mode):04o} and owner {owner}")
    return facts


def read_network() -> set[str]:
    """Describe the interfaces, addresses and routes of this network namespace, and the named namespaces."""
    facts = {f"interface {name}" for _index, name in socket.if_nameindex() if not FALLBACK_TUNNELS.fullmatch(name)}
    for address, routes in re.findall(r"-- (\S+)\n((?: +/.*\n)+)", Path("/proc/net/fib_trie").read_text()):
        facts.update(f"IPv4 {address}{route.strip()}" for route in routes.splitlines())
    with contextlib.suppress(FileNotFoundError):
        for line in Path("/proc/net/if_inet6").read_text().splitlines():
            facts.add(f"IPv6 {socket.inet_ntop(socket.AF_INET6, bytes.fromhex(line.split()[0]))}")
    with contextlib.suppress(FileNotFoundError):
        facts.update(f"network namespace {name}" for name in os.listdir(NAMED_NAMESPACES))
    return facts


def read_children() -> dict[int, str]:
    """Return the command line of each child of this process, by pid."""
    children = {}
    for directory in Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):
            _state, parent, *_rest = (directory / "stat").read_bytes().rpartition(b")")[2].split()
            if int(parent) == os.getpid():
                command = (directory / "cmdline").read_text(errors="replace")
                children[int(directory.name)] = command.replace("\0", " ").strip()
    return children


def describe_differences(before: set[str], after: set[str]) -> list[str]:
    """Return a line for each fact that only one of two readings has."""
    return [f"gone: {fact}" for fact in sorted(before - after)] + [f"new: {fact}" for fact in sorted(after - before)]
