# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The type of what the module incident_log_info sends to the controller."""

from __future__ import annotations

from typing import TYPE_CHECKING, TypedDict

if TYPE_CHECKING:
    from .changes_io import Change, Router
    from .journal import Entry, Moment, Start


class HostLog(TypedDict):
    """The log of one director. before: the states of its routers before the requested time. addresses: its own."""

    now: Moment
    entries: list[Entry]
    kernel: list[Entry]
    before: list[Entry]
    starts: list[Start]
    left_out: list[str]
    changes: list[Change]
    routers: list[Router]
    addresses: list[str]
    captures: list[dict[str, str]]
