# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What is told of nights that the agent's own state machine lived through, on a simulated segment in virtual time."""

from __future__ import annotations

import random
import sys
from pathlib import Path

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.fault_cause import Cause, CauseKind
from ansible_collections.lvs.cluster.plugins.plugin_utils.incident import report
from ansible_collections.lvs.cluster.plugins.plugin_utils.incident.times import clock

from lvs_agent.control import events
from lvs_agent.vrrp.events import FaultCleared, FaultRaised, PlannedTakeOver, PlannedYield, Shutdown
from lvs_agent.vrrp.router import Settings

from .journals import BEGIN, VIP, Host

sys.path.append(str(Path(__file__).parents[2]))
from scenarios.segment import World, packed

LINK = Cause(CauseKind.INTERFACE_DOWN, "eth0")


class Night(World):
    """Two directors that log as the agent does; `deaf`: (who speaks, who does not hear it)."""

    def __init__(self, **how):
        super().__init__()
        self.deaf = set()
        self.logs = {"a": Host(priority=101, patience=3 + 155 / 256), "b": Host(priority=100, patience=3 + 156 / 256)}
        for number, (name, host) in enumerate(self.logs.items(), 1):
            settings = {"version": 2, "vrid": 51, "priority": host.router["priority"], "advert_int": 1.0, **how}
            host.router["preempt"] = how.get("preempt", True)
            self.add(name, Settings(name=name, addresses=(VIP,), source=packed(f"192.0.2.{number}"), **settings))

    def give(self, name, event):
        before = self.routers.get(name)
        super().give(name, event)
        after = self.routers.get(name)
        if before and after and before.state is not after.state:
            self.logs[name].log(
                self.now, events.VRRP_STATE, "VI_1", before.state.value, after.state.value, after.reason
            )

    def _hears(self, one, other):
        return (one, other) not in self.deaf

    def cut(self, name):
        """Its power is gone: the journal ends."""
        self.kill(name)
        self.ended = self.now

    def back(self, name):
        """It started a second ago, and its agent does now."""
        self.logs[name].start(self.now - 1, last=self.ended)
        self.start(name)

    def link(self, name, up):
        self.nodes[name].linked = up
        self.give(name, FaultCleared(LINK) if up else FaultRaised(LINK))

    def fault(self, kind, one, other):
        """One of five, which `repair` takes back."""
        if kind == "cut":
            self.cut(one)
        elif kind == "link":
            self.link(one, up=False)
        elif kind == "stop":
            self.give(one, Shutdown())
        else:
            self.deaf |= {(one, other), (other, one)} if kind == "split" else {(one, other)}

    def repair(self, kind, one):
        self.deaf.clear()
        if kind == "cut":
            self.back(one)
        elif kind == "link":
            self.link(one, up=True)
        elif kind == "stop":
            self.start(one)

    def master_changes(self, since):
        """(second, host, cause) of each change of a master since then."""
        incident = report.report(
            {name: host.answer() for name, host in self.logs.items()}, {}, BEGIN + since, BEGIN + 600
        )
        rows = [one for one in incident["events"] if "master" in one["what"]]
        return [(round(one["at"] - BEGIN, 1), one["host"], one["cause"]) for one in rows]


def at(seconds):
    return clock(BEGIN + seconds)


@pytest.fixture
def night():
    night = Night()
    night.start("a")
    night.start("b")
    night.run(20)
    return night


def test_a_power_cut_and_the_return(night):
    night.cut("a")
    night.run(50)
    night.back("a")
    night.run(100)
    ended = f"its journal ends at {at(20)}, and it started again at {at(49)}"
    assert night.master_changes(20.01) == [
        (23.2, "b", f"a went down without a shutdown (power, or a crash): {ended}"),
        (53.6, "a", "it ranks higher than b, which was master"),
        (53.6, "b", "b heard a, which has higher priority, and stepped down"),
    ]


