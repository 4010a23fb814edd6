# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Answers the tracker process's question for `quorum_of`. Pure."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import TYPE_CHECKING

from ..ipc.messages import Quorums
from ..pool.state import State, is_failing_open

if TYPE_CHECKING:
    from ..plan.checks import Service


def report_quorums(names: Sequence[str], services: Mapping[str, Service], states: Mapping[str, State]) -> Quorums:
    """Serving backup servers count, or the instance would give up the address that they serve."""
    up = {name: name in states and (states[name].quorum_up or states[name].backup_in) for name in names}
    failing_open = (name for name in names if name in states and is_failing_open(services[name].pool, states[name]))
    return Quorums(up, frozenset(failing_open))
