# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Rules for names: each must be defined once, defined before it is used, and used."""

from __future__ import annotations

from collections.abc import Sequence
from typing import TYPE_CHECKING

from .. import model
from ..kinds.fields import Declared
from ..suggest import nearest

if TYPE_CHECKING:
    from ..kinds.fields import Declared
    from .context import RuleContext

# attribute of Document, keyword
_NAMED = (
    ("vrrp_instances", "vrrp_instance"),
    ("vrrp_sync_groups", "vrrp_sync_group"),
    ("vrrp_scripts", "vrrp_script"),
    ("track_files", "track_file"),
    ("vrrp_track_processes", "vrrp_track_process"),
    ("vrrp_track_checks", "vrrp_track_check"),
    ("bfd_instances", "bfd_instance"),
    ("track_groups", "track_group"),
    ("virtual_server_groups", "virtual_server_group"),
)
_SKIPPED = ("vrrp_instance", "vrrp_sync_group", "track_group")
_ANYWHERE = ("bfd_instance", "vrrp_track_check")  # these can be defined after their use
# attribute of instances and sync groups, where its names are defined, keyword of the definition
_TRACKED = (
    ("track_script", "vrrp_scripts", "vrrp_script"),
    ("track_file", "track_files", "track_file"),
    ("track_process", "vrrp_track_processes", "vrrp_track_process"),
    ("track_check", "vrrp_track_checks", "vrrp_track_check"),
    ("track_bfd", "bfd_instances", "bfd_instance"),
)


def names_are_defined_once(context: RuleContext) -> None:
    """A second block with the same name has no effect."""
    for attribute, keyword in _NAMED:
        seen: dict[str, Declared] = {}
        for block in getattr(context.document, attribute):
            if block.name in seen:
                help_text = f"the first is in line {context.line(seen[block.name])}"
                message = f"{keyword} {block.name} is defined twice: keepalived skips the second one"
                # for other blocks, keepalived uses the first one and does not report the second
                find = context.tolerated if keyword in _SKIPPED else context.warning
                find("duplicate-name", message, block, help_text=help_text)
            seen.setdefault(block.name, block)


def unknown(
    context: RuleContext,
    kind: str,
    name: str,
    defined: Sequence[str],
    block: Declared,
    attribute: str,
    item: int | None,
) -> None:
    """Report an unknown name, unless a block of this kind could not be parsed, which has its own finding."""
    if context.dropped(next(home for home, keyword in _NAMED if keyword == kind)):
        context.leave_out(block, attribute, item)
        return
    suggestion = nearest(name, defined)
    if suggestion:
        help_text = f"did you mean '{suggestion}'?"
    else:
        help_text = f"this file defines {', '.join(defined[:5])}" if defined else f"there is no {kind} in this file"
    report = context.error if kind == "vrrp_track_check" else context.tolerated  # keepalived never sees that line
    report("unknown-name", f"there is no {kind} '{name}'", block, attribute, help_text=help_text, item=item)


def tracked_objects_are_defined(context: RuleContext) -> None:
    """Instances and sync groups can only track objects that are defined before them, because keepalived reads the file
    once."""
    document = context.document
    for block in (*document.vrrp_instances, *document.vrrp_sync_groups):
        for attribute, home, keyword in _TRACKED:
            defined = {one.name: one for one in reversed(getattr(document, home))}
            for position, track in enumerate(getattr(block, attribute)):
                if track.name not in defined:
                    unknown(context, keyword, track.name, list(defined), block, attribute, position)
                elif keyword not in _ANYWHERE and context.place(defined[track.name]) > context.place(block):
                    line = context.line(defined[track.name])
                    message = f"{keyword} {track.name} is defined after it is used: keepalived does not find it"
                    help_text = f"move the block from line {line} before this one"
                    context.tolerated("defined-later", message, block, attribute, help_text=help_text, item=position)


def objects_are_tracked_once(context: RuleContext) -> None:
    """If an object is in a list twice, the second line is ignored."""
    document = context.document
    for block in (*document.vrrp_instances, *document.vrrp_sync_groups):
        for attribute in ("track_interface", *(names[0] for names in _TRACKED)):
            seen: set[str] = set()
            for position, track in enumerate(getattr(block, attribute)):
                if track.name in seen:
                    context.warning(
                        "duplicate-track", f"{track.name} is tracked already", block, attribute, item=position
                    )
                seen.add(track.name)


def groups_track_what_their_members_do_not(context: RuleContext) -> None:
    """If a sync group and its member track the same object, one of them is ignored. An instance always tracks its
    interface."""
    members = {instance.name: instance for instance in context.document.vrrp_instances}
    for group in context.document.vrrp_sync_groups:
        for attribute in ("track_interface", *(names[0] for names in _TRACKED)):
            for position, track in enumerate(getattr(group, attribute)):
                for name in group.group or ():
                    own = members.get(name)
                    tracked = {one.name for one in getattr(own, attribute)} if own is not None else set()
                    if own is not None and attribute == "track_interface" and not own.dont_track_primary:
                        tracked.add(own.interface)
                    if track.name in tracked:
                        message = f"{track.name} is tracked by vrrp_instance {name} too: one of them is ignored"
                        context.warning("duplicate-track", message, group, attribute, item=position)
                        break


