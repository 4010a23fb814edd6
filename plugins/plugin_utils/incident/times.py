# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parses times such as "03:00" or "-90m", in the controller's time zone; pure. The current time is an argument.

Times and durations as text.
"""

from __future__ import annotations

import datetime as dt
import math
import re


def clock(at: float) -> str:
    """The text for a time, with tenths of a second, in the controller's time zone."""
    return dt.datetime.fromtimestamp(round(at, 1)).astimezone().strftime("%H:%M:%S.%f")[:-5]


def format_duration(seconds: float) -> str:
    """The text for a duration."""
    if seconds < 60:
        return f"{seconds:.1f} s"
    rounded = round(seconds)
    hours, minutes = rounded // 3600, rounded // 60 % 60
    return f"{hours} h {minutes} min" if hours else f"{minutes} min {rounded % 60} s"


_AGO = re.compile(r"-\s*(\d+(?:\.\d+)?)\s*(s|m|min|h|d)")
_SECONDS = {"s": 1, "m": 60, "min": 60, "h": 3600, "d": 86400}
_SECONDS_SINCE_1970 = re.compile(r"\d{9,11}(\.\d+)?")
MARGIN = 120.0
"""The additional time in seconds to read before and after. The host's clock may have been wrong and corrected since."""
FORMS = '"03:00", "2026-12-18 03:00", "-90m", "-2h" or "now"'


def moment(text: str, now: float, word: str = "since") -> float:
    """The time in seconds since 1970. A time without a date is the last such time. Raises ValueError with `word` in
    it."""
    stripped = text.strip()
    if stripped == "now":
        return now
    if ago := _AGO.fullmatch(stripped):
        return now - float(ago[1]) * _SECONDS[ago[2]]
    if _SECONDS_SINCE_1970.fullmatch(stripped):
        return float(stripped)
    local_now = dt.datetime.fromtimestamp(now).astimezone()
    try:
        if re.fullmatch(r"\d\d?:\d\d(:\d\d(\.\d+)?)?", stripped):
            time = dt.time.fromisoformat(stripped.zfill(len(stripped) + (stripped.index(":") == 1)))
            result = dt.datetime.combine(local_now.date(), time).astimezone()
            if result > local_now:
                result = dt.datetime.combine(local_now.date() - dt.timedelta(days=1), time).astimezone()
            return result.timestamp()
        return dt.datetime.fromisoformat(re.sub(r"(?<=\d)Z$", "+00:00", stripped)).timestamp()
    except (ValueError, OverflowError):
        raise ValueError(f"{word}: {text!r} is not a valid time; write {FORMS}") from None


def on_host(begin: float, end: float, ahead: float) -> dict[str, str]:
    """The module's options since and until for a host whose clock is ahead by `ahead` seconds, with MARGIN on both
    sides."""
    times = {"since": begin + ahead - MARGIN, "until": end + ahead + MARGIN}
    return {word: f"{max(0.0, at):.0f}" for word, at in times.items()}


def window(since: str, until: str, now: float) -> tuple[float, float]:
    """The requested time as (begin, end). Raises ValueError if one of them is not valid, or if there is no time between
    them."""
    begin, end = moment(since, now, "since"), min(moment(until, now, "until"), now)
    if not math.isfinite(begin) or begin >= end:
        raise ValueError(f"since {since!r} is not before until {until!r}: nothing is between them")
    return begin, end
