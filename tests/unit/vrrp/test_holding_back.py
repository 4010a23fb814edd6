# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A virtual router that begins holds back until the other director's connections are here, or its time is over.

Also each pair of the reasons for another priority, on the same router.
"""

from __future__ import annotations

import itertools
import re
from types import SimpleNamespace
from typing import Any

import pages
import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.fault_cause import Cause, CauseKind
from scenarios.directors.processes import LoneLoop

from lvs_agent.ipc import messages
from lvs_agent.vrrp import arbiter, group, machine
from lvs_agent.vrrp.events import (
    AdvertReceived,
    Event,
    FaultCleared,
    FaultRaised,
    SendAdvert,
    Startup,
    TimerExpired,
)
from lvs_agent.vrrp.reasons import RULES, Reason
from lvs_agent.vrrp.router import Settings, State, create
from lvs_agent.vrrp_process.arbiter import Arbiter, Ports
from lvs_agent.vrrp_process.link_reasons import LinkReasons
from lvs_agent.vrrp_process.returning import Returning

LINK = Cause(CauseKind.INTERFACE_DOWN, "eth0")

OTHER = b"\xc0\x00\x02\x02"


class Host:
    """One virtual router in virtual time; the other director advertises at priority 100 while it serves."""

    def __init__(self, **settings: Any) -> None:
        usual = {
            "name": "V",
            "version": 3,
            "vrid": 51,
            "priority": 150,
            "advert_int": 1.0,
            "source": b"\xc0\x00\x02\x01",
        }
        self.at, self.outbox = 0.0, []
        self.one = SimpleNamespace(machine=create(Settings(**{**usual, "addresses": ("a",), **settings})))
        loop = self.loop = LoneLoop()
        self.one.plan, self.routers = self.one.machine, {"V": self.one}
        ports = Ports(self.routers, lambda name: (name,), self.give, self.fail_back, lambda _name: None, tuple)
        self.arbiter = Arbiter(loop, ports)
        self.returning = Returning(loop, self.routers, self.arbiter, self.outbox.append, tuple)
        self.link = LinkReasons(loop, self.routers, self.arbiter, self.returning, None)
        self.sent = []
        self.returning.wait = 20.0
        self.serves = True

    def fail_back(self, name, failback) -> None:
        self.returning.hold(name, failback)

    def give(self, _name: str, event: Event) -> None:
        (name,), before = self.routers, self.one.machine
        self.one.machine, effects = machine.step(before, event, self.at)
        self.sent += [effect.priority for effect in effects if isinstance(effect, SendAdvert)]
        if self.one.machine.state is not before.state:
            self.arbiter.on_moved(name, before)
            self.returning.moved({name: before.state})

    def run(self, until: float, step: float = 0.01) -> State:
        while self.at < until:
            self.at = round(self.at + step, 2)
            self.loop.advance(self.at - self.loop.now())
            if self.serves and round(self.at * 100) % 100 == 0:
                self.give("V", AdvertReceived(100, 1.0, OTHER))
            self.give("V", TimerExpired())
        return self.one.machine.state

    def start(self) -> Host:
        self.returning.hold("V")
        self.give("V", Startup())
        return self


def test_it_takes_over_when_all_is_here() -> None:
    host = Host().start()
    assert host.run(10) is State.BACKUP
    assert host.outbox.count(messages.Returning()) >= 9  # to one that began meanwhile too
    host.returning.returned(switch=True)
    assert host.one.machine.state is State.MASTER
    assert host.one.machine.priority == 150
    assert host.returning.status() == {}


def test_not_before_the_master_was_heard() -> None:
    host = Host().start()
    host.run(0.5)
    host.returning.returned(switch=True)
    assert host.run(0.9) is State.BACKUP
    assert host.run(1.1) is State.MASTER


def test_the_time_limit() -> None:
    host = Host().start()
    assert host.run(19.9) is State.BACKUP
    assert host.run(20.1) is State.MASTER


def test_nobody_hands_anything_over() -> None:
    """As after any start: the timer decides, which the master's adverts of a lower priority do not set again."""
    host = Host().start()
    host.run(3.05)
    host.returning.returned(switch=False)
    assert host.run(5) is State.BACKUP
    assert host.run(6.5) is State.MASTER


def test_nobody_serves() -> None:
    host = Host()
    host.serves = False
    host.start()
    assert host.run(3.9) is State.BACKUP
    assert host.run(4.1) is State.MASTER
    assert host.one.machine.priority == 150


@pytest.mark.parametrize("delay", [8.0, 90.0])
def test_preempt_delay_holds(delay: float) -> None:
    host = Host(preempt_delay=delay).start()
    host.run(2.5)
    host.returning.returned(switch=True)
    assert host.run(delay - 0.1) is State.BACKUP
    assert host.run(delay + 0.1) is State.MASTER


def test_nopreempt_holds() -> None:
    host = Host(preempt=False).start()
    host.run(2.5)
    host.returning.returned(switch=True)
    assert host.run(30) is State.BACKUP


def test_back_from_a_fault() -> None:
    host = Host().start()
    host.run(2.5)
    host.returning.returned(switch=True)
    host.serves = False
    host.run(5)
    host.give("V", FaultRaised(LINK))
    host.serves = True
    host.run(9)
    host.give("V", FaultCleared(LINK))
    assert host.run(15) is State.BACKUP
    assert host.returning.status() == {"V": {"seconds_left": pytest.approx(14.0, abs=0.1)}}


