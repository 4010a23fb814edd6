# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parses the lines of a director's journal, and selects those that are relevant for an incident; pure.

An entry has these keys: at (seconds since 1970 by the host's clock), mono (seconds since its start), boot, by (the
program that wrote it), level (of syslog) and text. An event of the agent also has event (its name) and fields (its
values by name).
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterable
from typing import Callable, TypedDict

ENGINES = (
    "SYSLOG_IDENTIFIER=lvs-agent",
    "_SYSTEMD_UNIT=lvs-agent.service",
    "_SYSTEMD_UNIT=keepalived.service",
    "SYSLOG_IDENTIFIER=Keepalived",
    "SYSLOG_IDENTIFIER=Keepalived_vrrp",
    "SYSLOG_IDENTIFIER=Keepalived_healthcheckers",
    "SYSLOG_IDENTIFIER=lvs-guard",
    "UNIT=lvs-agent.service",
    "UNIT=keepalived.service",
)
"""The matches for journalctl: the messages of the engines, and those of systemd about them."""
STATES = (
    "LVS_EVENT=vrrp-state",
    "LVS_EVENT=vrrp-addresses",
    "LVS_EVENT=vrrp-addresses-changed",
    "SYSLOG_IDENTIFIER=Keepalived_vrrp",
)
"""The matches for journalctl for the states and addresses of virtual routers."""
KERNEL = ("_TRANSPORT=kernel",)
STOPPED = "d93fb3c9c24d451a97cea615ce59c00b"
"""The ID of journald's last message in a regular shutdown: SD_MESSAGE_JOURNAL_STOP."""
_PREFIX = "LVS_"
_NO_ARGUMENTS = ("LVS_EVENT", "LVS_LOGGER")
_RELEVANT = re.compile(
    r"\blink (?:is |becomes |status )?(?:now )?(?:definitely )?(?:up|down|ready)\b"
    r"|entered (?:disabled|forwarding) state|carrier|Out of memory|oom-kill|soft lockup|table full"
    r"|neighbour: .* overflow",
    re.IGNORECASE,
)


class Moment(TypedDict):
    """A time by both of the host's clocks, and the boot that `mono` counts from."""

    at: float
    mono: float
    boot: str


class _Line(Moment):
    by: str
    level: int
    text: str


class Entry(_Line, total=False):
    """One line of the journal. stopped: it is the last one of a regular shutdown."""

    stopped: bool
    event: str
    fields: dict[str, str]


class Start(TypedDict):
    """A start of the host. last: the journal's last entry before it."""

    boot: str
    at: float
    last: Entry | None


def is_relevant(entry: Entry) -> bool:
    """Whether a message of the kernel is about a network link, or about a problem that blocks the director."""
    loud = entry["text"].startswith("IPVS: ") and entry["level"] <= 4  # it greets at each start
    return loud or bool(_RELEVANT.search(entry["text"]))


def entry(line: str) -> Entry | None:
    """The entry from one line of `journalctl --output=json`. None if the line is not valid, or repeats another."""
    try:
        fields = json.loads(line)
        result: Entry = {
            "at": int(fields["__REALTIME_TIMESTAMP"]) / 1e6,
            "mono": int(fields["__MONOTONIC_TIMESTAMP"]) / 1e6,
            "boot": str(fields["_BOOT_ID"]),
            "by": _text(fields.get("SYSLOG_IDENTIFIER") or fields.get("_COMM") or ""),
            "level": int(_text(fields.get("PRIORITY", "6"))),
            "text": _text(fields.get("MESSAGE")),
        }
    except (ValueError, KeyError, TypeError):
        return None
    if result["by"].startswith("Keepalived") and "LVS_LOGGER" in fields:
        return None  # the agent has repeated one of its events in keepalived's words
    if fields.get("_TRANSPORT") == "kernel" and "_SOURCE_MONOTONIC_TIMESTAMP" in fields:
        _date_by_kernel(result, _text(fields["_SOURCE_MONOTONIC_TIMESTAMP"]))
    if fields.get("MESSAGE_ID") == STOPPED:
        result["stopped"] = True
    if "LVS_EVENT" in fields:
        result["event"] = _text(fields["LVS_EVENT"])
        result["fields"] = {
            name[len(_PREFIX) :].lower(): _text(value)
            for name, value in fields.items()
            if name.startswith(_PREFIX) and name not in _NO_ARGUMENTS
        }
    return result


def _date_by_kernel(parsed: Entry, microseconds: str) -> None:
    """Set the time of a kernel message. journald gives all messages from before its own start the time of that."""
    if microseconds.isdigit():
        mono = int(microseconds) / 1e6
        parsed["at"], parsed["mono"] = parsed["at"] - parsed["mono"] + mono, mono


def _text(value: object) -> str:
    """The text of a field. The journal has a list of numbers for text that is not UTF-8, and a list for repeated
    fields."""
    if isinstance(value, list):
        if all(isinstance(one, int) for one in value):
            return bytes(one & 255 for one in value).decode("utf-8", "replace")
        return _text(value[-1])
    return "" if value is None else str(value)


def without_secrets(entries: Iterable[Entry], hide: Callable[[str], str]) -> list[Entry]:
    """The entries with `hide` applied to every text. Results for repeated texts are cached."""
    cache: dict[str, str] = {}

    def hidden(text: str) -> str:
        if text not in cache:
            cache[text] = hide(text)
        return cache[text]

    def masked(original: Entry) -> Entry:
        result = original.copy()
        result["text"] = hidden(original["text"])
        if "fields" in original:
            result["fields"] = {name: hidden(value) for name, value in original["fields"].items()}
        return result

    return [masked(original) for original in entries]
