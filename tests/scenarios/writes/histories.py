# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Histories: what happens to the databases and their hosts, while a client writes numbered rows through the VIP.

A server that acknowledges a row must have all earlier ones. `World.excuse` has the only exceptions.
"""

import contextlib
import itertools
import random
from typing import NamedTuple

from ..test_one_primary import UNREACHABLE
from .databases import KINDS, REFUSED, RESYNC_TIME, Redis
from .directors import STEP, Agents, FloatingIp, Service

LAST_MOMENT = 3.5
"""Seconds of the primary's last rows that another server may lack: the agent's moment, and the time between checks."""
OUTLIVED_ROWS = 6
"""A promotion is no word of an operator any more if the primary has acknowledged so many rows beside it."""
CHECK_TIME, RECOVERY_TIME, LAG = 1.5, 10.0, 6.0
VERBS = {
    "crash": 3, "stop": 2, "start": 4, "restart": 2, "promote": 5, "restore": 3, "wipe": 2, "rejoin": 3, "back up": 1,
    "break": 3, "lag": 2, "mend": 1, "reboot": 1, "power cut": 1, "partition": 2, "heal": 3,
}  # fmt: skip
"""With their weights."""


class Event(NamedTuple):
    """seconds: until the next one."""

    verb: str
    server: int = 0
    seconds: float = 8.0


class History(NamedTuple):
    kind: str
    is_floating: bool
    count: int
    events: tuple[Event, ...]


class LostRowsError(AssertionError):
    pass


def generate(seed, *, count=None):
    draw = random.Random(seed)
    kind = draw.choice(list(KINDS))
    count = count or (2 if KINDS[kind].is_pair else draw.choice((2, 2, 3)))
    verbs = draw.choices(list(VERBS), list(VERBS.values()), k=draw.randint(3, 8))
    events = (Event(verb, draw.randrange(count), draw.choice((1, 4, 8, 8, 20))) for verb in verbs)
    return History(kind, draw.random() < 0.5, count, tuple(events))


class World:
    """isolated: the host that is cut off from the others and from the client. writer: it acknowledged the last row."""

    def __init__(self, history):
        self.history, self.now, self.isolated, self.directors = history, 0.0, None, None
        self.databases = [KINDS[history.kind](number) for number in range(1, history.count + 1)]
        self.writer = self.databases[0]
        for database in self.databases[1:]:
            database.join(self.writer)
        self.backup, self._rows = self.writer.back_up(), itertools.count()
        self.acknowledged, self.written_at = {}, 0.0
        """The time of each row that must not be lost."""
        self.promoted = {}
        """By server: how many rows another has acknowledged since an operator's word for it."""
        self.chosen = None
        """The server of the last `elect` or `takeover`."""
        self._down_at, self._isolated_at = {}, {}

    def has_path(self, one, other):
        return (one == self.isolated) is (other == self.isolated)

    def ask(self, director, index):
        if not self.has_path(director, index):
            return UNREACHABLE
        return self.databases[index].tell() if self.databases[index].is_up else REFUSED

    def run(self, seconds, *, is_writing=True):
        for _step in range(round(seconds / STEP)):
            self.now += STEP
            for index, database in enumerate(self.databases):
                database.now = self.now
                if not database.is_up:
                    self._down_at[database] = self.now
                if index == self.isolated:
                    self._isolated_at[database] = self.now
                database.replicate(has_path=database.source and self.has_path(index, database.source.number - 1))
            for index in self.directors.step():
                if is_writing and self.databases[index].is_writable and self._is_checked(self.databases[index]):
                    self._write(self.databases[index])

    def _is_checked(self, database):
        """Return False in the two moments in which no check can have seen what the client reaches.

        A service leaves the clients with a silent primary. And a master that returns from a partition meets no other
        master if the new primary is down.
        """
        has_returned = self.now <= self._down_at.get(database, 0) + CHECK_TIME and not self.history.is_floating
        is_unopposed = self.now <= self._isolated_at.get(database, 0) + CHECK_TIME and not self._is_present(self.writer)
        return not (has_returned or is_unopposed)

    def _is_present(self, database):
        return self.now > max(self._down_at.get(database, 0), self._isolated_at.get(database, 0)) + 2 * CHECK_TIME

    def _write(self, database):
        missing = self.acknowledged.keys() - database.rows
        if lost := sorted(row for row in missing if not self.excuse(row, database)):
            raise LostRowsError(f"at {self.now} s, {database} takes a write, and lacks {len(lost)} acknowledged rows")
        for row in missing:
            del self.acknowledged[row]
        database.write(row := next(self._rows))
        self.acknowledged[row], self.writer, self.written_at = self.now, database, self.now
        self.promoted.pop(database, None)
        for other in [other for other in self.promoted if other.is_up and not self._is_isolated(other)]:
            self.promoted[other] += 1
            if self.promoted[other] > OUTLIVED_ROWS:
                del self.promoted[other]

    def _is_isolated(self, database):
        return database.number - 1 == self.isolated

    def excuse(self, row, database):
        """Return why a server may get writes without this row, or ''."""
        if database in self.promoted and not self._must_stay(row, database):
            return "an operator has promoted it"
        if self.acknowledged[row] >= self.written_at - LAST_MOMENT:
            return "replication is asynchronous"
        keepers = self.databases
        if isinstance(database, Redis):  # it waits only for the replicas that it had: one that returns is overwritten
            was_alone = self.now <= self._isolated_at.get(database, 0) + RESYNC_TIME
            keepers = [one for one in keepers if self._is_present(one) and not was_alone]
        return "" if any(row in one.rows for one in keepers) else "no server has it"

    def _must_stay(self, row, database):
        """Return whether the primary works and has the row, so that only a command may take its clients away."""
        writer = self.writer
        works = self.is_served and writer.is_writable and self._is_present(writer) and row in writer.rows
        return works and database is not self.chosen

    def apply(self, verb, index):
        """An event that makes no sense in the present state does nothing."""
        database = self.databases[index]
        if verb in ("restore", "wipe", "rejoin"):
            self._replace_data(verb, database)
        elif verb in ("reboot", "power cut", "partition", "heal"):
            self._disturb_hosts(verb, index)
        elif verb in ("break", "lag", "mend"):
            database.is_broken, database.lag = verb == "break", LAG if verb == "lag" else 0.0
        elif verb == "back up":
            self.backup = self.writer.back_up()
        elif database.is_up is not (verb == "start"):
            self._operate(verb, database)

    def _operate(self, verb, database):
        if verb == "restart":
            database.stop()
            self.run(4)
            database.start()
        elif verb != "promote":
            getattr(database, verb)()
        elif database.source and database is not self.writer:
            database.promote()
            self.promoted[database] = 0

    def _replace_data(self, verb, database):
        source = self.writer
        can_copy = database is not source and source.is_up and self.has_path(database.number - 1, source.number - 1)
        if verb == "rejoin" and not can_copy:
            return
        database.stop()
        self.promoted.pop(database, None)
        self.run(2)
        if verb == "rejoin":
            database.join(source)
        elif verb == "restore":
            database.restore(self.backup)
            self._note_copy(database, has_recovered=self.history.kind == "PostgreSQL")
        else:
            database.create()
            self._note_copy(database, has_recovered=False)

    def _disturb_hosts(self, verb, index):
        """One fault at a time: a director that has missed an election and then starts alone is a known limit."""
        if verb == "heal":
            self.isolated = None
        elif self.isolated is None and verb == "partition":
            self.isolated = index
        elif self.isolated is None:
            self._cut_power([index] if verb == "reboot" else range(self.history.count))

    def _note_copy(self, database, *, has_recovered):
        """A new copy looks like a promoted server if it has recovered, or has all rows that its director knows of."""
        has_all = self._is_isolated(database) or all(one.rows <= database.rows for one in self.databases)
        if database is not self.writer and (has_recovered or has_all):
            self.promoted[database] = 0

    def _cut_power(self, indexes):
        for index in indexes:
            self.directors.cut_power(index)
            self.databases[index].crash()
        self.run(6)
        for index in indexes:
            self.databases[index].start()
            self.directors.start(index)

    @property
    def is_served(self):
        return self.written_at >= self.now - 2 * STEP

    def recover(self):
        """All servers run again. If clients are still refused, the operator chooses the server with the most rows."""
        self.isolated = None
        for index in range(self.history.count):
            self.apply("start", index)
            self.apply("mend", index)
        self.run(RECOVERY_TIME)
        if self.is_served:
            return
        best = max(self.databases, key=lambda one: len(self.acknowledged.keys() & one.rows))
        if best.source:
            best.promote()
        self.promoted[best], self.chosen = 0, best
        self.run(4)
        assert self.is_served or self.directors.overrule(best.number - 1), f"{best} cannot be chosen"
        self.run(4)
        assert self.is_served, f"clients are refused although the operator has chosen {best}"


@contextlib.contextmanager
def begin(history, *, has_agents=False):
    """Give a world in which the first server has been the primary for a while."""
    world = World(history)
    if has_agents:
        world.directors = Agents(world, is_floating=history.is_floating)
    else:
        world.directors = (FloatingIp if history.is_floating else Service)(world, history.count)
    with world.directors:
        for index in range(history.count):
            world.directors.start(index)
        world.run(20)
        assert world.is_served
        yield world


def play(history, *, has_agents=False):
    """Raise an AssertionError if rows are lost, or if clients are not served in the end."""
    with begin(history, has_agents=has_agents) as world:
        for verb, server, seconds in history.events:
            world.apply(verb, server)
            world.run(seconds)
        world.recover()


def find_fault(history, *, has_agents=False):
    """Return what goes wrong, or ''."""
    try:
        play(history, has_agents=has_agents)
    except AssertionError as error:
        return str(error)
    return ""


def shrink(history, *, has_agents=False):
    """Return a failing history without the events that it does not need."""
    for index in reversed(range(len(history.events))):
        shorter = history._replace(events=history.events[:index] + history.events[index + 1 :])
        if find_fault(shorter, has_agents=has_agents):
            history = shorter
    return history
