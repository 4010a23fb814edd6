# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds in systemd's lines that an engine was killed, and ends its masterships there; pure.

A killed engine logs nothing, so without this its last logged state would seem to last until its next start.
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from .events import Event

KILLED = "its engine was killed"
RELEASE_DELAY = 30.0
"""The longest time in seconds from the end of the agent until its unit has released the addresses."""
_EXIT = re.compile(
    r"(?P<engine>lvs-agent|keepalived)\.service: Main process exited, code=(?:killed|dumped), status=\d+/(\w+)"
)
_CAUSES = (
    (re.compile(r"Watchdog timeout \(limit (.+?)\)"), "it did not respond to systemd's watchdog for {0}"),
    (re.compile(r"killed by the OOM killer"), "the host or the unit was out of memory"),
    (re.compile(r"State 'stop[\w-]*' timed out\. (?:Killing|Aborting)"), "it did not stop in time"),
)
"""systemd's lines before a kill, each with the cause that it proves."""
CAUSE_DELAY = 30.0
"""The longest time in seconds from such a line to the end of the process, which may dump core first."""
_RELEASED, _SURVIVED = "nothing of it is left on this host", "a process of the agent serves on"


def mark_kills(before: Sequence[Event], events: Sequence[Event]) -> list[Event]:
    """The events of one host, with the kinds `killed` and `released`, and a killed master's change of state."""
    states = {one.fields.get("vrrp_instance", ""): one.fields.get("to", "") for one in before}
    marked: list[Event] = []
    killed_at = float("-inf")
    for position, event in enumerate(events):
        match = _EXIT.match(event.text) if event.kind == "unit" else None
        if match:
            killed_at, signal = event.at, f"SIG{match[2]}"
            is_whole = match["engine"] == "keepalived" or not _has_survivor(event, events[position + 1 :])
            kill = {"engine": match["engine"], "signal": signal, "whole": is_whole}
            marked.append(
                event._replace(kind="killed", fields={**kill, "why": _find_cause(event, match["engine"], marked)})
            )
            for name in [name for name, state in states.items() if state == "MASTER" and is_whole]:
                fields = {"vrrp_instance": name, "from": "MASTER", "to": "INIT", "reason": f"{KILLED} ({signal})"}
                marked.append(event._replace(kind="vrrp-state", text="", fields=fields))
            states.update(dict.fromkeys(states if is_whole else (), "INIT"))
        elif event.text.startswith(_RELEASED) and event.at - killed_at <= RELEASE_DELAY:
            marked.append(event._replace(kind="released"))
        elif event.kind == "vrrp-state":
            name = event.fields.get("vrrp_instance", "")
            # keepalived does not log the earlier state, and the last one in its log ended with the kill.
            is_stale = states.get(name) == "INIT" and event.fields.get("from") == "MASTER"
            marked.append(event._replace(fields={**event.fields, "from": "INIT"}) if is_stale else event)
            states[name] = event.fields.get("to", "")
        else:
            states = {} if event.kind == "start" else states
            marked.append(event)
    return marked


def _find_cause(kill: Event, engine: str, earlier: Sequence[Event]) -> str:
    """Why an engine was killed, '' unless systemd has logged it."""
    for event in reversed(earlier):
        if kill.at - event.at > CAUSE_DELAY or event.kind == "killed":
            break
        if event.kind == "unit" and event.text.startswith(f"{engine}.service: "):
            for pattern, cause in _CAUSES:
                match = pattern.search(event.text)
                if match:
                    return cause.format(*match.groups())
    return ""


def _has_survivor(kill: Event, later: Sequence[Event]) -> bool:
    """Whether only the agent's parent process died. Its VRRP process serves on until the next parent has started."""
    for event in later:
        if event.at - kill.at > RELEASE_DELAY or event.text.startswith(_RELEASED):
            break
        if event.text.startswith(_SURVIVED):
            return True
        if event.kind == "vrrp-state":
            return event.fields.get("from") != "INIT" or event.fields.get("reason") == "resumed"
    return False
