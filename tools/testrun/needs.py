# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Asks tools/probe what the machine lacks."""

from __future__ import annotations

import functools
import os
import subprocess
from collections.abc import Iterable

from . import ROOT

STRICT = "LVS_TESTS_STRICT"
"""If this variable is 1, a test that the machine cannot run fails the run."""
UNMET = "not run, "
"""Begins the reason of a test that was left out for an unmet need. Any other skip fails the run."""


def is_strict() -> bool:
    """True if an unmet need is a failure."""
    return os.environ.get(STRICT, "") not in ("", "0")


@functools.cache
def _probe(need: str) -> list[str]:
    done = subprocess.run([ROOT / "tools" / "probe", need], stdout=subprocess.PIPE, text=True, check=False)
    if done.returncode != (1 if done.stdout else 0):
        raise ValueError(f"tools/probe {need} exited with status {done.returncode}")
    return done.stdout.splitlines()


def list_unmet(needs: Iterable[str]) -> list[str]:
    """Return a line `needs NAME: REASON` for each need that the machine does not meet."""
    return list(dict.fromkeys(line for need in needs for line in _probe(need)))
