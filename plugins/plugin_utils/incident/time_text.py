# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Times and durations as text."""

from __future__ import annotations

import datetime as dt


def clock(at: float) -> str:
    """The text for a time, with tenths of a second, in the controller's time zone."""
    return dt.datetime.fromtimestamp(round(at, 1)).astimezone().strftime("%H:%M:%S.%f")[:-5]


def lasted(seconds: float) -> str:
    """The text for a duration."""
    if seconds < 60:
        return f"{seconds:.1f} s"
    whole = round(seconds)
    hours, minutes = whole // 3600, whole // 60 % 60
    return f"{hours} h {minutes} min" if hours else f"{minutes} min {whole % 60} s"
