# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks that run early for the comparison of linked directors, with the agent's scheduler in virtual time."""

from __future__ import annotations

from types import SimpleNamespace

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils import conf

from lvs_agent.checker_process.examiner import Examiner
from lvs_agent.checks import runner_io
from lvs_agent.checks.outcome import Outcome
from lvs_agent.checks.task import Task
from lvs_agent.ipc import messages
from lvs_agent.peers.ability import Health
from lvs_agent.plan import checks as plan_checks

from .directors.processes import LoneLoop

NAME = "[192.0.2.80]:tcp:80"
TCP, TWO_URLS = "TCP_CHECK {\n}", "HTTP_GET {\nurl {\npath /a\n}\nurl {\npath /b\n}\n}"
FILE = """
global_defs {{
    @lvs_agent peer 192.0.2.2
    @lvs_agent peer_key kkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkk
}}
vrrp_instance V {{
    interface eth0
    virtual_router_id 51
}}
virtual_server 192.0.2.80 80 {{
    protocol TCP
    lvs_method NAT
    delay_loop 60
    warmup 0
    {lines}
    real_server 10.0.0.1 80 {{
        {check}
    }}
}}
"""


class Attempts(Task):
    __slots__ = ()

    def start(self, now):
        checker = self.loop.checker
        checker.attempts += 1
        self.started, outcome = now, Outcome(self.state.step not in checker.failing_steps, "")
        self.loop.wake(self, now + checker.duration, lambda _now: self.end(outcome))

    def abandon(self):
        self.loop.cancel(self)


class Checker:
    """One server, whose first check has ended."""

    def __init__(self, check=TCP, lines="", failing_steps=()):
        self.loop, self.sent, self.attempts = LoneLoop(), [], 0
        self.failing_steps, self.duration, self.blocked = failing_steps, 0.01, frozenset()
        self.loop.checker = self
        self.document = conf.read(FILE.format(check=check, lines=lines), "x").document
        self.plan = plan_checks.plan(self.document)
        self.states, self.drains = plan_checks.starting_states(self.plan), SimpleNamespace(find_drained=lambda _one: ())
        self.runner = runner_io.Runner(self.loop, lambda *_result: None, lambda: 0.0)
        self.runner.load(self.plan.checks, lambda _key: None)
        self.table = SimpleNamespace(failures={}, access_error="")
        self.host = SimpleNamespace(find_lost_rules=lambda *_plan: frozenset())
        self.examiner = Examiner(self, self.sent.append, lambda servers: servers & self.blocked)
        self.examiner.configure()
        self.wait(2.0)

    def wait(self, seconds):
        self.loop.advance(seconds)

    def examine(self, *, restart=False):
        """Return what passes within half a second; None if there is no answer."""
        count = len(self.sent)
        self.examiner.examine(messages.Examine(1, (NAME, "removed"), restart))
        self.wait(0.5)
        return next((each.passed for each in self.sent[count:] if isinstance(each, messages.Examined)), None)

    @property
    def health(self):
        return [each.services[NAME] for each in self.sent if isinstance(each, messages.ServiceHealth)][-1]


@pytest.fixture(autouse=True)
def _attempts(monkeypatch):
    for kind in runner_io.TASKS:
        monkeypatch.setitem(runner_io.TASKS, kind, Attempts)


def test_a_result_from_before_the_request_proves_nothing():
    checker = Checker()
    assert checker.examine() == (NAME,)
    checker.failing_steps = (0,)
    assert (checker.health, checker.examine(), checker.health) == (Health.SERVES, (), Health.CHANGING)


@pytest.mark.parametrize("failing", [0, 1])
def test_every_url_must_pass(failing):
    checker = Checker(TWO_URLS)
    assert checker.examine() == (NAME,)
    checker.failing_steps = (failing,)
    assert checker.examine() == ()


def test_retries_are_not_shortened():
    checker = Checker(lines="retry 3\ndelay_before_retry 10")
    checker.failing_steps = (0,)
    assert [checker.examine() for _request in range(4)] == [(), None, None, None]
    assert (checker.attempts, checker.health) == (2, Health.CHANGING)


def test_a_server_that_rises_is_no_failure_and_rises_no_sooner():
    checker = Checker(lines="@lvs_agent rise 3", failing_steps=(0,))
    assert checker.health is Health.DOWN
    checker.failing_steps = ()
    for _request in range(4):
        checker.examine()
    assert (checker.attempts, checker.health) == (2, Health.CHANGING)


def test_a_restart_ends_an_attempt_that_hangs_from_before_the_recovery():
    checker = Checker(failing_steps=(0,))
    checker.duration = 5.0
    assert checker.examine() is None
    checker.failing_steps, checker.duration = (), 0.01
    checker.examine(restart=True)
    assert checker.health is Health.SERVES


def test_with_ha_suspend_only_forwarding_is_compared():
    checker = Checker(lines="ha_suspend", failing_steps=(0,))
    assert (checker.health, checker.examine(), checker.attempts) == (Health.UNCHECKED, (NAME,), 1)
    checker.blocked = frozenset({"10.0.0.1"})
    checker.wait(1.1)
    assert (checker.health, checker.examine()) == (Health.BLOCKED, ())
