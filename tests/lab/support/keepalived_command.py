# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The command `keepalived` as a package provides it: a link to a Python script. Only for a private mount namespace."""

from __future__ import annotations

import subprocess
import sys
from pathlib import Path

from speaker import ENVIRONMENT

from lvs_agent.system.process_start_io import start_time

AGENT = ("env", ENVIRONMENT, sys.executable, "-m", "lvs_agent")


def install_command() -> str:
    """Make the link and return its path. The agents get an empty /var/lib for their stored state."""
    subprocess.run(["mount", "-t", "tmpfs", "tmpfs", "/var/lib"], check=True)
    script = Path("/run/bin/lvs-agent")
    script.parent.mkdir()
    directories = ENVIRONMENT.partition("=")[2].split(":")
    script.write_text(
        f"#!{sys.executable}\nimport sys\nsys.path[:0] = {directories!r}\n"
        "from lvs_agent.__main__ import main\nsys.exit(main())\n"
    )
    script.chmod(0o755)
    link = script.with_name("keepalived")
    link.symlink_to(script)
    return str(link)


def is_gone(pid: int) -> bool:
    """Whether a process has exited."""
    return not start_time(pid)
