# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plans what virtual routers track: vrrp_script, track_file, vrrp_track_process, track_*. Pure."""

from __future__ import annotations

from collections.abc import Hashable, Mapping
from collections.abc import Set as AbstractSet
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective

from ..vrrp.fitness import NO_PATIENCE, Patience, make_patience
from ..vrrp.process import Pattern, Quorum
from ..vrrp.track import Tracked
from . import bfd as plan_bfd

if TYPE_CHECKING:
    from .bfd import BfdPeer


@dataclass(frozen=True)
class TrackScript:
    """One tracked vrrp_script; `interval` and `timeout` in seconds."""

    name: str
    argv: tuple[str, ...]
    user: str | None
    group: str | None
    interval: float
    timeout: float
    rise: int
    fall: int
    init_fail: bool
    patience: Patience = NO_PATIENCE
    primary_timeout: float | None = None
    """Only with one_primary."""
    has_same_data: bool = False


@dataclass(frozen=True)
class TrackFile:
    """One track_file; `initial` is written at start if the file is missing, or always with `overwrite`."""

    path: str
    initial: int | None = None
    overwrite: bool = False


@dataclass(frozen=True)
class TrackProcess:
    """One vrrp_track_process."""

    pattern: Pattern
    quorum: Quorum


class LeftOut(NamedTuple):
    """A line of track_script whose script cannot be run on this host."""

    tracked: Tracked
    reason: str


@dataclass(frozen=True)
class Tracks:
    """All tracked objects by name."""

    scripts: Mapping[str, TrackScript] = field(default_factory=dict)
    files: Mapping[str, TrackFile] = field(default_factory=dict)
    processes: Mapping[str, TrackProcess] = field(default_factory=dict)
    bfd_sessions: Mapping[str, BfdPeer] = field(default_factory=dict)
    checks: frozenset[str] = frozenset()
    """The names of vrrp_track_checks, which the tracker process runs."""
    left_out: Mapping[str, tuple[LeftOut, ...]] = field(default_factory=dict)
    """By instance. They are only shown in the status."""
    traits: Mapping[tuple[str, str], Hashable] = field(default_factory=dict)
    """By kind and name: what an object examines, by which it is recognised under another name."""


def plan(document: model.Document, used: AbstractSet[tuple[str, str]]) -> Tracks:
    """Make the plan. used: the tracked objects as (kind, name)."""
    scripts = {each.name: _track_script(document, each) for each in document.vrrp_scripts}
    files = {each.name: _track_file(each) for each in document.track_files if each.file}
    processes = {each.name: _track_process(each) for each in document.vrrp_track_processes if each.process}
    sessions = {name for kind, name in used if kind == "bfd"}
    traits: dict[tuple[str, str], Hashable] = {("script", name): script.argv for name, script in scripts.items()}
    traits.update({("process", name): process.pattern for name, process in processes.items()})
    traits.update({("bfd", block.name): block.neighbor_ip for block in document.bfd_instances})
    for block in document.vrrp_track_checks:
        traits["check", block.name] = (block.checks, block.unit, block.quorum_of)
    return Tracks(
        {name: each for name, each in scripts.items() if ("script", name) in used},
        {name: each for name, each in files.items() if ("file", name) in used},
        {name: each for name, each in processes.items() if ("process", name) in used},
        plan_bfd.bfd_sessions(document, sessions | plan_bfd.list_checked_sessions(document) if sessions else sessions),
        frozenset(name for kind, name in used if kind == "check"),
        traits={key: (key[0], trait) for key, trait in traits.items() if key in used},
    )


def list_left_out(document: model.Document, reasons: Mapping[str, str]) -> dict[str, tuple[LeftOut, ...]]:
    """What each instance or its sync group tracks of the scripts that cannot be run. reasons: by their names."""
    groups = {name: group for group in document.vrrp_sync_groups for name in group.group or ()}
    left_out = {}
    for block in document.vrrp_instances:
        lines = (
            *list_tracked_objects(document, block),
            *(list_tracked_objects(document, groups[block.name]) if block.name in groups else ()),
        )
        scripts = dict.fromkeys(each for each in lines if each.kind == "script" and each.name in reasons)
        left_out[block.name] = tuple(LeftOut(each, reasons[each.name]) for each in scripts)
    return left_out


def plan_checked_files(document: model.Document) -> dict[str, TrackFile]:
    """Return by name the files that the checker initialises: all but those of the VRRP process."""
    blocks: list[model.VrrpInstance | model.VrrpSyncGroup] = [*document.vrrp_instances, *document.vrrp_sync_groups]
    tracked = {line.name for block in blocks for line in block.track_file}
    return {
        block.name: _track_file(block) for block in document.track_files if block.file and block.name not in tracked
    }


