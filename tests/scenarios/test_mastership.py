# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The peer link never makes things worse than plain VRRP. `tools/simulate mastership` runs more seeds."""

import pytest

from .mastership import judge, schedule
from .mastership.regressions import REGRESSIONS
from .mastership.runs import Run
from .mastership.shortcuts import take_shortcuts


@pytest.mark.parametrize("name", REGRESSIONS)
def test_an_earlier_fault_stays_fixed(name):
    with take_shortcuts():
        assert judge.find_violation(REGRESSIONS[name]) == ""


@pytest.mark.parametrize("seed", range(4))
def test_the_link_does_no_harm(seed):
    assert judge.find_violation(schedule.draw(seed)) == ""


@pytest.mark.parametrize("seed", range(4))
def test_units_run_on_one_host_and_serve(seed):
    with take_shortcuts():
        assert judge.find_violation(schedule.draw(seed, schedule.THEMES[-1:])) == ""


def test_the_shortcuts_change_no_result():
    drawn = REGRESSIONS["one outage for another"]
    with take_shortcuts():
        samples = Run(drawn).record().samples
    assert Run(drawn).record().samples == samples
