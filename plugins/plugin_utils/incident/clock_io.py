# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measures how far a host's clock is from the controller's."""

from __future__ import annotations

import time
from collections.abc import Mapping
from typing import Callable

from . import clocks

SAMPLES = 5


def measure(execute: Callable[[str], Mapping[str, object]]) -> clocks.Clock:
    """The host's clock. execute: runs a command there, and returns its stdout. Raises ValueError."""

    def take_sample() -> tuple[float, str, float]:
        before = time.time()
        answer = execute("date +%s.%N")
        return before, str(answer.get("stdout", "")), time.time()

    return clocks.best([take_sample() for _number in range(SAMPLES)])
