# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The short form is never worse than keepalived's usual file. `tools/simulate sites` runs more seeds."""

import pytest

from .cluster.shortcuts import take_shortcuts
from .directors.director import read_config
from .sites import boundary, judge, mechanisms, schedule
from .sites.regressions import REGRESSIONS
from .sites.runs import Run
from .sites.schedule import Fault, Schedule
from .sites.sites import BALANCED, FLOATING, Site


@pytest.fixture
def _shortcuts():
    with boundary.replace_host(), take_shortcuts():
        yield


@pytest.mark.usefixtures("_shortcuts")
@pytest.mark.parametrize("name", REGRESSIONS)
def test_an_earlier_fault_stays_fixed(name):
    assert judge.find_violation(REGRESSIONS[name]) == ""


@pytest.mark.usefixtures("_shortcuts")
@pytest.mark.parametrize("first", range(0, 100, 10))
def test_ten_generated_sites_fare_no_worse(first):
    violations = {seed: judge.find_violation(schedule.draw(seed)) for seed in range(first, first + 10)}
    assert {seed: text for seed, text in violations.items() if text} == {}


@pytest.mark.usefixtures("_shortcuts")
@pytest.mark.parametrize(
    ("name", "site", "fault", "rule"),
    [
        ("fail-open", Site(), Fault(1, "fail_all_health_pages", 15), "streams"),
        ("reset-for-errors", Site(), Fault(1, "fail_all_pages", 30), "requests"),
        ("bad-response-timeout", Site(BALANCED), Fault(1, "fail_all_pages", 30), "requests"),
    ],
)
def test_the_loss_without_a_mechanism_is_found(name, site, fault, rule):
    assert mechanisms.find_need(name, Schedule(1, site, (fault,))).startswith(rule)


@pytest.mark.parametrize("name", mechanisms.MECHANISMS)
def test_each_mechanism_can_be_turned_off(name):
    """A patch of a name that is gone raises an error."""
    mechanism = mechanisms.MECHANISMS[name]
    text = Site(mechanism.kind).write_short_form(1)
    with mechanism.change_agent() as replacement:
        assert replacement is not None or read_config(mechanism.edit_file(text)).document != read_config(text).document


@pytest.mark.parametrize("kind", [FLOATING, BALANCED])
def test_the_shortcuts_change_no_result(kind):
    drawn = Schedule(1, Site(kind), (Fault(1, "fail_all_pages", 15),))
    with boundary.replace_host(), take_shortcuts():
        quick = Run(drawn).record()
    full = Run(drawn).record()
    assert any(each.failure for each in full.clients.requests)
    assert (quick.clients.requests, quick.clients.streams) == (full.clients.requests, full.clients.streams)
    assert quick.looks == full.looks
