# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The notes of `lvs-agent check` and the roles on VIPs that the comparison of linked directors does not move. Pure."""

from __future__ import annotations

from dataclasses import replace
from typing import Callable

from ansible_collections.lvs.cluster.plugins.module_utils.conf import NOTE, Finding, model
from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective

NOT_COMPARED = "not-compared"


def note_obstacles(
    document: model.Document, path: str, place: Callable[[list[Finding]], list[Finding]]
) -> list[Finding]:
    """Return a note for each obstacle in a valid file. place: finds the line that each message names."""
    if not effective.global_defs(document).peers or not document.virtual_servers:
        return []
    from ..plan import checks, units  # noqa: PLC0415 - only a file with the link waits for them

    obstacles = units.plan_units(document, checks.plan(document, with_checks=False).services).obstacles
    subjects = [Finding(NOTE, NOT_COMPARED, f"vrrp_instance {one.instance}", "", path, 1, 0, "") for one in obstacles]
    notes = []
    for note, obstacle in zip(place(subjects), obstacles):
        message = f"{note.message} does not move to a director that serves more: {obstacle.cause}"
        notes.append(replace(note, message=message, help=f"{obstacle.remedy}; or set peer_compare off"))
    return notes
