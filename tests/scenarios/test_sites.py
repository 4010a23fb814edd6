# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The short form is never worse than keepalived's usual file. `tools/simulate sites` runs more seeds."""

import pytest

from .cluster.shortcuts import take_shortcuts
from .directors.director import read_config
from .sites import boundary, judge, mechanisms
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
