# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The director that can serve is master: who has the VIP after faults of the back end, and how soon."""

from __future__ import annotations

from dataclasses import replace

import pytest

from lvs_agent.ipc import messages
from lvs_agent.peers.yielding import HOLD_DOWN
from lvs_agent.plan.units import Units
from lvs_agent.vrrp.router import State

from .cluster import faults
from .cluster.checker import DELAY_LOOP, DETECTION_TIME, SERVERS
from .cluster.world import CLIENTS, Cluster, simulated_sockets

BOUND = DETECTION_TIME + 2.0
HTTP, HTTPS = "d3", "d2"
"""The argument by which `unreachable_pool` chooses its service."""


class Site(Cluster):
    """Running directors, of which d1 is master."""

    def __init__(self, count=2, seed=1, **options):
        super().__init__(seed, count, services=True, **options)
        for name in self.nodes:
            self.boot(name)
            self.wait(5.0)
        self.wait(10.0)
        self.began_at = self.now

    def wait(self, seconds):
        self.run(self.now + seconds)

    def list_masters(self):
        """Return the directors that have become master since the start, in order."""
        changes = [(at, name) for name, node in self.nodes.items() for at, to in node.states if to is State.MASTER]
        return [name for at, name in sorted(changes) if at > self.began_at]

    def list_answering(self):
        return sorted({name for cell in CLIENTS for name in self.find_answering(cell, self.neighbour)})

    def list_reasons(self, name):
        return [problem.text for problem in self.machines[name].peers.comparison.list_problems()]

    def ask(self, name, kind):
        """Return the answer to an operator's request."""
        mastership, sent = self.machines[name].mastership, []
        ports = mastership.ports
        mastership.ports = replace(ports, send=lambda message: (sent.append(message), ports.send(message)))
        mastership.ask(1, kind, [name], 600)
        self.wait(8.0)
        mastership.ports = ports
        return next(message.document for message in sent if isinstance(message, messages.Answer))


@pytest.fixture(autouse=True)
def _sockets():
    with simulated_sockets():
        yield


@pytest.mark.parametrize("options", [{}, {"preempt": False}, {"shared": True}, {"count": 3}], ids=str)
@pytest.mark.parametrize(
    ("fault", "bound", "reason"),
    [(faults.dead_back_end, BOUND, "fail their checks from here"), (faults.no_forwarding, 3.0, "forwarding is off")],
)
def test_a_master_that_cannot_serve_hands_over(options, fault, bound, reason):
    site = Site(**options)
    fault(site, "d1", "")
    site.wait(bound)
    assert site.list_answering() == ["d2"]
    assert site.neighbour != "d1"
    site.wait(40.0)
    assert site.list_masters() == ["d2"]
    assert [reason in text and "[192.0.2.80]:tcp:80" in text for text in site.list_reasons("d1")] == [True]
    assert not site.list_reasons("d2")


@pytest.mark.parametrize(("preempt", "masters"), [(True, ["d2", "d1"]), (False, ["d2"])])
def test_it_fails_back_after_the_hold_down(preempt, masters):
    site = Site(preempt=preempt)
    repair = faults.dead_back_end(site, "d1", "")
    site.wait(BOUND)
    repair()
    site.wait(HOLD_DOWN)
    assert site.list_masters() == ["d2"]
    assert "gets its priority back in" in site.list_reasons("d1")[0]
    site.wait(DELAY_LOOP + 3.0)
    assert (site.list_masters(), site.list_reasons("d1")) == (masters, [])


def test_preempt_delay_comes_on_top_of_the_failback_only():
    site = Site()
    for name, node in site.nodes.items():
        node.settings = replace(node.settings, preempt_delay=30.0)
        site.machines[name].reload_vrrp()
    repair = faults.dead_back_end(site, "d1", "")
    site.wait(BOUND)
    repair()
    site.wait(HOLD_DOWN + 29.0)
    assert site.list_masters() == ["d2"]
    site.wait(DELAY_LOOP + 4.0)
    assert site.list_masters() == ["d2", "d1"]


@pytest.mark.parametrize("fault", [faults.dead_back_end, faults.no_forwarding])
@pytest.mark.parametrize("restart", [faults.power_cut, faults.stop, faults.cable, faults.restart, faults.killed_peers])
def test_the_worse_director_does_not_preempt(fault, restart):
    site = Site()
    fault(site, "d1", "")
    site.wait(BOUND)
    end = restart(site, "d1", "")
    site.wait(5.0)
    (end or tuple)()
    site.wait(70.0)
    assert site.list_masters() == ["d2"]


@pytest.mark.parametrize("seed", range(5))
@pytest.mark.parametrize("fault", [faults.dead_servers, faults.flapping_server])
def test_a_failure_of_the_servers_moves_nothing(fault, seed):
    site = Site(seed=seed)
    for seconds in (20.0, 7.0):
        end = fault(site, "d1", "")
        site.wait(seconds)
        end()
        site.wait(5.0)
    assert site.list_masters() == []
    assert site.back_end.yielded_at == {"d1": [], "d2": []}


@pytest.mark.parametrize("fault", [faults.dead_back_end, faults.no_forwarding])
def test_the_same_fault_on_both_moves_nothing(fault):
    site = Site()
    for name in site.nodes:
        fault(site, name, "")
    site.wait(30.0)
    assert site.list_masters() == []


@pytest.mark.parametrize("fault", [faults.dead_servers, faults.link_cut, faults.killed_peers])
def test_only_its_own_recovery_brings_the_vip_back(fault):
    site = Site()
    faults.dead_back_end(site, "d1", "")
    site.wait(BOUND)
    fault(site, "d1", "")
    site.wait(40.0)
    assert site.list_masters() == ["d2"]


