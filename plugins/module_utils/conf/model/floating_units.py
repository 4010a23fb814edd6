# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What `run` means: which units an instance has, and what is tracked of them only on the host that runs them."""

from __future__ import annotations

from typing import TYPE_CHECKING

from . import track_check

if TYPE_CHECKING:
    from .document import Document
    from .track import VrrpTrackCheck
    from .vrrp import VrrpInstance


def list_members(document: Document, instance: VrrpInstance) -> list[VrrpInstance]:
    """The instances of its sync group, at least itself."""
    groups = (group.group for group in document.vrrp_sync_groups if group.group and instance.name in group.group)
    names = next(groups, (instance.name,))
    return [each for each in document.vrrp_instances if each.name in names]


def list_units(document: Document, instance: VrrpInstance | None = None) -> tuple[str, ...]:
    """The full names, in their order, of the units of an instance and its sync group; or of the whole file."""
    instances = document.vrrp_instances if instance is None else list_members(document, instance)
    return tuple(dict.fromkeys(track_check.unit_name(word) for each in instances for word in each.run or ()))


def list_watchers(document: Document, units: tuple[str, ...]) -> set[tuple[str, str]]:
    """The kind and name of each object that can only pass where these units run, if their instance tracks it.

    Nobody knows what a script asks, and it may tell which host has the data. So it counts only as a check of health.
    """
    watchers = {("check", each.name) for each in document.vrrp_track_checks if _asks_application(each, units)}
    watchers |= {("script", each.name) for each in document.vrrp_scripts if each.yield_on_failure}
    return watchers | {("process", each.name) for each in document.vrrp_track_processes}


def _asks_application(block: VrrpTrackCheck, units: tuple[str, ...]) -> bool:
    if block.one_primary:
        return False
    if block.unit is not None and track_check.unit_name(block.unit) in units:
        return True
    local = (None, track_check.LOCAL_ADDRESS, "::1")
    return any(getattr(check, "connect_ip", None) in local for check in block.checks)
