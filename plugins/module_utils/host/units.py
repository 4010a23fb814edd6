# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The systemd units and files that apply a real server's settings at boot, and restore them when they are lost; pure.

- A unit that runs before the network starts, so that the ARP sysctls are set before a link can receive ARP requests.
- For tunnels, also a file in sysctl.d, because udev sets the sysctls of each new link from there (`*.rp_filter`).
- Two services (watcher.py) that restore what is removed: one for the virtual addresses with their devices and sysctls,
  one for the routes and rules. Network managers remove these when they restart (systemd-networkd) or bring a link up
  again (NetworkManager, netplan, ifupdown).
"""

from __future__ import annotations

import shlex

from ..paths import SETTINGS_FOLDER
from . import watcher
from .settings import Desired, Kind, Setting, family, gateway, ip_words
from .watcher import HEAD

WAYS = f"{SETTINGS_FOLDER}/way-back-"
ADDRESSES = f"{SETTINGS_FOLDER}/addresses-"
SYSCTLS = "/etc/sysctl.d/zz-lvs-real-server-"
_LATER = (Kind.ROUTE, Kind.RULE)
_FIRST = """\
DefaultDependencies=no
After=local-fs.target systemd-modules-load.service systemd-sysctl.service
# No link that could ask by ARP is up before this is done.
Before=network-pre.target
Wants=network-pre.target
Conflicts=shutdown.target
Before=shutdown.target
"""
_FUNCTIONS = """\
# The kernel refuses what exists already, without a notification.
add() {
  ! ip "$@" 2>&1 | grep -v -e 'File exists' -e 'already' -e '^Command failed' >&2
}
# set_sysctl FILE VALUE
set_sysctl() {
  [ -e "$1" ] || return 0
  read -r now <"$1"
  [ "$now" = "$2" ] || { echo "$2" >"$1" && echo "restored $1"; }
}
# remove_other_route -4|-6 TABLE GATEWAY
remove_other_route() {
  case $(ip "$1" route show default table "$2" 2>/dev/null) in
    *" dev lo "*) ;;
    "" | *"via $3 "*) return 0 ;;
  esac
  ip "$1" route del default table "$2"
}
"""


def at_boot(name: str, settings: Desired, systemd: bool = True) -> Desired:
    """The files that apply `settings` at boot, and the links that enable their units.

    systemd: whether systemd runs on this host.
    """
    early = {setting: value for setting, value in settings.items() if setting.kind <= Kind.ADDRESS}
    late = sorted(setting for setting in settings if setting.kind in _LATER)
    desired: dict[Setting, str] = {}
    if early:
        unit = _unit(f"Virtual addresses of the real servers of LVS cluster {name}", early)
        desired.update(watcher.describe_enabled_unit(f"lvs-real-server@{name}.service", unit))
        desired.update(_watch_addresses(name, early, systemd))
    filters = {s.name: value for s, value in early.items() if s.kind is Kind.SYSCTL and s.name.endswith(".rp_filter")}
    if filters:
        text = "".join(f"{key} = {value}\n" for key, value in sorted(filters.items()))
        desired[Setting(Kind.FILE, f"{SYSCTLS}{name}.conf")] = HEAD + text
    if late:
        desired.update(_watch_routes(name, late, systemd))
    return desired


def combine(name: str, old: Desired, desired: Desired) -> Desired:
    """The settings of `old` and `desired` together. If `desired` has units, they apply both at boot.

    An old address that is a gateway in `desired` is not kept, because the host cannot route through itself.
    """
    gateways = {gateway(setting) for setting in desired if setting.kind is Kind.ROUTE}
    retained = {
        s: value for s, value in old.items() if s.kind is not Kind.ADDRESS or s.name.split("/")[0] not in gateways
    }
    combined = {**retained, **desired}
    if not any(setting.kind is Kind.SYMLINK for setting in desired):
        return combined
    stale = set(at_boot(name, old))
    rest = {setting: value for setting, value in combined.items() if setting not in stale}
    return {**rest, **at_boot(name, combined, any(setting.kind is Kind.UNIT for setting in desired))}


def _watch_addresses(name: str, settings: Desired, systemd: bool) -> Desired:
    devices, poll, batch = [], [], []
    for (kind, words), value in sorted(settings.items()):
        if kind is Kind.MODULE:
            devices.append(f"[ -d /sys/module/{words} ] || modprobe {words}")
        elif kind is Kind.TUNNEL:
            devices.append(f"add link add {words}")
        elif kind is Kind.GUE_PORT:
            poll.append(f"add -{words[0]} fou add port {words[2:]} gue")
        elif kind is Kind.SYSCTL:
            poll.append(f"set_sysctl /proc/sys/{words.replace('.', '/')} {value}")
        elif kind is Kind.LINK:
            batch.append(f"link set {words} {value}")
        else:
            batch.append(f"address add {_address_words(words)}")
    restore = [*devices, "poll", "add -force -batch - <<END", *batch, "END"]
    text = watcher.script(_FUNCTIONS, restore, "ip monitor link address", tuple(poll))
    order = f"After=network-pre.target lvs-real-server@{name}.service"
    title = f"Restores the virtual addresses of LVS cluster {name}"
    return watcher.service(f"lvs-addresses@{name}.service", title, ADDRESSES + name, text, order=order, systemd=systemd)


def _watch_routes(name: str, settings: list[Setting], systemd: bool) -> Desired:
    routes = (one for one in settings if one.kind is Kind.ROUTE)
    restore = [f"remove_other_route -{family(one)} {one.name.split()[2]} {gateway(one)}" for one in routes]
    restore += [f"add -{family(one)} {ip_words(one, 'add')}" for one in settings]
    text = watcher.script(_FUNCTIONS, restore, "ip monitor link address route rule")
    order, title = "After=network-pre.target", f"Way back to the directors of LVS cluster {name}"
    return watcher.service(f"lvs-way-back@{name}.service", title, WAYS + name, text, order=order, systemd=systemd)


def _unit(title: str, settings: Desired) -> str:
    lines = "\n".join(f"ExecStart=/bin/sh -ec {shlex.quote(line)}" for line in _commands(settings))
    return f"""\
{HEAD}[Unit]
Description={title}
{_FIRST}
[Service]
Type=oneshot
RemainAfterExit=yes
# Each line only after the one before it was right: without its sysctls no address goes up.
{lines}

[Install]
WantedBy=multi-user.target
"""


def _commands(settings: Desired) -> list[str]:
    """The shell commands that apply these settings, one line for each kind of setting, in order."""
    words: dict[Kind, list[str]] = {}
    for setting, value in sorted(settings.items()):
        words.setdefault(setting.kind, []).append(_command(setting, value))
    return ["; ".join(commands) for commands in words.values()]


def _command(setting: Setting, value: str) -> str:
    if setting.kind is Kind.MODULE:
        return f"modprobe {setting.name}"
    if setting.kind is Kind.TUNNEL:
        return f"ip link show {setting.name.split()[0]} >/dev/null 2>&1 || ip link add {setting.name}"
    if setting.kind is Kind.GUE_PORT:  # it fails if the port is open already
        return f"ip -{setting.name[0]} fou add port {setting.name[2:]} gue || :"
    if setting.kind is Kind.SYSCTL:
        return f"echo {value} >/proc/sys/{setting.name.replace('.', '/')}"
    if setting.kind is Kind.LINK:
        return f"ip link set {setting.name} {value}"
    return f"ip address replace {_address_words(setting.name)}"


def _address_words(name: str) -> str:
    address, link = name.split()
    return f"{address} dev {link}{' nodad' if ':' in address else ''}"
