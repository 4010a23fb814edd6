# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reduces the settings of a host to those that a container can have. It shares its kernel with others."""

from __future__ import annotations

import os
import shutil
from pathlib import Path

from ..paths import SEARCH_PATH
from .settings import Desired, Kind, Setting

CONTAINER = "container"
"""The value of the option service_manager."""
_CAP_NET_ADMIN = 12
_FILES = (Kind.DIRECTORY, Kind.FILE, Kind.SYMLINK)
_NEVER = (Kind.MODULE, Kind.SELINUX_BOOLEAN, Kind.UNIT)


def can_change_network() -> bool:
    """Return whether addresses, routes and firewall rules can be set. By default Docker and Podman forbid it."""
    status = Path("/proc/self/status").read_text(encoding="utf-8", errors="replace")
    capabilities = int(status.partition("CapEff:")[2].split()[0], 16)
    return bool(capabilities >> _CAP_NET_ADMIN & 1 and shutil.which("ip", path=SEARCH_PATH))


def choose_firewall(backend: str) -> str:
    """Return the firewall to use instead of one that systemd would have started."""
    if not can_change_network():
        return "none"
    return "auto" if backend in ("firewalld", "ufw") else backend


def select_possible(desired: Desired) -> dict[Setting, str]:
    """Return the files, and the settings of the container's own network that it may change."""
    if not can_change_network():
        return {setting: value for setting, value in desired.items() if setting.kind in _FILES}
    has_modules = all(_is_loaded(setting.name) for setting in desired if setting.kind is Kind.MODULE)
    links = set(os.listdir("/sys/class/net"))
    if has_modules:
        links.update(setting.name.split()[0] for setting in desired if setting.kind is Kind.TUNNEL)
    possible = {}
    for setting, value in desired.items():
        if setting.kind is Kind.SYSCTL:
            is_possible = _can_set_sysctl(setting.name, links)
        elif setting.kind in (Kind.LINK, Kind.ADDRESS):
            is_possible = setting.name.split()[-1] in links
        elif setting.kind in (Kind.TUNNEL, Kind.GUE_PORT):
            is_possible = has_modules
        else:
            is_possible = setting.kind not in _NEVER
        if is_possible:
            possible[setting] = value
    # Without its ARP sysctls, a real server with the VIP would take it from the directors.
    if any(setting.name.endswith(".arp_ignore") and setting not in possible for setting in desired):
        return {setting: value for setting, value in possible.items() if setting.kind is not Kind.ADDRESS}
    return possible


def warn_of_omissions(desired: Desired) -> list[str]:
    """Return the warning about what `select_possible` leaves out, if the host lacks any of it."""
    names = []
    for setting in sorted(desired.keys() - select_possible(desired).keys()):
        if setting.kind is not Kind.MODULE or not _is_loaded(setting.name):
            names.append(f"{setting.kind.name.lower()} {setting.name}")
    return [f"left out in this container: {', '.join(names)}"] if names else []


def _is_loaded(module: str) -> bool:
    return os.path.isdir(f"/sys/module/{module}")


def _can_set_sysctl(name: str, links: set[str]) -> bool:
    parts = name.split("/" if "/" in name else ".")
    if len(parts) == 5 and parts[2] == "conf" and parts[3] in links:
        parts[3] = "default"  # a tunnel may not exist yet
    return parts[0] == "net" and os.access("/proc/sys/" + "/".join(parts), os.W_OK)
