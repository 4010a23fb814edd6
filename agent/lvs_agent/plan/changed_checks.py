# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Selects the checks that the guard of a change tries by itself. Pure."""

from __future__ import annotations

from typing import TYPE_CHECKING

from ..checks.protocols.bfd import BfdCheck
from ..checks.protocols.load_agent import AgentCheck
from ..checks.protocols.misc import MiscCheck
from ..checks.protocols.track_file import FileCheck

if TYPE_CHECKING:
    from ..checks.runner_io import Check
    from .checks import Checks, Plan


def can_try(check: Check) -> bool:
    """Return whether a check can run beside the engine. One with data_path needs the engine's kernel settings."""
    if isinstance(check, (AgentCheck, BfdCheck, FileCheck)):
        return False
    return isinstance(check, MiscCheck) or check.endpoint.toward is None


def select(old: Plan, new: Plan, *, has_new_scripts: bool) -> Checks:
    """Return the new and changed checks of the services that both plans have, or that may replace another."""
    known = {key for service in old.services.values() for key in service.keys}
    kept = {name for name, service in new.services.items() if known.intersection(service.keys)}
    if known.difference(key for service in new.services.values() for key in service.keys):
        kept = set(new.services)
    selected = {}
    for key, (schedule, check) in new.checks.items():
        is_new = key not in old.checks or (has_new_scripts and isinstance(check, MiscCheck))
        if is_new and key.service in kept and can_try(check):
            selected[key] = schedule, check
    return selected
