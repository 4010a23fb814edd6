# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reduces the result of a task to an entry of the variable lvs_outcomes, and reads such an entry; pure."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ansible_collections.lvs.cluster.plugins.module_utils.change.standing import DirectorStanding
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.records import Outcome
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.inventory import plain

Variables = Mapping[str, Any]
_OUTCOME_KEYS = (
    "untouched",
    "rejection",
    "standing",
    "outdated",
    "joined",
    "unprepared",
    "edits",
    "drain_time",
    "removed",
)


def dump_outcomes(result: Variables, stage: str, host: str) -> list[dict[str, Any]]:
    """Return the entries of lvs_outcomes for a task's result. A loop has asked the hosts that are its items."""
    if "results" in result:
        return [entry for asked in result["results"] for entry in dump_outcomes(asked, stage, asked["item"])]
    entry = {key: plain(result[key]) for key in _OUTCOME_KEYS if result.get(key)}
    entry["leaves"] = result.get("state") == "absent"
    entry["is_changed"] = bool(result.get("changed") or result.get("was_changed"))
    entry["is_lost"] = bool(result.get("unreachable") or result.get("lost"))
    if result.get("failed") and "rejection" in (result.get("diff") or ()):  # see ending.defer_rejection
        entry["rejection"] = str(result["diff"]["rejection"])
    elif result.get("failed") or result.get("broken") or entry["is_lost"]:
        entry["error"] = str(result.get("msg") or "the task has failed").strip()
    return [{"host": host, "stage": stage, "outcome": entry}]


def load_outcome(entry: Variables) -> Outcome:
    """Return the record for the key `outcome` of an entry."""
    return Outcome(
        error=str(entry.get("error", "")),
        is_lost=bool(entry.get("is_lost")),
        is_changed=bool(entry.get("is_changed")),
        rejection=str(entry.get("rejection", "")),
        standing=DirectorStanding.load(plain(entry["standing"])) if entry.get("standing") else None,
        outdated=tuple(entry.get("outdated", ())),
        joined=tuple(entry.get("joined", ())),
        unprepared=tuple(entry.get("unprepared", ())),
        edits=tuple(map(str, entry.get("edits", ()))),
        leaves=bool(entry.get("leaves")),
        untouched=plain(entry.get("untouched", {})),
        drain_time=float(entry.get("drain_time", 0.0)),
        removed=tuple(plain(entry.get("removed", ()))),
    )
