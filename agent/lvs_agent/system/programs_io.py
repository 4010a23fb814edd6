# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the system's programs that set packet filter rules."""

from __future__ import annotations

import os
import subprocess
from collections.abc import Sequence

from ..paths import SYSTEM_SEARCH_PATH

COMMAND_TIMEOUT = 10.0


def run_program(words: Sequence[str], text: str = "") -> tuple[bool | None, str]:
    """Run a program with `text` as its input. Return whether it succeeded (None: it took too long, so that this is not
    known), and why not.
    """
    try:
        process = subprocess.run(
            words,
            input=text.encode(),
            stdout=subprocess.DEVNULL,
            stderr=subprocess.PIPE,
            timeout=COMMAND_TIMEOUT,
            check=False,
            env={**os.environ, "PATH": f"{os.environ.get('PATH', '')}:{SYSTEM_SEARCH_PATH}"},
        )
    except (OSError, subprocess.TimeoutExpired) as error:
        return (False if isinstance(error, OSError) else None), str(error)
    return not process.returncode, process.stderr.decode(errors="replace").strip()
