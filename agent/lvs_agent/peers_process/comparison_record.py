# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The leases and their history as text, which the next peers process continues from. Pure.

Times are those of the monotonic clock, which all processes of a host share.
"""

from __future__ import annotations

import json
from dataclasses import asdict, dataclass, field, replace

from ..peers import lease, yielding
from ..peers.trial import Trials


@dataclass(frozen=True)
class UnitState:
    """Both sides of the leases of one unit."""

    granted: yielding.State = field(default_factory=yielding.State)
    held: lease.State = field(default_factory=lease.State)


def dump_state(state: UnitState) -> str:
    """Return the record of a unit; '' if there is nothing to keep. Trials begin anew."""
    kept = replace(state, granted=replace(state.granted, trials=Trials(), was_serving=False))
    return "" if kept == UnitState() else json.dumps(asdict(kept), default=sorted)


def load_state(text: str) -> UnitState:
    """Read a record. After one of another form the file decides, until the directors have compared again."""
    try:
        record = json.loads(text, object_hook=_restore_sets)
        granted, held = record["granted"], record["held"]
        grant = None if granted["grant"] is None else yielding.Grant(**granted["grant"])
        own = None if held["lease"] is None else lease.Lease(**held["lease"])
        history, debt = yielding.History(**granted["history"]), lease.Debt(**held["debt"])
    except (ValueError, TypeError, LookupError):
        return UnitState()
    return UnitState(yielding.State(grant, history), lease.State(own, debt, bool(held.get("is_lender"))))


def _restore_sets(fields: dict[str, object]) -> dict[str, object]:
    return {key: frozenset(value) if isinstance(value, list) else value for key, value in fields.items()}
