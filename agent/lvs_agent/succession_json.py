# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The elections of `one_primary` as JSON's values, for the disk and the peer link. Pure.

Earlier versions need each key that is read without a default here, and ignore the others.
"""

from __future__ import annotations

from typing import Any

from .primary_evidence import Lineage, Position, make_position
from .succession import HostReport, Record, Witness


def dump_record(record: Record) -> dict[str, Any]:
    """Return a record as JSON's values."""
    return {
        **record._asdict(),
        "lineage": _dump_lineage(record.lineage),
        "former": _dump_lineage(record.former),
        "stale": sorted(record.stale),
        "rejected": " ".join(sorted(record.rejected)),
        "settled": _dump_position(record.settled),
    }


def load_record(document: Any) -> Record:
    """Reverse `dump_record`, and ignore the keys of later versions. Raises TypeError, ValueError, LookupError."""
    return Record(
        primary=str(document["primary"]),
        term=int(document["term"]),
        lineage=_load_lineage(document["lineage"]),
        former=_load_lineage(document["former"]),
        stale=frozenset(map(str, document["stale"])),
        rejected=frozenset(str(document["rejected"]).split()),
        settled=_load_position(document.get("settled")),
        copies=int(document.get("copies", 0)),
        missing=int(document.get("missing", 0)),
        is_unused=bool(document.get("is_unused")),
        misses_server=bool(document.get("misses_server")),
    )


def dump_report(report: HostReport) -> dict[str, Any]:
    """Return a host's report as JSON's values."""
    witness = None
    if report.witness is not None:
        witness = {**report.witness._asdict(), "lineage": _dump_lineage(report.witness.lineage)}
    return {**report._asdict(), "record": dump_record(report.record), "witness": witness}


def load_report(document: Any) -> HostReport:
    """Reverse `dump_report`. It raises what `load_record` does."""
    row, witness = document["witness"], None
    if row is not None:
        flags = {key: bool(row[key]) for key in ("claims", "is_equal", "is_promoted", "is_unasked")}
        witness = Witness(lineage=_load_lineage(row["lineage"]), is_read_only=bool(row.get("is_read_only")), **flags)
    has_peer, has_lagged = bool(document["has_peer"]), bool(document.get("has_lagged"))
    return HostReport(load_record(document["record"]), witness, has_peer, has_lagged)


def _dump_lineage(lineage: Lineage | None) -> dict[str, Any] | None:
    if lineage is None:
        return None
    positions = {"position": _dump_position(lineage.position), "inherited": _dump_position(lineage.inherited)}
    return {**lineage._asdict(), **positions, "sources": list(lineage.sources)}


def _load_lineage(document: Any) -> Lineage | None:
    if document is None:
        return None
    return Lineage(
        name=str(document["name"]),
        sources=tuple(map(str, document["sources"])),
        is_stopped=bool(document["is_stopped"]),
        hides_sources=bool(document["hides_sources"]),
        parent=None if document["parent"] is None else str(document["parent"]),
        system=str(document["system"]),
        timeline=int(document["timeline"]),
        position=_load_position(document.get("position")),
        inherited=_load_position(document.get("inherited")),
        is_connecting=bool(document.get("is_connecting")),
        grant=str(document.get("grant", "")),
        is_durable=bool(document.get("is_durable")),
        is_unlogged=bool(document.get("is_unlogged")),
    )


def _dump_position(position: Position | None) -> dict[str, Any] | None:
    return None if position is None else {**position._asdict(), "counters": dict(position.counters)}


def _load_position(document: Any) -> Position | None:
    if document is None:
        return None
    counters = ((str(stream), int(count)) for stream, count in dict(document["counters"]).items())
    position = make_position(counters, str(document["unit"]), str(document["text"]))
    commits = document.get("commits")
    return position._replace(commits=None if commits is None else int(commits), version=int(document.get("version", 0)))
