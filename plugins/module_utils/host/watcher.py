# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A small service that restores settings whenever something removes them; pure.

It is a bash script that waits for the kernel's notifications, so it starts no process while nothing changes.
"""

from __future__ import annotations

import hashlib

from ..paths import SETTINGS_FOLDER
from .settings import UNITS, Desired, Kind, Setting

FOLDER = SETTINGS_FOLDER
HEAD = "# Written by the Ansible collection lvs.cluster; changes here are lost.\n"
POLL_INTERVAL = 2  # seconds between two checks of settings for which the kernel sends no notification
_LOOP = """
[ "${{1:-}}" = watch ] || {{ restore; exit; }}
# Restores once the monitor listens, then at each change, and again a second later for the changes in between.
{monitor} | {{
  sleep 1
  while :; do
    restore
    until read -r -t {interval} _; do [ $? -gt 128 ] || exit 1; poll; done
    restore
    timeout 1 cat >/dev/null
  done
}}
"""
_UNIT = """\
[Unit]
Description={description}
{order}

[Service]
# Version {version} of the script: with another one the service is restarted.
{first}ExecStart=/bin/bash {file} watch
Restart=always
RestartSec=2

[Install]
WantedBy=multi-user.target
"""


def script(functions: str, restore: list[str], monitor: str, poll: tuple[str, ...] = ()) -> str:
    """The script. `sh SCRIPT` restores the settings once.

    restore, poll: shell commands, which cause no notification if nothing is missing. monitor: a command that prints a
    line for each change.
    """
    bodies = "".join(
        f"{name}() {{\n" + "".join(f"{line}\n" for line in lines or [":"]) + "}\n"
        for name, lines in (("poll", poll), ("restore", restore))
    )
    return HEAD + functions + bodies + _LOOP.format(monitor=monitor, interval=POLL_INTERVAL)


def service(
    unit: str, description: str, file: str, text: str, *, order: str, systemd: bool, wait: bool = False
) -> Desired:
    """The script `text` in `file`, and the unit that runs it.

    order: the unit's After= and Before=. systemd: whether systemd runs on this host. wait: whether later units wait for
    the first restore.
    """
    version = hashlib.sha256(text.encode()).hexdigest()[:16]
    first = f"ExecStartPre=-/bin/sh {file}\n" if wait else ""
    content = HEAD + _UNIT.format(description=description, order=order, version=version, file=file, first=first)
    running = {Setting(Kind.UNIT, unit): "active"} if systemd else {}
    return {Setting(Kind.FILE, file): text, **describe_enabled_unit(unit, content), **running}


def describe_enabled_unit(unit: str, text: str) -> Desired:
    """A unit's file, and the link that starts it at boot."""
    return {
        Setting(Kind.FILE, f"{UNITS}/{unit}"): text,
        Setting(Kind.SYMLINK, f"{UNITS}/multi-user.target.wants/{unit}"): f"{UNITS}/{unit}",
    }
