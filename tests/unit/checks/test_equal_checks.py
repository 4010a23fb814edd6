# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Equal checks run once, and each service keeps its own schedule and thresholds. In virtual time."""

from __future__ import annotations

import errno
import random
from dataclasses import replace

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st
from scenarios.directors.processes import LoneLoop

from lvs_agent.checks import runner_io
from lvs_agent.checks.endpoint import Endpoint
from lvs_agent.checks.outcome import Outcome
from lvs_agent.checks.protocols.http import HttpCheck, Url
from lvs_agent.checks.protocols.load_agent import AgentCheck
from lvs_agent.checks.protocols.misc import MiscCheck
from lvs_agent.checks.protocols.tcp import TcpCheck
from lvs_agent.checks.scheduler import Schedule
from lvs_agent.checks.slots import Slots
from lvs_agent.checks.task import Task

END = Endpoint("192.0.2.1", 80)
TCP, PAGES = TcpCheck(END), HttpCheck(END, (Url("/a"), Url("/b")))
EVERY_SECOND = Schedule(1.0, 1.0, retry=0, warmup=1.0)
ROUNDING = 1 / 64
TEN_INTERVALS = 10 * (1 + ROUNDING)


class World(LoneLoop):
    """The loop, the server and the owner of a runner."""

    def __init__(self, *, merge=True):
        super().__init__()
        self.duration, self.is_good, self.error = 0.001, lambda _step: True, None
        self.asked, self.changes, self.heard = [], [], {}
        self.runner = runner_io.Runner(self, self.on_result, random.Random(1).random, merge=merge)
        self.runner.context.on_attempt = lambda key, _state, _outcome: self.heard.setdefault(key, []).append(self.now())

    def on_result(self, key, before, after, _outcome):
        if before.up is not after.up:
            self.changes.append((key, after.up, self.now()))

    def load(self, schedules, check=TCP):
        checks = {key: (schedule, check) for key, schedule in schedules.items()}
        self.runner.load(checks, lambda _key: None, reloaded=bool(self.now()))
        return self

    def run(self, seconds):
        self.advance(seconds)
        return self

    def run_until_asked(self):
        count = len(self.asked)
        for _step in range(10_000):
            if len(self.run(0.01).asked) > count:
                return
        raise AssertionError("nobody asks")

    def count(self, seconds):
        before = len(self.asked)
        return len(self.run(seconds).asked) - before

    def up(self):
        return {key for key, state, _last in self.runner.results() if state.up}


class Asking(Task):
    def start(self, now):
        if self.loop.error:
            self.postpone(self.loop.error)
            return
        self.started, self.ok = now, self.loop.is_good(self.state.step)
        self.loop.asked.append(now)
        self.loop.wake(self, now + self.loop.duration, lambda _now: self.end(Outcome(self.ok, "text")))

    def abandon(self):
        pass


@pytest.fixture(autouse=True, scope="module")
def attempts_without_sockets():
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(runner_io, "TASKS", dict.fromkeys(runner_io.TASKS, Asking))
        yield


@pytest.mark.parametrize(
    ("check", "merge", "requests"),
    [
        (TCP, True, 10),
        (TCP, False, 100),
        (MiscCheck(("true",), 1.0), True, 100),
        (AgentCheck(END, b"", 5.0), True, 100),
    ],
)
def test_ten_services_ask_once_an_interval(check, merge, requests):
    world = World(merge=merge).load(dict.fromkeys(range(10), EVERY_SECOND), check)
    assert world.count(TEN_INTERVALS) == pytest.approx(requests, rel=0.1)
    assert [len(world.heard[key]) for key in range(10)] == [pytest.approx(10, abs=1)] * 10


def test_checks_that_differ_are_not_merged():
    world = World()
    ends = (END, replace(END, port=81), replace(END, timeout=1.0), replace(END, fwmark=1), replace(END, bindto="::1"))
    world.runner.load({end: (EVERY_SECOND, TcpCheck(end)) for end in ends}, lambda _key: None)
    assert world.count(TEN_INTERVALS) == pytest.approx(50, abs=2)


def test_the_warmup_still_spreads_the_servers():
    world = World()
    checks = {(n, port): (EVERY_SECOND, TcpCheck(replace(END, port=port))) for n in range(100) for port in range(20)}
    world.runner.load(checks, lambda _key: None)
    assert 4 < world.count(0.5) < 16
    assert len(world.deadlines) == 20  # what makes 100 services as cheap as one


def test_the_shortest_interval_is_asked_and_each_service_hears_at_its_own():
    world = World().load({n: replace(EVERY_SECOND, delay_loop=n) for n in (1, 5, 20)}).run(2)
    assert world.count(100) == pytest.approx(100, abs=2)
    assert [len(world.heard[n]) for n in (5, 20)] == [pytest.approx(24, abs=3), pytest.approx(6, abs=1)]


@pytest.mark.parametrize(
    ("outage", "down"), [(1.5, {"hasty"}), (5.0, {"hasty", "retries"}), (30.0, {"hasty", "retries", "patient"})]
)
def test_each_service_keeps_its_retries_and_their_delays(outage, down):
    patient = replace(EVERY_SECOND, retry=2, delay_before_retry=10.0)
    world = World().load({"hasty": EVERY_SECOND, "retries": replace(EVERY_SECOND, retry=3), "patient": patient}).run(5)
    world.is_good = lambda _step: not 5 < world.now() < 5 + outage
    world.run(60)
    assert sorted(each[:2] for each in world.changes) == sorted((key, up) for key in down for up in (False, True))
    assert world.count(TEN_INTERVALS) == 10