def test_what_the_operator_asks_for_counts() -> None:
    host = Host().start()
    host.run(2.5)
    host.arbiter.add("V", Reason.TAKEOVER)
    host.returning.returned(switch=False)
    assert host.one.machine.priority == 254


def test_without_a_link_nothing_is_held() -> None:
    host = Host()
    host.returning.wait = 0.0
    host.start()
    assert host.one.machine.priority == 150
    assert not host.outbox


def test_to_give_way_and_back() -> None:
    host = Host()
    host.serves = False
    host.start()
    host.run(5)
    host.link.give_way(gives=True)
    host.run(5.5)
    host.serves = True
    assert host.run(8) is State.BACKUP
    host.link.give_way(gives=False)
    host.returning.returned(switch=True)
    assert host.one.machine.state is State.MASTER


def test_giving_way_ends_when_the_peers_process_is_gone() -> None:
    host = Host().start()
    host.run(2.5)
    host.link.give_way(gives=True)
    host.returning.returned(switch=True)
    assert host.run(12) is State.BACKUP
    assert host.run(15.5) is State.MASTER


def test_the_time_limit_holds_for_a_renamed_router() -> None:
    host = Host().start()
    host.run(2.5)
    host.routers["W"] = host.routers.pop("V")
    host.arbiter.rename({"V": "W"})
    host.returning.rename({"V": "W"})
    assert host.run(19.9) is State.BACKUP
    assert host.run(20.1) is State.MASTER


@pytest.mark.parametrize("preempt", [True, False])
def test_the_peers_process_hears_of_a_preemption_before_it(preempt: bool) -> None:
    host = Host(preempt=preempt)
    host.give("V", Startup())
    host.run(1)
    host.returning.on_advert("V", 100)
    assert host.run(3 if preempt else 10) is State.BACKUP
    assert host.outbox == [messages.TakingOver()] * preempt


@pytest.mark.parametrize(
    ("linked", "priorities", "first"),
    [
        (True, (100, 100, 100), "SetAddresses"),
        (False, (100, 100, 100), "SendAdvert"),
        (True, (100,), "SendAdvert"),  # the master has died
        (True, (100, 100, 0), "SendAdvert"),  # or has stopped
    ],
)
@pytest.mark.parametrize("sync", [False, True])
def test_a_linked_director_preempts_make_before_break(linked, priorities, first, sync) -> None:
    router, _effects = machine.step(Host(linked=linked, sync=sync).one.machine, Startup(), 0)
    for now, priority in enumerate(priorities, 1):
        router, _effects = machine.step(router, AdvertReceived(priority, 1.0, OTHER), now)
    router, effects = group.alone(router, TimerExpired(), router.deadline)
    assert (router.state, type(effects[0]).__name__) == (State.MASTER, first)


def test_every_reason_has_a_rule_and_the_table_is_complete() -> None:
    assert list(RULES) == list(Reason)
    assert set(arbiter.TABLE) == set(itertools.product(arbiter.Phase, arbiter.Aim))


def test_the_manual_has_the_reasons_in_their_order() -> None:
    page = pages.read("internals/mastership#the-reasons")
    assert re.findall(r"^\| `([a-z-]+)` \|", page, re.MULTILINE) == [reason.value for reason in RULES]


def switch(host, reason, *, is_on) -> None:
    if reason is Reason.SERVES_MORE:
        host.arbiter.assign_leases({"V": messages.Lease(201, 150, claims=False, text="lease")} if is_on else {})
    else:
        host.arbiter.assign(reason, {"V": ""} if is_on else {})


def expect_priority(reasons) -> int:
    """As docs/internals/mastership.md says it."""
    if Reason.TAKEOVER in reasons:
        return 1 if Reason.STOPPING in reasons else 254
    precedences = {Reason.LATER_ELECTION: 253, Reason.UNHEARD_WRITES: 251, Reason.UNUSED_ELECTION: 250}
    if reasons & precedences.keys() and reasons <= {*precedences, Reason.SERVES_LESS, Reason.HEARS_NOBODY}:
        return min(precedences.get(reason, 252) for reason in reasons - {Reason.HEARS_NOBODY})
    reasons = reasons - precedences.keys()
    overridden = {Reason.SERVES_LESS, Reason.HEARS_NOBODY, Reason.PREEMPT_DELAY}
    if reasons - overridden == {Reason.SERVES_MORE}:
        return 201
    others = reasons - {Reason.SERVES_MORE, Reason.SERVES_LESS}
    if not others:
        return 150
    raised = {Reason.ACQUIRE_RESTED: 2, Reason.UNIT_RESTED: 2, Reason.READ_ONLY: 3, Reason.HEARS_NOBODY: 6}
    return min(raised.get(reason, 1) for reason in others)


@pytest.mark.parametrize("is_alone", [True, False])
@pytest.mark.parametrize("first", Reason)
def test_each_pair_of_reasons_in_each_order(first, is_alone) -> None:
    for second, order in itertools.product(set(Reason) - {first}, (1, -1)):
        host, present = Host(), set()
        host.returning.wait, host.serves = 0.0, not is_alone
        host.start().run(5, 0.25)
        for reason in (first, second, *(first, second)[::order]):
            present ^= {reason}
            switch(host, reason, is_on=reason in present)
            assert host.one.machine.priority == expect_priority(present), present
            host.run(host.at + 7, 0.25)
            assert host.one.machine.priority == expect_priority(present), present
            assert (host.one.machine.state is State.MASTER) is (is_alone or expect_priority(present) > 100), present
        host.sent.clear()
        host.run(host.at + 16, 0.25)
        assert set(host.sent) == {150}, second
