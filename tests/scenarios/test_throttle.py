# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The work for a fault of many tracked VIPs grows with their number, and not with its square."""

from lvs_agent.throttle import FEW, MAX_PAUSE, Throttle
from lvs_agent.tracker_process.verdicts import Verdicts

from .directors.processes import LoneLoop
from .test_best_host import start


def count_passes(subjects):
    loop, passes = LoneLoop(), []
    throttle = Throttle(loop, lambda: passes.append(loop.now()), lambda: subjects)
    for _event in range(subjects):
        throttle.request()
    at_once = len(passes)
    loop.advance(2 * MAX_PAUSE)
    return at_once, len(passes)


def test_with_a_few_subjects_each_event_is_handled_at_once():
    assert count_passes(FEW) == (FEW, FEW)


def test_with_many_the_first_is_handled_at_once_and_all_others_together():
    assert count_passes(200) == (1, 2)


def test_a_check_that_goes_on_passing_causes_no_pass_over_all_checks(monkeypatch):
    passes, list_fitness = [], Verdicts.list_fitness
    with start("{unit: haproxy, path: /health}", count=1, link=False) as (site, _host):
        monkeypatch.setattr(Verdicts, "list_fitness", lambda verdicts: passes.append(1) or list_fitness(verdicts))
        site.run(10)
    assert passes == []