def test_each_service_keeps_its_rise():
    slow = replace(EVERY_SECOND, rise=3, delay_loop=5.0)
    world = World().load({"quick": EVERY_SECOND, "slow": slow})
    world.is_good = lambda _step: world.now() > 20
    world.run(60)
    back = {key: time for key, up, time in world.changes if up}
    assert back["quick"] < 21.1
    assert 30 <= back["slow"] < 35.2


def test_servers_that_hang_are_asked_once_too():
    world = World().load({n: replace(EVERY_SECOND, retry=n) for n in range(10)}).run(3)
    world.duration, world.is_good = 4.0, lambda _step: False
    assert world.count(60) == pytest.approx(12, abs=1)
    assert world.up() == set()


def test_a_result_counts_only_for_its_own_url():
    schedule = replace(EVERY_SECOND, urls=2)
    world = World().load({"old": schedule}, PAGES).run(3.5)
    world.load({"old": schedule, "new": replace(schedule, retry=2), "slow": replace(schedule, delay_loop=3.0)}, PAGES)
    world.run(10).is_good = lambda step: step == 0
    assert world.run(30).up() == set()
    assert len(world.changes) == 3
    world.is_good = lambda _step: True
    assert world.run(15).up() == {"old", "new", "slow"}


def test_a_service_that_a_reload_adds_joins_and_gets_a_verdict_of_its_own():
    world = World().load({"old": EVERY_SECOND})
    world.is_good = lambda _step: False
    world.run(5.3).load({"old": EVERY_SECOND, "new": EVERY_SECOND})
    assert (world.up(), world.runner.state("new").has_run) == ({"new"}, False)
    assert world.count(TEN_INTERVALS) == 10
    assert [each[:2] for each in world.changes] == [("old", False), ("new", False)]
    assert len(world.deadlines) == 1


@pytest.mark.parametrize("other", [EVERY_SECOND, replace(EVERY_SECOND, retry=1)])
@pytest.mark.parametrize("stays", ["a", "b"])
def test_a_reload_removes_a_service_during_an_attempt(stays, other):
    schedules = {"a": EVERY_SECOND, "b": other}
    world = World().load(schedules).run(3)
    world.duration = 0.5
    world.run_until_asked()
    world.load({stays: schedules[stays]}).heard.clear()
    assert list(world.run(0.6).heard) == [stays]
    assert world.load({}).deadlines == {}
    assert world.load(schedules).count(1.01) == 1


def test_a_reload_changes_the_schedule_of_one_service():
    world = World().load(dict.fromkeys("abc", EVERY_SECOND)).run(3)
    world.load({"a": replace(EVERY_SECOND, retry=5), "b": EVERY_SECOND, "c": EVERY_SECOND})
    world.is_good = lambda _step: False
    assert (world.count(3.05), world.up()) == (3, {"a"})


def test_a_suspended_service_keeps_its_verdict_while_the_others_go_on():
    world, suspended = World().load(dict.fromkeys("ab", EVERY_SECOND)).run(3), {"a"}
    world.runner.context.suspended = suspended.__contains__
    world.is_good = lambda _step: False
    assert world.run(5).up() == {"a"}
    suspended.clear()
    world.runner.resume("a".__eq__)
    assert world.run(0.1).up() == set()
    assert world.run(2).count(TEN_INTERVALS) == 10


def test_a_repeated_check_takes_no_attempt_that_began_before():
    world = World().load({"hasty": EVERY_SECOND, "patient": replace(EVERY_SECOND, retry=100)}).run(3)
    world.duration, world.is_good = 3.0, lambda _step: False
    world.run(10).run_until_asked()
    world.duration, world.is_good = 0.001, lambda _step: True
    world.runner.repeat_failed()
    assert world.run(0.1).up() == {"hasty", "patient"}
    assert not world.runner.context.repeating


def test_an_attempt_that_cannot_be_made_is_told_of_each_service():
    world = World().load({"a": EVERY_SECOND, "b": EVERY_SECOND, "c": replace(EVERY_SECOND, retry=1)})
    world.error = OSError(errno.EMFILE, "too many")
    assert set(world.run(3).runner.context.failing) == {"a", "b", "c"}
    world.error = None
    assert not world.run(1.1).runner.context.failing


SCHEDULES = st.builds(
    Schedule,
    delay_loop=st.sampled_from([1.0, 2.0, 3.0, 7.0]),
    delay_before_retry=st.sampled_from([0.5, 1.0]),
    retry=st.integers(0, 2),
    warmup=st.sampled_from([0.0, 1.0]),
    alpha=st.booleans(),
    rise=st.integers(1, 2),
    urls=st.just(2),
)
FILES = st.dictionaries(st.integers(0, 4), SCHEDULES, min_size=1)


@settings(max_examples=60, deadline=None)
@given(
    st.lists(st.tuples(FILES, st.booleans(), st.booleans()), min_size=1, max_size=4),
    st.sampled_from([0.001, 0.7]),
    st.booleans(),
)
def test_no_result_is_older_than_its_own_interval_whatever_is_reloaded(phases, duration, one_slot):
    world = World()
    world.duration = duration
    if one_slot:
        world.runner.context.slots = Slots(2)
    for schedules, good, repeat in phases:
        world.is_good = lambda _step, good=good: good
        world.load(schedules, PAGES).heard.clear()
        if repeat:
            world.runner.repeat_failed()
        begin = world.now()
        world.run(75.3)
        for key, schedule in schedules.items():
            times = [begin, *world.heard[key], world.now()]
            waiting = (len(schedules) if one_slot else 1) * (duration + ROUNDING)
            assert max(b - a for a, b in zip(times, times[1:])) <= schedule.delay_loop + waiting + ROUNDING
        assert world.up() == (set(schedules) if good else set())
