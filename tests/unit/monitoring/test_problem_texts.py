# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Problems that change no state, from what the agent's own parts report."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils import conf
from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import make_finding
from scenarios.directors.processes import LoneLoop

from lvs_agent.loop import Loop
from lvs_agent.monitoring import problems
from lvs_agent.monitoring.public_status import make_public
from lvs_agent.notify.scripts import NOT_STARTED
from lvs_agent.plan import tracking as plan
from lvs_agent.vrrp.track import Tracked
from lvs_agent.vrrp_process.child import make_plan
from lvs_agent.vrrp_process.tracking import Tracking


def list_texts(refusal=(), **instances):
    status = {"config": {"last_refusal": refusal}, "processes": {}, "vrrp": {"instances": instances}}
    return [problem.text for problem in problems.collect(status)]


def test_a_refused_reload_is_one_line():
    finding = conf.read("global_defs {\n    routr_id a\n}\n", "a.conf").findings[0]
    (text,) = list_texts([finding.render()])
    assert "a.conf:2:5" in text
    assert "\n" not in text


def test_a_backup_that_waits_for_its_sync_group_says_so():
    backup = {"state": "BACKUP", "master": ""}
    assert list_texts(V=backup) == ["V is BACKUP and has heard no master yet"]
    assert list_texts(V={**backup, "wants_master": True}) == ["V would be MASTER, but waits for its sync group"]


def test_a_script_that_cannot_be_started_is_a_problem():
    jobs = []
    tracking = Tracking(LoneLoop(), jobs.append, tuple, len)
    tracking._scripts({"web": plan.TrackScript("web", ("/gone",), None, None, 1.0, 1.0, 1, 1, False)}, presumed=True)
    tracking.ended([(jobs[0].ident, NOT_STARTED)])
    tracked = [tracking.describe(Tracked("script", "web", 0))]
    (text,) = list_texts(V={"state": "MASTER", "effective_priority": 100, "tracked": tracked})
    assert "V tracks script web, which could not be started" in text


def test_a_fault_has_the_output_of_its_script_in_one_line():
    jobs = []
    tracking = Tracking(Loop(), jobs.append, tuple, len)
    script = plan.TrackScript("web", ("/check",), None, None, 1.0, 1.0, 1, 1, False)
    tracking.configure(plan.Tracks({"web": script}), presumed=True)
    tracking.ended([(jobs[0].ident, 7)], {jobs[0].ident: "no\nanswer"})
    instance = {"faults": ["script web"], "tracked": [tracking.describe(Tracked("script", "web", 0))]}
    assert list_texts(V=instance) == ["V is in FAULT: script web (exit status 7: no\\nanswer)"]


@pytest.mark.parametrize("place", ["instance", "group"])
def test_a_script_that_is_missing_at_load_is_listed_for_those_that_track_it(place):
    lines = {"instance": "", "group": "", place: "track_script {\nweb weight -20\n}"}
    text = (
        f"vrrp_script web {{\nscript /no/such/file\n}}\nvrrp_sync_group G {{\ngroup {{\nV\n}}\n{lines['group']}\n}}\n"
    )
    for name, number, extra in (("V", 1, lines["instance"]), ("W", 2, "")):
        text += f"vrrp_instance {name} {{\ninterface eth0\nvirtual_router_id {number}\n{extra}\n"
        text += f"virtual_ipaddress {{\n10.0.0.{number}\n}}\n}}\n"
    vrrp_plan, tracking = make_plan(conf.read(text, "f").document), Tracking(Loop(), list, tuple, len)
    tracking.configure(vrrp_plan.tracking, presumed=False)
    assert (vrrp_plan.instances["V"].tracked, tracking.describe_left_out("W")) == ((), [])
    (listed,) = tracking.describe_left_out("V")
    assert [listed[key] for key in ("state", "weight", "fault", "priority_change")] == ["left out", -20, False, 0]
    (problem,) = list_texts(V={"state": "MASTER", "tracked": [listed]})
    assert "script web, which is left out and so detects no failure (/no/such/file does not exist)" in problem


def test_routers_with_the_same_fault_are_one_problem():
    instances = {f"V{number}": {"state": "FAULT", "faults": ["interface eth0"]} for number in range(5)}
    (row,) = problems.list_rows({"config": {"last_refusal": ()}, "processes": {}, "vrrp": {"instances": instances}})
    assert (row["cause"], row["subjects"]) == ("5 virtual routers are in FAULT: interface eth0", list(instances))


def test_the_page_hides_the_output_of_a_script_for_which_a_director_yields():
    tracked = {"kind": "script", "name": "app", "state": "down", "failing": True, "fault": False}
    instance = {"state": "MASTER", "tracked": [{**tracked, "last": "exit status 1", "output": "hunter2"}]}
    status = {"config": {"last_refusal": (), "loaded_at": 0}, "processes": {}, "vrrp": {"instances": {"V": instance}}}
    status["problems"] = problems.list_rows(status, [make_finding("last-resort", "V", "script app fails")])
    assert [row["cause"].partition(",")[0] for row in status["problems"]] == [
        "script app is down (exit status 1: hunter2)"
    ]
    make_public(status, [], [])
    assert [row["cause"].partition(",")[0] for row in status["problems"]] == ["script app is down (exit status 1)"]
