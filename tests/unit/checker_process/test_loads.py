# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What agents said is kept over a restart and a reload, and leaves with them."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils import conf

from lvs_agent.checker_process.adoption import Adoption
from lvs_agent.checker_process.loads import Loads
from lvs_agent.checker_process.records import Recorder
from lvs_agent.checks.outcome import AgentAnswer
from lvs_agent.plan import checks as plan_checks
from lvs_agent.pool import state as pool_state
from lvs_agent.pool.decision import decide

TEXT = """virtual_server 192.0.2.1 80 {
 protocol TCP
 @lvs_agent agent_damping 0
 @lvs_agent agent_step 100
 real_server 10.0.0.1 80 {
  weight 100
  @lvs_agent agent_check 3333
 }
 real_server 10.0.0.2 80 {
  weight 100
  @lvs_agent agent_check 3333
 }
 real_server 10.0.0.3 80 {
  weight 100
 }
}
"""
DRY = TEXT.replace(" protocol TCP\n", " protocol TCP\n @lvs_agent agent_dry_run\n")
ONE, TWO, THREE = (f"[10.0.0.{number}]:tcp:80" for number in (1, 2, 3))


def planned(text):
    """The plan's virtual servers, and the first one."""
    services = plan_checks.plan(conf.read(text, "x").document).services
    return services, next(iter(services.values()))


def weights(service, state):
    return [decision.weight for decision in decide(service.pool, state).values() if decision.weight is not None]


def started(text, *kernel):
    """The loads, the virtual server and its pool after a start with these weights in the kernel's table."""
    _services, service = planned(text)
    fresh = pool_state.initial_state(service.pool, {})[0]
    (entry,) = plan_checks.entries_of(service, fresh)
    destinations = tuple(replace(each, weight=weight) for each, weight in zip(entry.destinations, kernel))
    have = {entry.service.key: entry._replace(destinations=destinations)}
    loads = Loads()
    return loads, service, loads.resume(service, fresh, plan_checks.known_shares(service, have), 0.0)


def test_a_restart_keeps_what_agents_said_and_only_that():
    loads, service, state = started(TEXT, 40, 0, 30)
    assert weights(service, state) == [40, 0, 100]
    assert loads.status(service, ONE)["share"] == 40
    assert loads.status(service, TWO)["drained"] is True
    assert loads.status(service, THREE) is None


def test_a_start_with_a_dry_run_takes_the_weights_of_the_file():
    _loads, service, state = started(DRY, 40, 0, 30)
    assert weights(service, state) == [100, 100, 100]


@pytest.mark.parametrize(
    ("after", "left"),
    [
        (TEXT, [50, 0, 100]),
        (TEXT.replace("3333\n }\n real_server 10.0.0.2", "3334\n }\n real_server 10.0.0.2"), [50, 0, 100]),
        (TEXT.replace("  @lvs_agent agent_check 3333\n", "", 1), [100, 0, 100]),
        (TEXT.replace("  @lvs_agent agent_check 3333\n", ""), [100, 100, 100]),
        (DRY, [100, 100, 100]),
    ],
)
def test_a_reload_keeps_the_loads_of_those_who_still_have_an_agent(after, left):
    loads, service, state = started(TEXT, 100, 100, 100)
    state = loads.apply_answer(service, state, ONE, AgentAnswer(share=50), 1.0)
    state = loads.apply_answer(service, state, TWO, AgentAnswer(drain=True), 1.0)
    assert weights(service, state) == [50, 0, 100]
    services, new = planned(after)
    loads.configure(services, {service.name: service})
    records = {service.name: Recorder(bool).record_pool(service, state)}
    state, _effects = Adoption(records, services, frozenset(), lambda _key: None).begin_pool(new)
    assert weights(new, state) == left


def test_the_next_process_continues_from_the_recorded_loads():
    loads, service, state = started(TEXT, 100, 100, 100)
    state = loads.apply_answer(service, state, ONE, AgentAnswer(drain=True), 1.0)
    successor = Loads()
    successor.restore(service, state, 2.0)
    state = successor.apply_answer(service, state, ONE, AgentAnswer(share=100), 3.0)
    assert weights(service, state) == [100, 100, 100]


def test_a_dry_run_shows_the_weight_that_a_server_would_have():
    loads, service, state = started(DRY, 100, 100, 100)
    assert loads.apply_answer(service, state, ONE, AgentAnswer(share=50), 1.0) is None
    shown = loads.status(service, ONE)
    assert (shown["weight"], shown["dry_run"]) == (50, True)
