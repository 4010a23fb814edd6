# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""`one_primary`: which election is right if linked directors have different ones, as after a partition. Pure."""

from __future__ import annotations

import math
from collections.abc import Collection
from typing import TYPE_CHECKING, NamedTuple

from .primary_evidence import Position, has_more, has_more_writes

if TYPE_CHECKING:
    from .succession import Record

SPREAD_TIME = 3.0
"""Seconds within which all directors that are not cut off hear of an election."""


class Opinion(NamedTuple):
    """A director's election for a service."""

    record: Record
    tenure: float | None
    """The seconds since the election; None while that primary is out of service."""
    is_master: bool
    """That director has the clients."""


def choose_opinion(local: Opinion, linked: list[Opinion]) -> Opinion | None:
    """Return the opinion that this director should adopt from a linked director; None if it keeps the local one.

    The director that has the clients is right, because they have written to its choice. Otherwise the later term is,
    and then the older choice. But a master that was cut off may have missed a promotion, so refuted opinions drop out.
    """
    opinions = [opinion for opinion in (local, *linked) if opinion.record.primary]
    valid = [opinion for opinion in opinions if not any(_is_refuted(opinion, other) for other in opinions)]
    best = max(valid, key=_rank_opinion, default=local)
    return None if best is local else best


def _is_refuted(opinion: Opinion, other: Opinion) -> bool:
    """Return whether another director's election, or the writes of its clients, prove an opinion wrong."""
    keeps_writes = opinion.is_master and voids(opinion.record, other.record)
    is_deposed = has_deposed(other.record, opinion.record) and not keeps_writes
    # An operator may elect a half that lags. That is heard at once, unlike an election in a partition.
    is_old = opinion.tenure is not None and opinion.tenure > SPREAD_TIME
    is_outrun = is_old and other.is_master and has_outrun(other.record, opinion.record)
    return is_deposed or is_outrun


def _rank_opinion(opinion: Opinion) -> tuple[bool, int, float]:
    """Return a sort key, the highest for the best. A master counts as such only while its primary is in service."""
    if opinion.tenure is None:
        return False, opinion.record.term, -math.inf
    return opinion.is_master, opinion.record.term, opinion.tenure


def has_deposed(record: Record, other: Record) -> bool:
    """Return whether `record` is a later election that has replaced the primary of `other` for good.

    In a pair, a director also elects the other half if it is only cut off itself. That half then gets no writes.
    """
    is_later = record.term > other.term > 0
    if not is_later or other.primary == record.primary:
        return False
    return has_more(record.position, other.position) if record.is_of_pair else other.primary in record.stale


def has_outrun(record: Record, other: Record) -> bool:
    """Return whether the two records name different primaries, and the writes have gone to that of `record`."""
    if other.primary == record.primary:
        return False
    return record.is_lacked_by(other.lineage) if record.is_of_pair else voids(record, other)


def voids(record: Record, later: Record) -> bool:
    """Return whether the primary of a later election has got no writes, and lacks some of the primary of `record`.

    That happens if a server is promoted where no client reaches it. It counts only for a director that is still master.
    """
    return later.is_unused and later.term > record.term and has_more_writes(record.position, later.position)


def has_written_since(record: Record, position: Position | None) -> bool:
    """Return whether the primary has taken writes since it had this position."""
    return not record.is_unused and has_more_writes(record.position, position)


def may_be_split(record: Record, are_heard: Collection[bool]) -> bool:
    """Return whether a director that is cut off may elect another server. are_heard: for each other director."""
    misses_director, is_alone = not all(are_heard), not any(are_heard)
    return misses_director and (record.misses_server or is_alone)


def is_of_master(record: Record, as_master: Record | None, *, is_master: bool) -> bool:
    """Return whether a director is master, or was so in the term of its `record`. as_master: its record then."""
    return is_master or (as_master is not None and as_master.term == record.term)