def test_the_last_director_serves_what_it_can():
    site = Site()
    faults.unreachable_pool(site, "d1", HTTPS)
    site.wait(BOUND)
    site.kill("d2")
    site.wait(20.0)
    assert (site.list_answering(), site.routers["d1"].priority) == (["d1"], 180)


@pytest.mark.parametrize(("count", "masters"), [(2, []), (3, ["d3"])])
def test_a_director_that_is_worse_for_another_service_is_passed_over(count, masters):
    site = Site(count)
    faults.unreachable_pool(site, "d2", HTTP)
    site.wait(BOUND)
    faults.unreachable_pool(site, "d1", HTTPS)
    site.wait(30.0)
    assert site.list_masters() == masters


def test_a_yielding_director_takes_over_when_it_is_the_better_one():
    site = Site()
    faults.unreachable_pool(site, "d1", HTTPS)
    site.wait(BOUND)
    faults.dead_back_end(site, "d2", "")
    site.wait(BOUND + 1.0)
    assert site.list_masters() == ["d2", "d1"]


def test_one_of_two_servers_out_of_reach_moves_nothing():
    site = Site()
    site.back_end.cut.add(("one", "d1", SERVERS[0]))
    site.wait(20.0)
    assert site.list_masters() == []


def test_a_path_that_keeps_failing_is_trusted_later_each_time():
    site = Site()
    for _round in range(8):
        repair = faults.dead_back_end(site, "d1", "")
        site.wait(BOUND)
        repair()
        site.wait(HOLD_DOWN + DELAY_LOOP + 3.0)
    assert site.list_masters() == ["d2", "d1", "d2"]


@pytest.mark.parametrize("lacking", ["link", "comparison"])
def test_without_a_comparison_the_master_stays(lacking):
    site = Site()
    if lacking == "link":
        faults.link_cut(site, "d1", "")
    else:
        site.machines["d2"].checker.units = Units()
        site.machines["d2"].reload()
    faults.dead_back_end(site, "d1", "")
    site.wait(30.0)
    assert (site.list_masters(), site.routers["d1"].priority) == ([], 180)


def test_the_operator_overrides_the_comparison():
    site = Site()
    assert site.ask("d2", "standby")["ok"]
    faults.dead_back_end(site, "d1", "")
    site.wait(20.0)
    assert site.list_masters() == []
    site.ask("d2", "end")
    assert site.ask("d1", "takeover")["ok"]
    site.wait(30.0)
    assert site.list_masters() == ["d2", "d1"]


@pytest.mark.parametrize(
    ("fault", "reason"),
    [(faults.no_ipvs, "d2 is impaired"), (faults.dead_back_end, "d2 cannot serve [192.0.2.80]:tcp:443")],
)
def test_standby_is_refused_if_the_other_director_serves_less(fault, reason):
    site = Site()
    fault(site, "d2", "")
    site.wait(BOUND)
    answer = site.ask("d1", "standby")
    assert not answer["ok"]
    assert reason in answer["error"]
    assert site.list_masters() == []
    assert site.ask("d2", "takeover")["ok"]
    assert site.ask("d1", "standby")["ok"]


def test_standby_goes_to_the_able_one_of_three():
    site = Site(3)
    faults.dead_back_end(site, "d2", "")
    site.wait(BOUND)
    assert site.ask("d1", "standby")["ok"]
    assert site.list_masters() == ["d3"]


@pytest.mark.parametrize("preempt", [True, False])
def test_standby_without_the_link_fails_when_an_impaired_director_gives_the_vip_back(preempt):
    site = Site(linked=False, preempt=preempt)
    faults.no_ipvs(site, "d2", "")
    site.wait(1.0)
    answer = site.ask("d1", "standby")
    assert not answer["ok"]
    assert "is impaired" in answer["error"]
    assert (site.list_answering(), site.routers["d1"].priority) == (["d1"], 180)
    assert not site.machines["d1"].is_requested("d1")


def test_a_handover_to_a_director_that_is_just_returning_is_not_taken_back():
    site = Site()
    repair = faults.no_forwarding(site, "d1", "")
    site.wait(3.0)
    repair()
    site.delay = 0.02
    faults.dead_back_end(site, "d2", "")
    site.wait(BOUND + 5.0)
    assert site.list_masters() == ["d2", "d1"]
    assert len(site.back_end.yielded_at["d2"]) == 1


@pytest.mark.parametrize("options", [{}, {"shared": True}], ids=str)
def test_standby_is_refused_if_the_other_director_is_in_standby(options):
    site = Site(**options)
    assert site.ask("d2", "standby")["ok"]
    assert "d2 is in standby" in site.ask("d1", "standby")["error"]
    assert (site.list_masters(), site.list_answering()) == ([], ["d1"])


@pytest.mark.parametrize("preempt", [True, False])
def test_standby_without_the_link_fails_if_the_other_director_is_in_standby(preempt):
    site = Site(linked=False, preempt=preempt)
    assert site.ask("d2", "standby")["ok"]
    assert "in standby" in site.ask("d1", "standby")["error"]
    site.wait(10.0)
    assert (site.list_answering(), site.routers["d1"].priority) == (["d1"], 180)


@pytest.mark.parametrize("linked", [True, False])
def test_a_master_in_standby_hands_over_to_a_director_that_returns_with_nopreempt(linked):
    site = Site(linked=linked, preempt=False)
    assert site.ask("d1", "standby")["ok"]
    boot = faults.stop(site, "d2", "")
    site.wait(30.0)
    boot()
    site.wait(20.0)
    assert site.list_masters() == ["d2", "d1", "d2"]
