# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The health of a service as linked directors compare it: from the checks, whatever the table has."""

from __future__ import annotations

import pytest

from lvs_agent.checker_process import health
from lvs_agent.checker_process.health import Recoveries, Sign
from lvs_agent.checks.scheduler import State
from lvs_agent.peers.ability import Health
from lvs_agent.pool import state as pool_state
from lvs_agent.pool.state import Pool, Server, Verdict

SIGNS = {"+": Sign.UP, "-": Sign.DOWN, "~": Sign.CHANGING, "?": Sign.UNKNOWN, "=": Sign.UNCHECKED, "x": Sign.BLOCKED}
CASES = {
    "one is enough": ("-+", {}, Health.SERVES),
    "all down": ("--", {}, Health.DOWN),
    "the floor hides nothing": ("--", {"floor": 2}, Health.DOWN),
    "nor does the sorry server": ("--", {"sorry": "s"}, Health.DOWN),
    "no quorum": ("-+", {"quorum": 2}, Health.DOWN),
    "a quorum by weight": ("+-", {"quorum": 2, "weight": 2}, Health.SERVES),
    "the backup server serves": ("-+", {"backup": True, "failover_threshold": 100}, Health.SERVES),
    "retries": ("-~", {}, Health.CHANGING),
    "before the first results": ("??", {}, Health.UNKNOWN),
    "the first results are failures": ("-?", {}, Health.CHANGING),
    "no checks": ("==", {}, Health.UNCHECKED),
    "no forwarding": ("xx", {}, Health.BLOCKED),
    "no forwarding for one": ("x+", {}, Health.SERVES),
    "only a drained server is up": ("+-", {"drained": True}, Health.DOWN),
    "only a server with weight 0 is up": ("+-", {"weight": 0}, Health.DOWN),
    "the undrained server begins to fail": ("+~", {"drained": True}, Health.CHANGING),
    "no forwarding for the undrained server": ("+x", {"drained": True}, Health.BLOCKED),
    "a drain costs the quorum": ("++", {"drained": True, "quorum": 2}, Health.DRAINED),
    "a drained server fails too": ("--", {"drained": True}, Health.DOWN),
}


@pytest.mark.parametrize(("signs", "options", "expected"), CASES.values(), ids=CASES)
def test_the_health_of_a_service(signs, options, expected):
    options = dict(options)
    drained = options.pop("drained", False)
    pool = Pool((Server(0, options.pop("weight", 1)), Server(1, backup=options.pop("backup", False))), **options)
    verdicts = [Verdict(number, "check", up=False) for number, sign in enumerate(signs) if sign == "-"]
    state = pool_state.step(pool, pool_state.initial_state(pool, {})[0], verdicts)[0]
    result = health.assess(pool, state, lambda server: SIGNS[signs[server.key]], lambda one: drained and one.key == 0)
    assert result is expected


@pytest.mark.parametrize(
    ("up", "has_run", "passed", "expected"),
    [
        (True, True, True, Sign.UP),
        (False, True, False, Sign.DOWN),
        (True, True, False, Sign.CHANGING),
        (False, True, True, Sign.CHANGING),
        (True, False, True, Sign.UNKNOWN),
        (False, False, True, Sign.UNKNOWN),
    ],
)
def test_the_sign_of_a_check(up, has_run, passed, expected):
    assert health.read_check(State(up, has_run, 0, 0, None, 0.0), passed=passed) is expected


def test_two_recoveries_are_flapping_for_a_while():
    recoveries, results = Recoveries(), ""
    for now, letter in zip((0, 1, 2, 3, 4, 5, 32, 33), "usfscsss"):
        result, recoveries = health.mark_flapping(Health(letter), recoveries, now)
        results += result.value
    assert results == "usfsclls"
