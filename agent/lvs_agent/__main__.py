# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""`python -m lvs_agent`, and what the installed program calls (plugin_utils/agent/archive.py)."""

from __future__ import annotations

import gc
import os
import sys

from . import KEEPALIVED


def main() -> int:
    """Run the command line. A start of the agent first sends its prepared table, before it imports the rest."""
    shared = os.path.join(os.path.dirname(__file__), "shared")  # only the Python package has it: see pyproject.toml
    if os.path.isdir(shared):
        sys.path.insert(0, shared)
    if os.path.basename(sys.argv[0]) == KEEPALIVED:  # by a link of that name
        sys.argv.insert(1, KEEPALIVED)
    serves = sys.argv[1:2] == ["run"]
    if serves or sys.argv[1:2] == [KEEPALIVED]:
        from .config.prepared_table_io import send  # noqa: PLC0415 - see there

        send(sys.argv[1:])
        if "WATCHDOG_USEC" in os.environ:
            from .system import systemd_io  # noqa: PLC0415 - only a service needs it

            systemd_io.report_progress()
    if not serves:
        gc.disable()  # a command ends soon
    from .cli.main import main as command  # noqa: PLC0415

    try:
        status = command()
    except SystemExit as stop:  # --help and mistakes in the command line
        if isinstance(stop.code, int):
            _exit_at_once(stop.code)
        raise
    if not serves:
        _exit_at_once(status)
    return status


def _exit_at_once(status: int) -> None:
    """End at once: freeing all objects one by one takes up to a quarter of a command's time."""
    try:
        sys.stdout.flush()
        sys.stderr.flush()
    except (OSError, ValueError):  # nobody reads it any more
        status = status or 1
    os._exit(status)


if __name__ == "__main__":
    sys.exit(main())
