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
            marked.append(
                event._replace(kind="killed", fields={"engine": match["engine"], "signal": signal, "whole": is_whole})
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