def _track_file(block: model.TrackFile) -> TrackFile:
    words = block.init_file
    if words is None:
        return TrackFile(block.file or "")
    numbers = [int(word, 0) for word in words if word != "overwrite"]
    return TrackFile(block.file or "", numbers[0] if numbers else 0, "overwrite" in words)


def _track_process(block: model.VrrpTrackProcess) -> TrackProcess:
    maximum = block.quorum_max
    minimum = block.quorum if block.quorum is not None else 0 if maximum == 0 else 1
    fork = block.delay if block.fork_delay is None else block.fork_delay
    end = block.delay if block.terminate_delay is None else block.terminate_delay
    return TrackProcess(
        Pattern(block.process or ("",), block.param_match or "", bool(block.full_command)),
        Quorum(minimum, maximum, fork or 0.0, end or 0.0),
    )


def _track_script(document: model.Document, block: model.VrrpScript) -> TrackScript:
    script = block.script or model.Script(())
    user, group = script.user, script.group
    owner = block.user or effective.global_defs(document).script_user
    if user is None and owner is not None:
        user, group = owner.user, owner.group
    return TrackScript(
        name=block.name,
        argv=script.argv,
        user=user,
        group=group,
        interval=1.0 if block.interval is None else block.interval,
        timeout=effective.script_timeout(block),
        rise=block.rise or 1,
        fall=block.fall or 1,
        init_fail=bool(block.init_fail),
        patience=make_patience(block.yield_after, effective.script_timeout(block)),
        primary_timeout=effective.primary_timeout(block) if block.one_primary else None,
        has_same_data=bool(block.same_data),
    )


def with_carriers(
    tracked: tuple[Tracked, ...],
    block: model.VrrpInstance,
    own_interfaces: AbstractSet[str],
    others: tuple[str, ...] = (),
) -> tuple[Tracked, ...]:
    """Add the interfaces of the instance's addresses, routes and rules. As in keepalived the loss of one is a fault,
    whatever its weight in track_interface. Excluded are the instance's own interface, which is always tracked, and our
    own interfaces (`own_interfaces`), which are up only while it is MASTER. others: the interfaces of static objects in
    its track_groups.
    """
    others = tuple(name for name in others if block.dont_track_primary or name != block.interface)
    carriers = [name for name in dict.fromkeys((*_carriers(block), *others)) if name not in own_interfaces]
    weighted = tuple(each for each in tracked if each.kind != "interface" or each.name not in carriers)
    return (*weighted, *(Tracked("interface", name, 0) for name in carriers))


def _carriers(block: model.VrrpInstance) -> tuple[str, ...]:
    """The interfaces of its addresses, routes and rules. Its own interface counts only for routes and rules, and only
    with dont_track_primary.
    """
    own = "" if block.dont_track_primary else block.interface
    devices = [line.dev for line in block.all_addresses if not line.no_track]
    devices = [name for name in devices if name != block.interface]
    devices += (line.dev for line in block.virtual_routes if not line.no_track and line.dev != own)
    rules = (line for line in block.virtual_rules if not line.no_track)
    devices += (name for line in rules for name in (line.iif, line.oif) if name != own)
    return tuple(name for name in dict.fromkeys(devices) if name)


def list_tracked_objects(
    document: model.Document, block: model.VrrpInstance | model.VrrpSyncGroup
) -> tuple[Tracked, ...]:
    """The objects that a vrrp_instance or vrrp_sync_group tracks; the default weight is that of the named block."""
    own = getattr(block, "interface", None)  # dont_track_primary alone decides about it, as in keepalived
    others = (line for line in block.track_interface if line.name != own)
    objects = [Tracked("interface", line.name, line.weight or 0, bool(line.reverse)) for line in others]
    kinds = (
        ("script", block.track_script, document.vrrp_scripts, model.TrackWeight(0)),
        ("file", block.track_file, document.track_files, model.TrackWeight(1)),
        ("process", block.track_process, document.vrrp_track_processes, model.TrackWeight(0)),
        ("check", block.track_check, document.vrrp_track_checks[::-1], model.TrackWeight(0)),
        ("bfd", block.track_bfd, document.bfd_instances, model.TrackWeight(0)),
    )
    yielding = effective.list_yielding(document)
    patient = {("script", each.name) for each in document.vrrp_scripts if each.yield_after}
    patient |= {("check", each.name) for each in document.vrrp_track_checks if each.yield_after}
    for kind, lines, declared, otherwise in kinds:
        weights = {each.name: each.weight for each in declared}
        for line in lines:
            own = weights.get(line.name) or otherwise
            weight = own.weight if line.weight is None else line.weight
            reverse = own.reverse if line.reverse is None else line.reverse
            key = kind, line.name
            objects.append(Tracked(*key, weight, reverse, yields=key in yielding, is_patient=key in patient))
    return tuple(objects)
