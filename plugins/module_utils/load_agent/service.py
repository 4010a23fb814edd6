# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The host settings for lvs-load-agent: the program, and its systemd service, which runs without root; pure."""

from __future__ import annotations

import hashlib
from collections.abc import Mapping, Sequence
from typing import Any

from ..engine.layout import argument
from ..host.settings import UNITS, Desired, Kind, Setting

OWNER = "load agent"
"""The name of this owner in the host's record."""
_FIGURE = {
    "name": {
        "type": "str",
        "choices": ["processor", "memory", "run_queue", "connections", "command"],
        "required": True,
    },
    "importance": {"type": "float"},
    "threshold": {"type": "float"},
    "port": {"type": "int"},
    "most": {"type": "float"},
    "run": {"type": "str"},
}
OPTIONS = {
    "port": {"type": "int", "default": 3333},
    "allow": {"type": "list", "elements": "str", "default": []},
    "floor": {"type": "int", "default": 10},
    "figures": {"type": "list", "elements": "dict", "options": _FIGURE, "default": []},
}
"""The suboptions of the option load_agent of the module real_server."""
PROGRAM = "/usr/local/lib/lvs-load-agent.py"
UNIT = "lvs-load-agent.service"
_SERVICE = """\
# Written by the Ansible collection lvs.cluster; changes here are lost (systemctl edit {unit} keeps yours).
[Unit]
Description=Tells the directors of LVS clusters the load of this server
After=network.target

[Service]
Type=notify
# Version {version} of the program: with another one the service is started anew.
ExecStart={command}
Restart=always
RestartSec=5
RestartPreventExitStatus=2
# A busy server has to be able to say so.
Nice=-10
# No user of the system, nothing to write, no capability. `systemctl edit` lifts a limit for a command that needs more.
DynamicUser=yes
CapabilityBoundingSet=
NoNewPrivileges=yes
ProtectSystem=strict
ProtectHome=yes
ProtectProc=invisible
ProtectClock=yes
ProtectHostname=yes
ProtectControlGroups=yes
ProtectKernelLogs=yes
ProtectKernelModules=yes
ProtectKernelTunables=yes
PrivateDevices=yes
PrivateTmp=yes
RestrictAddressFamilies=AF_UNIX AF_INET AF_INET6
RestrictNamespaces=yes
RestrictRealtime=yes
RestrictSUIDSGID=yes
LockPersonality=yes
MemoryDenyWriteExecute=yes
SystemCallArchitectures=native
SystemCallFilter=@system-service
SystemCallFilter=~@privileged @resources
SystemCallErrorNumber=EPERM
TasksMax=64
UMask=0077

[Install]
WantedBy=multi-user.target
"""


def arguments(options: Mapping[str, Any]) -> list[str]:
    """The program's arguments for the option load_agent of the module real_server."""
    words = [word for address in sorted(set(options["allow"])) for word in ("--allow", address)]
    words += ["--port", str(options["port"]), "--floor", str(options["floor"])]
    for figure in options["figures"]:
        arguments_of_figure = {name: value for name, value in figure.items() if name != "name" and value is not None}
        words += [
            "--figure",
            figure["name"],
            *(f"{name}={_text(value)}" for name, value in arguments_of_figure.items()),
        ]
    return words


def _text(value: object) -> str:
    return f"{value:.12g}" if isinstance(value, float) else str(value)


def desired_settings(words: Sequence[str], source: str, python: str, *, systemd: bool) -> Desired:
    """The settings of the host. words: the program's arguments. source: its text. systemd: whether the host uses
    systemd."""
    command = " ".join(argument(word) for word in (python, "-ISB", "-X", "utf8", PROGRAM, *words))
    version = hashlib.sha256(source.encode()).hexdigest()[:16]
    file = f"{UNITS}/{UNIT}"
    desired: dict[Setting, str] = {
        Setting(Kind.FILE, PROGRAM): source,
        Setting(Kind.FILE, file): _SERVICE.format(unit=UNIT, version=version, command=command),
        Setting(Kind.SYMLINK, f"{UNITS}/multi-user.target.wants/{UNIT}"): file,
    }
    return {**desired, Setting(Kind.UNIT, UNIT): "active"} if systemd else desired
