# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a program of the system and waits for its result. Users' scripts have their own runners."""

from __future__ import annotations

import os
import subprocess
from collections.abc import Sequence
from typing import NamedTuple

from .paths import SYSTEM_SEARCH_PATH
from .text import octets

C_LOCALE = {"LC_ALL": "C", "LANGUAGE": "C"}
"""The environment for untranslated output. Programs in Python, such as ufw, prefer LANGUAGE to LC_ALL."""
COMMAND_TIMEOUT = 10.0
TIMED_OUT = 124
NOT_STARTED = 127


class ProgramResult(NamedTuple):
    """The result of a program, in the order of AnsibleModule.run_command."""

    status: int
    """The exit status, or TIMED_OUT or NOT_STARTED as timeout(1) reports them."""
    stdout: str
    stderr: str
    """The program's error output, or the reason for TIMED_OUT or NOT_STARTED."""


def run_program(
    words: Sequence[str], text: str | None = None, *, timeout: float | None = COMMAND_TIMEOUT
) -> ProgramResult:
    """Run a program in the C locale. Every failure is a result, not an exception.

    words: the program and its arguments. The program is searched in PATH, and then in the system's directories.
    text: its standard input.
    timeout: the seconds after which it is killed; None for no limit.
    """
    search_path = ":".join(filter(None, (os.environ.get("PATH"), SYSTEM_SEARCH_PATH)))
    try:
        process = subprocess.run(  # pylint: disable=ansible-bad-function
            list(words),
            input=octets(text or ""),
            capture_output=True,
            check=False,
            timeout=timeout,
            env={**os.environ, **C_LOCALE, "PATH": search_path},
        )
    except subprocess.TimeoutExpired:
        return ProgramResult(TIMED_OUT, "", f"no result after {timeout:g} s")
    except OSError as error:
        return ProgramResult(NOT_STARTED, "", str(error))
    return ProgramResult(
        process.returncode, process.stdout.decode(errors="replace"), process.stderr.decode(errors="replace")
    )
