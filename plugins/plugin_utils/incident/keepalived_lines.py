# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Converts log lines of keepalived to events like those of the agent; pure.

keepalived logs the reason for a change of state, if at all, in an earlier line. It logs the reason for a takeover after
missing adverts only with its option -D. The patterns match the messages of 2.2.7 (tests/vectors/log).
"""

from __future__ import annotations

import re
from collections.abc import Mapping

from ansible_collections.lvs.cluster.plugins.module_utils.network import format_host

Event = tuple[str, dict[str, str]]
"""(kind, fields)"""
JUST_BEFORE = 2.0
"""The time in seconds within which a failure counts as the reason for a later FAULT. keepalived does not log the
connection."""
_NAME = r"\((?P<vrrp_instance>[^)]+)\):? "
_SERVER = r"(?P<real_server>\S+)"
_SERVICE = r"VS (?P<virtual_server>\S+)"
_STATE = re.compile(_NAME + r"Entering (?P<to>MASTER|BACKUP|FAULT) STATE", re.IGNORECASE)
_REASONS: tuple[tuple[re.Pattern[str], str], ...] = (
    (re.compile(_NAME + r"Receive advertisement timeout"), "down timer expired"),
    (re.compile(_NAME + r"Master received advert from (\S+) with higher priority"), "advert with higher priority"),
    (
        re.compile(_NAME + r"Master received advert from (\S+) with same priority"),
        "advert with equal priority and higher address",
    ),
    (re.compile(_NAME + r"entering FAULT state (?:due to )?\(?(?P<why>[^)]+)", re.IGNORECASE), ""),
    (re.compile(_NAME + r"(?P<why>interface \S+ is down)"), ""),
)
_FAILURES: tuple[tuple[re.Pattern[str], str], ...] = (
    (re.compile(r"VRRP_Script\((.+?)\) (failed.*|timed out.*)"), "script {0} {1}"),
    (re.compile(r"Netlink reports (\S+) down"), "interface {0} is down"),
)
_EVENTS: tuple[tuple[str, re.Pattern[str], Mapping[str, str]], ...] = (
    ("server-down", re.compile(rf"(?:Remov|Disabl)ing service {_SERVER} (?:from|of) {_SERVICE}"), {}),
    ("server-removed", re.compile(rf"^service {_SERVER} no longer exist"), {}),
    ("service-removed", re.compile(r"^Removing Virtual Server (?!Group )(?P<virtual_server>.+)"), {}),
    ("server-up", re.compile(rf"(?:Add|Enabl)ing service {_SERVER} (?:to|of) {_SERVICE}"), {}),
    (
        "check",
        re.compile(rf"(?P<check>\w+[ _]CHECK) on service {_SERVER} (?:of \S+ )?failed ?(?P<text>[^.]*)"),
        {"result": "failed"},
    ),
    ("check", re.compile(rf"(?P<check>TCP) connection to {_SERVER} success"), {"result": "succeeded"}),
    ("check", re.compile(rf"Remote (?P<check>\w+) server {_SERVER} succeed"), {"result": "succeeded"}),
    ("check", re.compile(rf"(?P<check>HTTP) status code success to {_SERVER}"), {"result": "succeeded"}),
    ("quorum-up", re.compile(rf"Gained quorum .*for {_SERVICE}"), {}),
    ("quorum-down", re.compile(rf"Lost quorum .*for {_SERVICE}"), {}),
    ("vrrp-priority", re.compile(_NAME + r"Changing effective priority from (?P<from>\d+) to (?P<to>\d+)"), {}),
    (
        "advert-refused",
        re.compile(_NAME + r"(?P<reason>advertisement interval mismatch.*|.*(?:passw|authent).*)"),
        {},
    ),
    ("reloaded", re.compile(r"Reloading \.\.\."), {"file": "its file"}),
)
_STOPPED = re.compile(r"Stopped Keepalived")
_READS = re.compile(r"(?:Starting Keepalived|Reloading \.\.\.)")
_MISTAKE = re.compile(r"\(\S+: Line \d+\) .+")
"""A line about a mistake in the file. After some of them keepalived ends, at a reload too."""
_ENDED = re.compile(r"pid \d+ exited with permanent error (?P<error>\w+)")
ENDED = "keepalived ended by itself"
_PLACE = re.compile(r"\[(?P<address>[^\]]+)\]:(?P<protocol>\w+):(?P<port>\d+)")


class Translator:
    """Converts lines in order. It stores the state of each instance, and the last reason that was logged for it."""

    def __init__(self) -> None:
        self._states: dict[str, str] = {}
        self._reasons: dict[str, str] = {}
        self._last_failure = (float("-inf"), "")
        self._mistake = self._end = ""

    def __call__(self, text: str, at: float) -> list[Event]:
        """The events in a line. at: its time in seconds."""
        if _READS.match(text):
            self._mistake = self._end = ""
        elif _MISTAKE.match(text):
            self._mistake = self._mistake or text
        ended = _ENDED.match(text)
        if ended:
            self._end = f"{ENDED}: {self._mistake or ended['error']}"
            return [("child-died", {"why": self._end})]
        state = _STATE.search(text)
        if state:
            return [self._state_event(state["vrrp_instance"], state["to"].upper(), at)]
        if _STOPPED.match(text):
            held = [name for name, state_of in self._states.items() if state_of == "MASTER"]
            return [("stopped", {}), *(self._state_event(name, "INIT", at) for name in held)]
        for pattern, reason in _REASONS:
            match = pattern.search(text)
            if match:
                self._reasons[match["vrrp_instance"]] = reason or match["why"]
                return [("line", {})]
        for pattern, words in _FAILURES:
            match = pattern.search(text)
            if match:
                self._last_failure = (at, words.format(*match.groups()))
                return [("line", {})]
        for kind, pattern, more in _EVENTS:
            match = pattern.search(text)
            if match:
                return [(kind, {**{name: plain(name, value) for name, value in match.groupdict().items()}, **more})]
        return [("line", {})]

    def _state_event(self, name: str, after: str, at: float) -> Event:
        before, self._states[name] = self._states.get(name, ""), after
        reason = self._reasons.pop(name, "")
        if not reason and (before, after) == ("BACKUP", "MASTER"):
            reason = "down timer expired"  # the only possible reason; keepalived logs it only with -D
        if not reason and after == "FAULT" and at - self._last_failure[0] <= JUST_BEFORE:
            reason = self._last_failure[1]
        if after == "INIT":
            reason = self._end or "shutdown"
        return "vrrp-state", {"vrrp_instance": name, "from": before, "to": after, "reason": reason}


def plain(name: str, value: str) -> str:
    """The value of a field. A server or service, logged as [192.0.2.80]:tcp:80, is TCP 192.0.2.80:80."""
    match = _PLACE.match(value) if name in ("real_server", "virtual_server") else None
    if not match:
        return value
    address = format_host(match["address"])
    protocol = f"{match['protocol'].upper()} " if name == "virtual_server" else ""
    return f"{protocol}{address}:{match['port']}"
