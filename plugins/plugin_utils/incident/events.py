# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Converts the log of one host to a list of events; pure.

The kinds are those of the agent's events (`LVS_EVENT`, with their fields). Log lines of keepalived are converted to the
same kinds if they contain enough information. Further kinds are advert-refused, timer-late, script, kernel, unit,
start, clock, change and revision, and line for everything else.
"""

from __future__ import annotations

import collections
import re
from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, NamedTuple

from .clocks import Clock, Dates, steps
from .keepalived_lines import Translator, plain

if TYPE_CHECKING:
    from ...module_utils.incident.host_log import HostLog
    from ...module_utils.incident.journal import Entry

REVERTED = "taken back"
"""What became of a change that was reverted."""
WARNING = 4
"""The syslog level up to which unknown lines are shown."""


class Event(NamedTuple):
    """One event. at: seconds since 1970 by the controller's clock. text: the original log line."""

    at: float
    host: str
    kind: str
    text: str
    fields: Mapping[str, Any]
    level: int = 6


class Log(NamedTuple):
    """The events of one host in order. before: the states and addresses of its virtual routers before that time."""

    events: list[Event]
    before: list[Event]


_REVERTING, _CONFIRMED = "reverting the change", "confirmed the revision"
_DETAILS = re.compile(r"The last lines of its journal:|Traceback \(most recent call last\):")
_EXCEPTION = re.compile(r"\b\w+(?:Error|Exception): .+?(?= \S+\.service: | Traceback | Failed to start |\n|$)")
_LINES: tuple[tuple[str, re.Pattern[str]], ...] = (
    (
        "advert-refused",
        re.compile(r"\((?P<vrrp_instance>.+?)\) discarded an advert from (?P<source>\S+): (?P<reason>.+)"),
    ),
    ("timer-late", re.compile(r"\((?P<vrrp_instance>.+?)\) its own timer was served (?P<seconds>[\d.]+) s late")),
    (
        "script",
        re.compile(
            r"script (?P<name>.+?) (?P<how>exit status \d+|ended by signal \d+|timed out|could not be started)$"
        ),
    ),
    ("stopped", re.compile(r"stopped$")),
)


def of_host(host: str, log: HostLog, clock: Clock) -> Log:
    """The events in the log of one host."""
    date = Dates(log["now"], clock)
    by_boot: dict[str, Translator] = collections.defaultdict(Translator)  # no state outlives the host's end
    before = [one for entry in log["before"] for one in _of_entry(host, date(entry), entry, by_boot[entry["boot"]])]
    events: list[Event] = []
    for start in log["starts"]:  # starts and clocks are added first: what has the same time came after them
        last = start["last"]
        fields = {"last": date(last) if last else None, "stopped": bool(last and last.get("stopped"))}
        at = date({"at": start["at"], "mono": 0.0, "boot": start["boot"]})
        events.append(Event(at, host, "start", "", fields, WARNING))
    events += [
        Event(date(one.after), host, "clock", "", {"seconds": one.seconds, "since": date(one.before)}, WARNING)
        for one in steps(log["entries"])
    ]
    events += [one for entry in log["entries"] for one in _of_entry(host, date(entry), entry, by_boot[entry["boot"]])]
    events += [Event(date(each), host, "kernel", each["text"], {}, each["level"]) for each in log["kernel"]]
    for row in log["changes"]:
        reasons = [_shorten_reason(reason) for reason in row["reasons"]]
        events.append(Event(date.plain(row["at"]), host, "change", "", {**row, "reasons": reasons}))
    return Log(sorted(events, key=lambda one: one.at), before)


def _shorten_reason(text: str) -> str:
    """Return the reason of a revert in one line. Of a journal or traceback in it, only the last exception stays."""
    reason, *details = _DETAILS.split(text, maxsplit=1)
    exceptions = _EXCEPTION.findall("".join(details))
    return " ".join([*reason.split(), *exceptions[-1:]])


def _of_guard(host: str, at: float, text: str) -> Event:
    """Return the event for a line of the guard: a revert, a confirmed revision, or the remainder of a split text."""
    if text.startswith(_REVERTING):
        line = _shorten_reason(text)
        change = {"what": REVERTED, "reasons": [line[len(_REVERTING) :].strip(": ")], "difference": []}
        return Event(at, host, "change", line, change, WARNING)
    return Event(at, host, "revision" if text.startswith(_CONFIRMED) else "line", text, {})


def _of_entry(host: str, at: float, entry: Entry, translate: Translator) -> list[Event]:
    text, level = entry["text"], entry["level"]
    if "event" in entry:
        fields = {name: plain(name, value) for name, value in entry["fields"].items()}
        return [Event(at, host, entry["event"], text, fields, level)]
    if entry["by"] == "lvs-guard":
        return [_of_guard(host, at, text)]
    if entry["by"] == "systemd":
        return [Event(at, host, "unit", text, {}, level)]
    if entry["by"].startswith("Keepalived"):
        return [
            Event(at, host, kind, text, {**fields, "engine": "keepalived"}, level)
            for kind, fields in translate(text, at)
        ]
    for kind, pattern in _LINES:
        match = pattern.match(text)
        if match:
            return [Event(at, host, kind, text, match.groupdict(), level)]
    return [Event(at, host, "line", text, {}, level)]
