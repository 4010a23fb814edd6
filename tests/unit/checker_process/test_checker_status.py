# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The checker's part of the status."""

from __future__ import annotations

import json
from types import SimpleNamespace

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils import conf
from ansible_collections.lvs.cluster.plugins.module_utils.drain.ledger import DRAIN, Key, Period
from scenarios.directors.processes import LoneLoop

from lvs_agent.checker_process.checker import Checker
from lvs_agent.checker_process.drains import Drains
from lvs_agent.checker_process.history import History
from lvs_agent.checks import scheduler
from lvs_agent.checks.outcome import Outcome
from lvs_agent.checks.task import LastAttempt
from lvs_agent.plan import checks as plan_checks
from lvs_agent.pool.decision import Circumstances, decide

TEXT = """virtual_server 192.0.2.1 80 {
 protocol TCP
 sorry_server 10.0.0.9 80
 real_server 10.0.0.1 80 {
  weight 3
  TCP_CHECK {
  }
 }
 real_server 10.0.0.2 80 {
 }
}
"""


def checker(last, drains=None, failed=False):
    planned = plan_checks.plan(conf.read(TEXT, "x").document)
    states = plan_checks.starting_states(planned)
    checks = [(key, scheduler.State(not failed, True, 1, 0, None, 107.25), last) for key in planned.checks]

    def decide_servers(service):
        return decide(
            service.pool, states[service.name], 100.0, Circumstances(drains.find_drained(service) if drains else {})
        )

    silent = SimpleNamespace(status=list, refused="")
    return SimpleNamespace(
        loop=SimpleNamespace(now=lambda: 100.0, lateness=0.5),
        runner=SimpleNamespace(
            results=lambda: iter(checks), context=SimpleNamespace(runs=7, local_errors={"EMFILE": 2}, certificates={})
        ),
        plan=planned,
        states=states,
        writer=SimpleNamespace(decide_servers=decide_servers),
        table=SimpleNamespace(
            counters={"changes": 1, "refused": 0, "reconciles": 0, "repaired": 0}, refused=(), access_error=""
        ),
        checks=SimpleNamespace(presence=None, primaries=SimpleNamespace(list_chosen=list)),
        dns=SimpleNamespace(status=dict),
        pools=SimpleNamespace(history=History(), notices=SimpleNamespace(notifier=silent), loads=silent),
        drains=SimpleNamespace(status=list),
        removed=SimpleNamespace(status=list),
        weights={},
        settings=SimpleNamespace(sync=silent),
        announcements=None,
    )


RUN = {"check": "TCP_CHECK", "target": "[10.0.0.1]:80", "up": True, "has_run": True, "failures": 1, "next": 7.25}


@pytest.mark.parametrize(
    ("last", "shown"),
    [
        (None, RUN),
        (
            LastAttempt(Outcome(True, "connected"), 99.5, 0.001),
            {**RUN, "ok": True, "text": "connected", "age": 0.5, "took": 0.001},
        ),
        (
            LastAttempt(Outcome(False, 'said "no"\\\n\t\x00 ü \udcff'), 40.0, 5.0),
            {
                **RUN,
                "ok": False,
                "text": 'said "no"\\\n\t\x00 ü \udcff',
                "age": 60.0,
                "took": 5.0,
                "kind": "bad-response",
            },
        ),
    ],
)
def test_the_checkers_part_is_json(last, shown) -> None:
    status = json.loads(json.dumps(Checker.status(checker(last))))
    none = {"alive": True, "held": False, "slow_start": False, "weight": 1, "configured_weight": 1}
    none |= {"checks": [], "reasons": []}
    assert status.pop("services") == [
        {
            "name": "[192.0.2.1]:tcp:80",
            "key": "TCP 192.0.2.1:80",
            "method": "NAT",
            "scheduler": "wlc",
            "quorum": 1,
            "hysteresis": 0,
            "quorum_up": True,
            "weight_sum": 4,
            "sorry_server": {"name": "[10.0.0.9]:tcp:80", "in": False},
            "servers": [
                {**none, "name": "[10.0.0.1]:tcp:80", "weight": 3, "configured_weight": 3, "checks": [shown]},
                {**none, "name": "[10.0.0.2]:tcp:80"},
            ],
        }
    ]
    counters = {"changes": 1, "refused": 0, "reconciles": 0, "repaired": 0}
    counters |= {"checks": 7, "not_made": {"EMFILE": 2}, "lateness": 0.5}
    empty = {"drains": [], "pipes": [], "refused": [], "sync_daemons": []}
    assert status == {"counters": counters, **empty, "kernel": "ok"}


@pytest.mark.parametrize(("deadline", "weight"), [(None, 0), (1.0, None)])
def test_a_drained_server_has_the_weight_of_the_kernel(deadline, weight) -> None:
    drains = Drains(LoneLoop(), lambda: 2.0, None)
    drains.load({Key(DRAIN, "10.0.0.1"): Period(0.0, deadline)})
    servers = Checker.status(checker(None, drains))["services"][0]["servers"]
    assert [(server["weight"], server.get("drained")) for server in servers] == [(weight, True), (1, None)]
