# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""KEEPALIVED-MIB, VRRP: the tracked objects, and the routers and groups that track them. Pure."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import TYPE_CHECKING, Any, NamedTuple

from ..monitoring.keepalived_text import script_command, script_path
from ..snmp.agentx import Kind, Oid
from ..snmp.tree import Column, Rows, nested, numbered
from .vrrp_tables import ROOT, groups

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model

    from .snapshot import Snapshot

_MILLION = 1000000


class TrackedObject(NamedTuple):
    """A tracked script, file, process or BFD session: its block and its present verdict."""

    block: Any
    status: Mapping[str, object]

    @property
    def weight(self) -> int:
        """Its own weight."""
        return self.block.weight.weight if self.block.weight else 0

    @property
    def reverse(self) -> bool:
        """Whether it counts the other way round."""
        return bool(self.block.weight and self.block.weight.reverse)


def _result(one: TrackedObject) -> int:
    """1: not known yet, 2: bad, 3: good, 5: bad since the start because of init_fail."""
    verdict = one.status.get("verdict")
    if verdict in ("up", "down"):
        return 3 if verdict == "up" else 5 if one.block.init_fail and "last" not in one.status else 2
    return 1


SCRIPTS = (
    Column(2, Kind.OCTETS, lambda t: t.block.name),
    Column(3, Kind.OCTETS, lambda t: script_command(t.block.script)),
    Column(4, Kind.INTEGER, lambda t: int(t.block.interval or 1)),
    Column(5, Kind.INTEGER, lambda t: t.weight),
    Column(6, Kind.INTEGER, _result),
    Column(7, Kind.GAUGE, lambda t: t.block.rise or 1),
    Column(8, Kind.GAUGE, lambda t: t.block.fall or 1),
    Column(9, Kind.INTEGER, lambda t: t.reverse),
    Column(10, Kind.OCTETS, lambda t: script_path(t.block.script)),
    Column(11, Kind.GAUGE, lambda t: round((t.block.interval or 1) * _MILLION)),
    Column(12, Kind.GAUGE, lambda t: round((t.block.timeout or 0) * _MILLION)),
)
FILES = (
    Column(2, Kind.OCTETS, lambda t: t.block.name),
    Column(3, Kind.OCTETS, lambda t: t.block.file),
    Column(4, Kind.INTEGER, lambda t: _as_integer(t.status.get("verdict"))),
    Column(5, Kind.INTEGER, lambda t: t.weight if t.block.weight else 1),
    Column(6, Kind.INTEGER, lambda t: t.reverse),
)
SESSIONS = (
    Column(2, Kind.OCTETS, lambda t: t.block.name),
    Column(3, Kind.INTEGER, lambda t: int(t.status.get("verdict") == "up")),
    Column(4, Kind.INTEGER, lambda t: t.weight),
    Column(5, Kind.INTEGER, lambda t: t.reverse),
)
_MATCHES = {None: 0, "exact": 1, "partial": 2, "initial": 3}
PROCESSES = (
    Column(2, Kind.OCTETS, lambda t: t.block.name),
    Column(3, Kind.OCTETS, lambda t: t.block.process[0]),
    Column(4, Kind.OCTETS, lambda t: " ".join(t.block.process[1:])),
    Column(5, Kind.INTEGER, lambda t: _MATCHES[t.block.param_match]),
    Column(6, Kind.INTEGER, lambda t: t.weight),
    Column(7, Kind.INTEGER, lambda t: t.reverse),
    Column(8, Kind.GAUGE, lambda t: t.block.quorum or 1),
    Column(9, Kind.INTEGER, lambda t: -1 if t.block.quorum_max is None else t.block.quorum_max),
    Column(10, Kind.GAUGE, lambda t: round((t.block.fork_delay or t.block.delay or 0) * _MILLION)),
    Column(11, Kind.GAUGE, lambda t: round((t.block.terminate_delay or t.block.delay or 0) * _MILLION)),
    Column(12, Kind.INTEGER, lambda t: bool(t.block.full_command)),
    Column(13, Kind.INTEGER, lambda t: t.status.get("processes", 0)),
    Column(14, Kind.INTEGER, lambda t: t.status.get("verdict") == "up"),
)


def _as_integer(verdict: str | None) -> int:
    try:
        return int(verdict or 0)
    except ValueError:  # not known yet
        return 0


class Use(NamedTuple):
    """One track_* line of a virtual router or group, with the tracked object.

    keepalived shows the line's weight of scripts and interfaces only, and the object's own weight of all others.
    """

    line: model.Track
    block: Any
    by_line: bool

    @property
    def weight(self) -> int:
        """The weight that keepalived shows."""
        own = getattr(self.block, "weight", None)
        return self.line.weight if self.by_line and self.line.weight is not None else own.weight if own else 0

    @property
    def reverse(self) -> bool:
        """Whether it counts the other way round."""
        own = getattr(self.block, "weight", None)
        return bool(self.line.reverse if self.by_line and self.line.reverse is not None else own and own.reverse)


_USES = (
    Column(2, Kind.OCTETS, lambda u: u.line.name),
    Column(3, Kind.INTEGER, lambda u: u.weight),
    Column(4, Kind.INTEGER, lambda u: u.reverse),
)
_INTERFACES = tuple(column._replace(number=column.number - 1) for column in _USES)
"""The columns for interfaces, where the name is the first one."""


def tables(snapshot: Snapshot) -> list[tuple[Oid, Sequence[Column], Rows]]:
    """The tables about tracking."""
    document = snapshot.document
    blocks_by_kind: Mapping[str, Sequence[Any]] = {
        # as in keepalived, scripts and files that no virtual router tracks are left out
        "script": [each for each in document.vrrp_scripts if f"script {each.name}" in snapshot.tracking],
        "file": [each for each in document.track_files if f"file {each.name}" in snapshot.tracking],
        "bfd": document.bfd_instances,
        "process": document.vrrp_track_processes,
    }
    own = {"script": (9, SCRIPTS), "file": (13, FILES), "bfd": (18, SESSIONS), "process": (21, PROCESSES)}
    result: list[tuple[Oid, Sequence[Column], Rows]] = []
    for kind, (number, columns) in own.items():
        rows = numbered(
            TrackedObject(block, snapshot.tracking.get(f"{kind} {block.name}", {})) for block in blocks_by_kind[kind]
        )
        result.append(((*ROOT, number, 1), columns, rows))
    routers = [each.block for each in snapshot.instances]
    members = [each.block for each in groups(snapshot)]
    for kind, of_router, of_group in (
        ("interface", 4, 14),
        ("script", 5, 15),
        ("file", 12, 16),
        ("bfd", 17, 19),
        ("process", 20, 22),
    ):
        columns = _INTERFACES if kind == "interface" else _USES
        blocks = {block.name: block for block in blocks_by_kind.get(kind, ())}
        by_line = kind in ("interface", "script")
        for number, trackers in ((of_router, routers), (of_group, members)):
            lines = (getattr(each, f"track_{kind}") for each in trackers)
            uses = ([Use(line, blocks.get(line.name), by_line) for line in each] for each in lines)
            result.append(((*ROOT, number, 1), columns, nested(uses)))
    return result
