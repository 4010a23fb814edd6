# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""`rise N`: the verdict after each run, and where the word may stand."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils import conf

from lvs_agent.checks.scheduler import Schedule, initial_state, next_state
from lvs_agent.plan import checks as plan_checks


@pytest.mark.parametrize(
    ("words", "known", "runs", "verdicts"),
    [
        ({}, None, "+-++++", "UdddUU"),
        ({}, None, "-++-+++", "ddddddU"),
        ({"retry": 1}, None, "+-+-+", "UUUUU"),
        ({"alpha": True}, None, "+-+++", "UdddU"),
        ({"alpha": True}, None, "-+++", "dddU"),
        ({"alpha": True}, False, "+++", "ddU"),
        ({"always_retry": True, "retry": 1}, None, "--++-+++", "UddddddU"),
        ({"urls": 1}, None, "+-+++", "UdddU"),
        ({"urls": 1}, None, "-++-+++", "ddddddU"),
        ({"urls": 2}, None, "-+++++++", "dddddddU"),
        ({"urls": 2}, None, "-++++-+++++++", "ddddddddddddU"),
        ({"urls": 2, "alpha": True}, None, "++", "dU"),
    ],
)
def test_three_successes_in_a_row(words, known, runs, verdicts):
    schedule = Schedule(**{"retry": 0, "rise": 3, **words})
    state, seen = initial_state(schedule, 0.0, 0.0, up=known), ""
    for run in runs:
        state = next_state(schedule, state, run == "+", state.due, state.due)
        seen += "U" if state.up else "d"
    assert seen == verdicts


def test_a_run_that_only_connects_is_no_success_for_it():
    schedule = Schedule(retry=0, rise=3, connects=5)
    state = initial_state(schedule, 0.0, 0.0, up=False)
    state = next_state(schedule, state, True, 0.0, 0.0)
    assert (state.up, state.step, state.due) == (False, 0, 60.0)


@pytest.mark.parametrize("check", ["TCP_CHECK {", "MISC_CHECK {\nmisc_path /bin/true", "DNS_CHECK {", "SMTP_CHECK {"])
@pytest.mark.parametrize(("rises", "rise"), [((0, 0, 0), 1), ((2, 0, 0), 2), ((2, 3, 0), 3), ((2, 3, 4), 4)])
def test_the_nearest_word_applies(check, rises, rise):
    one, two, three = (f"@lvs_agent rise {each}" if each else "" for each in rises)
    text = f"virtual_server 10.0.0.1 80 {{\n{one}\nreal_server 10.0.0.2 80 {{\n{two}\n{check}\n{three}\n}}\n}}\n}}\n"
    ((schedule, _check),) = plan_checks.plan(conf.read(text, "f").document).checks.values()
    assert schedule.rise == rise
