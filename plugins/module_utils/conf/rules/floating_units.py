# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Rules for `run`, and for the notify scripts that it replaces."""

from __future__ import annotations

import os
import re
from collections.abc import Iterator
from typing import TYPE_CHECKING

from ..model import effective, floating_units, track_check

if TYPE_CHECKING:
    from .. import model
    from .context import RuleContext


def units_can_move(context: RuleContext) -> None:
    """A unit belongs to one set of VIPs, of which one host at a time has all."""
    document, owners = context.document, dict[str, str]()
    for block in (each for each in document.vrrp_instances if each.run):
        members = floating_units.list_members(document, block)
        for word in block.run or ():
            if not track_check.UNIT_NAME.match(word):
                help_text = "write each unit as `systemctl list-units` shows it, and several of them as a list"
                context.error("bad-run", f"'{word}' is not the name of a unit", block, "run", help_text=help_text)
            elif (owner := owners.setdefault(track_check.unit_name(word), members[0].name)) != members[0].name:
                message = f"{word} cannot follow both {owner} and {block.name}, which may be on different hosts"
                help_text = "put the instances into one vrrp_sync_group, or give each its own unit"
                context.error("bad-run", message, block, "run", help_text=help_text)
        conflicts = (
            ("active_active, with which all hosts serve", any(each.active_active for each in members)),
            ("finish_timeout, because the unit stops at a move", any(each.finish_timeout for each in members)),
            ("priority 255, whose addresses never leave", any(effective.priority(each) == 255 for each in members)),
        )
        for conflict in (text for text, applies in conflicts if applies):
            context.error("bad-run", f"run does not work with {conflict}", block, "run", help_text="remove one of them")


def tracked_units_are_not_notified(context: RuleContext) -> None:
    """A backup cannot pass the check of an application that only becoming master would start."""
    document = context.document
    blocks: list[model.VrrpInstance | model.VrrpSyncGroup] = [*document.vrrp_instances, *document.vrrp_sync_groups]
    for block in (each for each in blocks if each.notify_master and (each.notify_backup or each.notify_fault)):
        names = getattr(block, "group", None) or (block.name,)
        instances = [each for each in document.vrrp_instances if each.name in names and not each.run]
        for unit in dict.fromkeys(name for each in instances for name in _list_tracked_names(document, each)):
            if _is_told(block.notify_master, "start", unit) and any(
                _is_told(script, "stop", unit) for script in (block.notify_backup, block.notify_fault)
            ):
                message = f"only notify_master starts {unit}, so no backup passes its check and takes the VIP"
                help_text = f"let the agent start and stop {unit}: use its keyword `run` instead of the notify scripts"
                context.warning("started-by-notify", message, block, "notify_master", help_text=help_text, word=0)


def _list_tracked_names(document: model.Document, instance: model.VrrpInstance) -> Iterator[str]:
    """Units, processes, and the last word of scripts such as `pidof haproxy`."""
    yield from (check.unit for check in track_check.list_checks_of(document, instance) if check.unit)
    scripts, processes = ({line.name for line in lines} for lines in (instance.track_script, instance.track_process))
    commands = [each.script.argv[1:] for each in document.vrrp_scripts if each.name in scripts and each.script]
    yield from (words[-1] for words in commands if words)
    yield from (each.process[0] for each in document.vrrp_track_processes if each.name in processes and each.process)


def _is_told(script: model.Script | None, verb: str, unit: str) -> bool:
    """Whether a command has the verb and the unit, as its program or as words of its arguments."""
    words = {os.path.basename(word) for text in (script.argv if script else ()) for word in re.split(r"[\s;&|]", text)}
    is_named = track_check.unit_name(unit) in map(track_check.unit_name, words)
    return is_named and any(verb in word for word in words)


RULES = (units_can_move, tracked_units_are_not_notified)
