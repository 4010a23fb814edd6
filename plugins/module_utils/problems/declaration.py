# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What is declared about a run-time code. The declarations are in the files `*_codes.py`; pure."""

from __future__ import annotations

import enum
from typing import NamedTuple

ERROR = "error"
"""Clients are not served as configured, or this director could not serve them. The status calls it `critical`."""
WARNING = "warning"
"""Clients are served, but with less redundancy, by a fallback, or with something that needs attention."""
FOREVER = float("inf")
"""The patience for a regression that counts only at the end of the guard's watch."""


class Source(enum.Flag):
    """Who detects a fault. Each source sees other facts, and that decides which commands can report the fault."""

    AGENT = enum.auto()
    """The running agent. `status`, the page, the metrics, `doctor`, the verdict and the guard read its list."""
    HOST = enum.auto()
    """The examination of a director for `doctor` and the verdict. It starts programs, too slow for each status."""
    DOCTOR = enum.auto()
    """`doctor` by itself."""
    PLAY = enum.auto()
    """The verdict. It needs the inventory or the reports of other hosts, which a director does not have."""
    PREFLIGHT = enum.auto()
    """The preflight, which stops a play for it."""
    SEGMENT = enum.auto()
    """The segment check. The agent lists what its own check finds under the code `segment`."""
    GUARD = enum.auto()
    """The guard of a change, which compares its own observations before and after."""


class Code(NamedTuple):
    """One kind of run-time fault."""

    name: str
    """Lower case with hyphens. Programs and alert rules rely on it."""
    level: str
    """ERROR or WARNING. A finding of an ERROR may be lowered to a WARNING where clients are not affected."""
    sources: Source
    meaning: str
    remedy: str
    """Used for each finding that has no more exact remedy."""
    aliases: tuple[str, ...] = ()
    """The names under which other commands report the same fault."""
    covered_by: tuple[str, ...] = ()
    """Other codes whose findings tell of this fault too, so that one list does not need both."""
    fails_clients: bool = False
    """On a director that gets clients, this ERROR proves that they fail. The verdict lowers any other one that a
    director reports: another director may serve, and the verdict sees for itself whether clients are served."""
    not_in_verdict: str = ""
    """Why the verdict leaves this WARNING of the agent out."""
    patience: float | None = None
    """The guard reverts a change after which the fault lasts this many seconds. None: it does not."""
    ends_with_election: bool = False
    """The patience is at most the time of a VRRP election."""
    is_requested: bool = False
    """The operator has asked for it. `doctor` gives a note, or `drain; deploy; doctor && undrain` would stop."""


IN_LINES = "the lines for VIPs and services show the state"
