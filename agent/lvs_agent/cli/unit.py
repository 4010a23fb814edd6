# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""`lvs-agent unit`: prints the systemd unit, for an agent that was installed by pip."""

from __future__ import annotations

import os
import sys

from ansible_collections.lvs.cluster.plugins.module_utils.engine import layout
from ansible_collections.lvs.cluster.plugins.module_utils.paths import CONFIG_FILE

from .parser import parser


def main(arguments: list[str]) -> int:
    """Run `lvs-agent unit`."""
    p = parser("unit", f"Print a systemd unit that runs this program. To install it: lvs-agent unit > {layout.UNIT}")
    p.add_argument("file", nargs="?", default=CONFIG_FILE, help="the configuration to run (default: %(default)s)")
    options = p.parse_args(arguments)
    program = " ".join(map(layout.argument, _find_command(sys.argv[0])))
    print(layout.format_agent_unit(program, os.path.abspath(options.file)), end="")
    return 0


def _find_command(script: str) -> list[str]:
    """Return the command that starts this program without a search path. script: what Python was started with."""
    if os.path.basename(script) == "__main__.py":
        return [sys.executable, "-m", "lvs_agent"]
    if os.access(script, os.X_OK) and os.path.isfile(script):
        return [os.path.abspath(script)]
    return [layout.LAUNCHER]  # the roles' start.py