def test_a_power_cut_long_after_the_last_line_in_the_journal(night):
    night.run(500)
    ended, night.ended = night.now, 20
    night.kill("a")
    night.run(550)
    night.back("a")
    night.run(590)
    incident = report.report({name: host.answer() for name, host in night.logs.items()}, {}, BEGIN + 30, BEGIN + 590)
    (nobody,) = incident["odd"]
    assert nobody["hosts"] == ()
    assert ended - 1.1 <= nobody["begin"] - BEGIN <= ended
    assert nobody["end"] - nobody["begin"] == pytest.approx(3.6, abs=0.1)
    assert night.master_changes(30)[0][2].startswith(
        "a went down without a shutdown (power, or a crash): its journal ends"
    )


def test_a_power_cut_soon_after_adverts_were_lost(night):
    night.run(300)
    night.deaf.add(("a", "b"))
    night.run(330)
    night.deaf.clear()
    night.run(332)
    night.kill("a")
    night.ended = 20
    night.run(360)
    night.back("a")
    night.run(400)
    causes = [cause for _at, _host, cause in night.master_changes(30)]
    assert causes[0].startswith("a's adverts stopped reaching b")
    assert causes[1] == "b heard a, which has higher priority, and stepped down"
    assert causes[2].startswith("a went down without a shutdown")
    assert causes[3] == "it ranks higher than b, which was master"


def test_adverts_lost_one_way(night):
    night.deaf.add(("a", "b"))
    night.run(60)
    night.deaf.clear()
    night.run(100)
    lost = f"a's adverts stopped reaching b at {at(19.6)}, though a was still master; 3.6 s later b took over"
    assert night.master_changes(20.01) == [
        (23.2, "b", lost),
        (60.6, "b", "b heard a, which has higher priority, and stepped down"),
    ]


def test_a_link_that_goes_down_loses_the_last_advert(night):
    night.link("a", up=False)
    night.run(60)
    night.link("a", up=True)
    night.run(100)
    assert night.master_changes(19.99)[:2] == [
        (20.0, "a", str(LINK)),
        (23.2, "b", f"a stepped down at {at(20)}, and its last advert did not reach b: {LINK}"),
    ]


def test_a_stop(night):
    night.give("a", Shutdown())
    night.run(60)
    assert night.master_changes(19.99) == [
        (20.0, "a", "its engine was stopped"),
        (20.6, "b", f"a stepped down at {at(20)}: its engine was stopped"),
    ]


def test_what_was_asked_for(night):
    night.give("b", PlannedTakeOver())
    night.run(60)
    night.logs["b"].log(60.0, events.REQUEST, "VI_1", "standby", 3600.0)
    night.give("b", PlannedYield())
    night.run(100)
    changes = night.master_changes(19.99)
    assert [one[1] for one in changes] == ["b", "a", "a", "b"]
    assert changes[0][2] == "an operator ran lvs-agent takeover"
    assert changes[1][2] == "a heard b, which has higher priority, and stepped down"
    assert changes[2][2] == "b was asked to stand by"
    assert changes[3][2] == "an operator ran lvs-agent standby"


TRUE_OF = {
    "went down without a shutdown": {"cut"},
    "adverts stopped reaching": {"deaf", "split"},
    "stepped down at": {"link", "stop"},
}
"""What is said, and the faults of which it is true."""


@pytest.mark.parametrize("seed", range(8))
def test_no_cause_is_told_of_another_fault(seed, night):
    """Random faults, one after the other, each put back before the next."""
    dice, faults = random.Random(seed), []
    while night.now < 500:
        night.run(night.now + dice.uniform(8, 40))
        kind, names, began = dice.choice(["cut", "deaf", "split", "link", "stop"]), dice.choice(["ab", "ba"]), night.now
        night.fault(kind, *names)
        night.run(began + dice.uniform(5, 30))
        night.repair(kind, names[0])
        faults.append((began, night.now, kind))
    night.run(580)
    count = 0
    for when, _host, cause in night.master_changes(20):
        for words, kinds in TRUE_OF.items():
            if words in cause:
                count += 1
                (true,) = {kind for begin, end, kind in faults if begin - 0.1 <= when <= end + 0.1}
                assert true in kinds, (when, cause)
    assert count
