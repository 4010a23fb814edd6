# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Problems that change no state, from what the agent's own parts report."""

from __future__ import annotations

from types import SimpleNamespace

from ansible_collections.lvs.cluster.plugins.module_utils import conf

from lvs_agent.monitoring import problems
from lvs_agent.notify.scripts import NOT_STARTED
from lvs_agent.plan import tracking as plan
from lvs_agent.vrrp.track import Tracked
from lvs_agent.vrrp_process.tracking import Tracking


def list_texts(refusal=(), **instances):
    status = {"config": {"last_refusal": refusal}, "processes": {}, "vrrp": {"instances": instances}}
    return [problem.text for problem in problems.collect(status)]


def test_a_refused_reload_is_one_line():
    finding = conf.read("global_defs {\n    routr_id a\n}\n", "a.conf").findings[0]
    (text,) = list_texts([finding.render()])
    assert "a.conf:2:5" in text
    assert "\n" not in text


def test_a_script_that_cannot_be_started_is_a_problem():
    jobs = []
    tracking = Tracking(SimpleNamespace(wake=lambda *_: None, now=float), jobs.append, tuple, len)
    tracking._scripts({"web": plan.TrackScript("web", ("/gone",), None, None, 1.0, 1.0, 1, 1, False)}, presumed=True)
    tracking.ended([(jobs[0].ident, NOT_STARTED)])
    tracked = [tracking.describe(Tracked("script", "web", 0))]
    (text,) = list_texts(V={"state": "MASTER", "effective_priority": 100, "tracked": tracked})
    assert "V tracks script web, which could not be started" in text