def groups_have_their_instances(context: RuleContext) -> None:
    """The members of sync groups and track groups must exist, and an instance can be in only one sync group."""
    document = context.document
    defined = [instance.name for instance in document.vrrp_instances]
    group_by_instance: dict[str, str] = {}
    groups: tuple[model.VrrpSyncGroup | model.TrackGroup, ...] = document.vrrp_sync_groups + document.track_groups
    for group in groups:
        sync = isinstance(group, model.VrrpSyncGroup)
        members: set[str] = set()
        for position, name in enumerate(group.group or ()):
            if name not in defined:
                unknown(context, "vrrp_instance", name, defined, group, "group", position)
            elif name in members:
                message = f"{name} is in the group already"
                context.warning("duplicate-member", message, group, "group", item=position)
            elif sync and name in group_by_instance:
                message = f"{name} is in sync group {group_by_instance[name]} already"
                help_text = "an instance can be in only one sync group"
                context.tolerated("two-groups", message, group, "group", help_text=help_text, item=position)
            members.add(name)
            if sync:
                group_by_instance.setdefault(name, group.name)


def groups_have_two_members(context: RuleContext) -> None:
    """A sync group needs at least two members."""
    for group in context.document.vrrp_sync_groups:
        if group.group == ():
            message = f"the group of {group.name} is empty: keepalived removes it"
            context.tolerated("empty-group", message, group, "group", whole=True)
        elif group.group is not None and len(group.group) == 1:
            context.warning("lonely-group", f"sync group {group.name} has a single member", group, "group")


def definitions_are_used(context: RuleContext) -> None:
    """Report scripts, files, processes and groups that are not used."""
    document = context.document
    blocks = (*document.vrrp_instances, *document.vrrp_sync_groups)
    files = {check.track_file for check in context.named_checks() if isinstance(check, model.FileCheck)}
    for attribute, home, keyword in _TRACKED[:-1]:
        used = {track.name for block in blocks for track in getattr(block, attribute)}
        defined = [block.name for block in getattr(document, home)]
        used |= {nearest(name, defined) for name in used if name not in defined}
        for block in getattr(document, home):
            if block.name not in used and not (keyword == "track_file" and block.name in files):
                context.warning("unused", f"{keyword} {block.name} is defined but never tracked", block)
    groups = {server.group for server in document.virtual_servers}
    defined = [group.name for group in document.virtual_server_groups]
    groups |= {nearest(name, defined) for name in groups if name is not None and name not in defined}
    for group in document.virtual_server_groups:
        if group.name not in groups:
            context.warning("unused", f"virtual_server_group {group.name} is defined but never used", group)


def servers_have_their_groups(context: RuleContext) -> None:
    """The names in virtual_server group, FILE_CHECK, BFD_CHECK and static track_group must exist."""
    document = context.document
    groups = [group.name for group in document.virtual_server_groups]
    files = [one.name for one in document.track_files]
    sessions = [one.name for one in document.bfd_instances]
    for server in document.virtual_servers:
        if server.group is None or server.group in groups:
            continue
        if context.dropped("virtual_server_groups"):
            context.leave_out(server)
        else:
            suggestion = nearest(server.group, groups)
            help_text = f"did you mean '{suggestion}'?" if suggestion else "this file defines no group of that name"
            message = f"there is no virtual_server_group '{server.group}'"
            context.tolerated("unknown-name", message, server, help_text=help_text, word=2)
    for check in context.named_checks():
        if isinstance(check, model.FileCheck) and check.track_file is not None and check.track_file not in files:
            unknown(context, "track_file", check.track_file, files, check, "track_file", None)
        if isinstance(check, model.BfdCheck) and check.name is not None and check.name not in sessions:
            unknown(context, "bfd_instance", check.name, sessions, check, "name", None)


def static_groups_exist(context: RuleContext) -> None:
    """The track_group of static addresses, routes and rules must exist."""
    document = context.document
    defined = [group.name for group in document.track_groups]
    for attribute in ("static_ipaddress", "static_routes", "static_rules"):
        for position, item in enumerate(getattr(document, attribute)):
            if item.track_group is not None and item.track_group not in defined:
                unknown(context, "track_group", item.track_group, defined, document, attribute, position)


def sync_daemon_has_its_instance(context: RuleContext) -> None:
    """The instance in lvs_sync_daemon must exist."""
    glob = context.document.global_defs
    if glob is None or glob.lvs_sync_daemon is None or glob.lvs_sync_daemon.instance is None:
        return
    defined = [instance.name for instance in context.document.vrrp_instances]
    name = glob.lvs_sync_daemon.instance
    if name not in defined:
        suggestion = nearest(name, defined)
        help_text = (
            f"did you mean '{suggestion}'?" if suggestion else "without it the daemon runs as both master and backup"
        )
        message = f"there is no vrrp_instance '{name}'"
        context.tolerated("unknown-name", message, glob, "lvs_sync_daemon", help_text=help_text)


RULES = (
    names_are_defined_once,
    tracked_objects_are_defined,
    objects_are_tracked_once,
    groups_track_what_their_members_do_not,
    groups_have_their_instances,
    groups_have_two_members,
    definitions_are_used,
    servers_have_their_groups,
    static_groups_exist,
    sync_daemon_has_its_instance,
)
