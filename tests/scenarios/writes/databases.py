# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Models of replicated databases: their logs, and what they tell a check.

tests/lab/shipped/test_database_models.py compares them with the real ones.
"""

from __future__ import annotations

import itertools
from typing import NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.failure_kind import FailureKind

from lvs_agent.checks.outcome import NO_ROW, Outcome
from lvs_agent.primary_evidence import BYTES, TRANSACTIONS, Lineage, make_position

REFUSED = Outcome(False, "connection refused", kind=FailureKind.REFUSED)
RESYNC_TIME = 5.0
"""Seconds that a Redis primary waits before it sends a full copy."""
_numbers = itertools.count(1)


class Entry(NamedTuple):
    """One record of a log. row: None for the database's own records. number: unique, and rising."""

    origin: str
    number: int
    row: int | None
    time: float


def locate(stream, count):
    return make_position([(stream, count)], BYTES, str(count))


def pass_check(lineage):
    return Outcome(True, "a row", lineage=lineage)


class Database:
    """The verbs are an operator's or a fault's. `source`: the server from which it replicates."""

    is_pair = False

    def __init__(self, number):
        self.number, self.name, self.now = number, "", 0.0
        self.log, self.source, self.is_up = [], None, True
        self.is_broken, self.is_connected, self.lag = False, True, 0.0
        self.create()

    def __repr__(self):
        return f"db{self.number}"

    @property
    def rows(self):
        return {entry.row for entry in self.log} - {None}

    @property
    def is_writable(self):
        return self.is_up and self.source is None

    def write(self, row):
        self.log.append(Entry(self.name, next(_numbers), row, self.now))

    def back_up(self):
        return {**vars(self), "log": list(self.log)}

    def crash(self):
        self.is_up = False

    def stop(self):
        self.is_up = False

    def start(self):
        self.is_up = True

    def promote(self):
        self.source = None

    def create(self):
        """Start without data."""
        self.log, self.source, self.is_up = [], None, True

    def restore(self, backup):
        """Start from a backup of the primary, and follow nobody."""
        self.log, self.source, self.is_up = list(backup["log"]), None, True

    def join(self, source):
        """Start as a replica, from a new copy."""
        self.log, self.source, self.is_up, self.is_broken, self.lag = list(source.log), source, True, False, 0.0

    def replicate(self, *, has_path):
        self.is_connected = bool(self.is_up and self.source and self.source.is_up and has_path and not self.is_broken)
        if self.is_connected:
            self.receive()

    def is_prefix(self):
        theirs = self.source.log
        return len(self.log) <= len(theirs) and (not self.log or theirs[len(self.log) - 1] is self.log[-1])

    def take_due(self, entries):
        self.log += itertools.takewhile(lambda entry: entry.time <= self.now - self.lag, entries)


class Postgresql(Database):
    version = 15

    def create(self):
        super().create()
        self.system, self.timeline, self.replayed = str(next(_numbers)), 1, None
        self.write(None)

    def stop(self):
        if self.is_writable:
            self.write(None)  # the last checkpoint
        super().stop()
        self.replayed = None

    def crash(self):
        if self.is_up:
            self.replayed = len(self.log)
        super().crash()

    def start(self):
        super().start()
        if self.is_writable and self.replayed is not None:
            self.write(None)  # the end of the recovery

    def promote(self):
        super().promote()
        self.timeline, self.replayed = self.timeline + 1, len(self.log)
        self.write(None)

    def restore(self, backup):
        """Every recovery from an archive ends on a new timeline."""
        super().restore(backup)
        self.system, self.timeline = backup["system"], backup["timeline"]
        self.promote()

    def join(self, source):
        super().join(source)
        self.system, self.timeline = source.system, source.timeline

    def receive(self):
        if self.system == self.source.system and self.is_prefix():
            self.timeline = self.source.timeline
            self.take_due(self.source.log[len(self.log) :])

    def tell(self):
        name, position = f"{self.system}/{self.timeline}", locate(self.system, len(self.log))
        if self.source:
            return NO_ROW._replace(lineage=Lineage(sources=(name,), position=position))
        position = position._replace(commits=len(self.rows), version=self.version)
        inherited = None if self.replayed is None else locate(self.system, self.replayed)
        lineage = Lineage(name, system=self.system, timeline=self.timeline, position=position, inherited=inherited)
        return pass_check(lineage)


class Redis(Database):
    """Version 7 or later, with snapshots. A replica throws its data away if its source has another history."""

    def create(self):
        super().create()
        self.saved, self.resync_at = 0, None
        self._rename(is_promoted=False)
        self.former = None

    def _rename(self, *, is_promoted):
        self.former, self.is_promoted = (self.name, len(self.log)), is_promoted
        self.name = f"id{next(_numbers)}"

    def stop(self):
        super().stop()
        self.saved = len(self.log)

    def crash(self):
        super().crash()
        del self.log[self.saved :]

    def start(self):
        super().start()
        if self.source is None:
            self._rename(is_promoted=False)

    def promote(self):
        super().promote()
        self._rename(is_promoted=True)

    def restore(self, backup):
        super().restore(backup)
        self.name, self.saved = backup["name"], len(self.log)
        self._rename(is_promoted=False)

    def join(self, source):
        super().join(source)
        self.name, self.saved, self.resync_at = source.name, len(self.log), None

    def receive(self):
        source = self.source
        is_known = self.name == source.name or (source.former is not None and self.name == source.former[0])
        if is_known and self.is_prefix():
            self.name = source.name
            self.take_due(source.log[len(self.log) :])
        elif self.resync_at is None:
            self.resync_at = self.now + RESYNC_TIME
        elif self.now >= self.resync_at:
            self.join(source)

    def tell(self):
        position = locate(self.name, len(self.log))
        if self.source:
            return NO_ROW._replace(lineage=Lineage(sources=(self.name,), position=position))
        parent, inherited = self.former[0] if self.is_promoted else "", self.former and locate(*self.former)
        return pass_check(Lineage(self.name, parent=parent, position=position, inherited=inherited))


class Mysql(Database):
    """With GTIDs and the check's grant. A replica accepts writes, and takes each transaction that it lacks."""

    @property
    def is_writable(self):
        return self.is_up

    def create(self):
        super().create()
        self._reset()

    def _reset(self):
        self.name = f"uuid{next(_numbers)}"
        self.executed = {entry.origin: entry.number for entry in self.log}

    def write(self, row):
        super().write(row)
        self.executed[self.name] = self.log[-1].number

    def restore(self, backup):
        super().restore(backup)
        self._reset()

    def join(self, source):
        super().join(source)
        self._reset()
        if self.is_pair:
            source.source = self

    def receive(self):
        known = len(self.log)
        self.take_due([entry for entry in self.source.log if entry.number > self.executed.get(entry.origin, 0)])
        self.executed.update((entry.origin, entry.number) for entry in self.log[known:])

    def tell(self):
        sources = (str(self.source.number),) if self.source else ()
        position = make_position(self.executed.items(), TRANSACTIONS, str(len(self.log)))
        is_connecting = bool(sources) and not self.is_connected
        return pass_check(Lineage(str(self.number), sources, position=position, is_connecting=is_connecting))


class MysqlPair(Mysql):
    """Each replicates from the other."""

    is_pair = True


KINDS = {"PostgreSQL": Postgresql, "Redis": Redis, "MySQL": Mysql, "MySQL pair": MysqlPair}
