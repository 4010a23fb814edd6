# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A plan of several drills on whole hosts: its report, its end at the first broken limit, and a controller that is killed."""

from __future__ import annotations

import json
import os
import re
import signal
import subprocess

import pytest
import yaml
from netns import wait
from test_drill import ROOT, Lab

pytestmark = pytest.mark.hosts

NAME = "Before the release"
# The limits are wide, and a drill that could not be measured well has not failed: the hosts share two processors.
COMMON = {"pause": 0, "after": 20, "max_lost": 100000}
FOUR = [
    {"scenario": "takeover", "max_blackout": 29},
    {"scenario": "stop"},
    {"scenario": "link_down"},
    {"scenario": "real_server_killed", "target": "r2"},
]
PLAYED = {"passed", "unmeasured"}


@pytest.fixture(scope="module")
def lab(tmp_path_factory):
    lab = Lab(tmp_path_factory.mktemp("game-day"))
    lab.site("agent")
    yield lab
    lab.down()


def plan(lab, drills, **variables):
    """The command that plays these drills, from a file beside the reports."""
    path = lab.reports.parent / "plan.yml"
    path.write_text(yaml.safe_dump({"name": NAME, **COMMON, "drills": drills}))
    return {"drill_plan": str(path), **variables}


def days(lab):
    """The reports of all game days, the oldest first."""
    return [json.loads(path.read_text()) for path in sorted(lab.reports.glob("game-day-*/report.json"))]


def verdicts(day):
    return [row["verdict"] for row in day["drills"]]


def test_a_mistake_is_refused_before_any_host_is_asked(lab):
    before = lab.state()
    nowhere = {"ansible_connection": "local", "ansible_python_interpreter": "/nowhere"}
    done = lab.play("drill.yml", **plan(lab, [*FOUR[:2], {"scenario": "stop", "target": "d3"}]), **nowhere)
    assert done.returncode != 0
    output = re.sub(r"\s+", " ", done.stdout)
    assert "drills[2].target: error[unknown-host]: the inventory has no host 'd3' help: did you mean 'd1'?" in output
    assert "/nowhere" not in output
    assert days(lab) == []
    assert lab.state() == before


def test_four_drills_then_the_next_game_day(lab):
    before = lab.state()
    done = lab.play("drill.yml", **plan(lab, FOUR))
    assert done.returncode == 0, done.stdout[-4000:]
    (day,) = days(lab)
    print("\n" + done.stdout[done.stdout.index("Report the game day") :])
    assert {day["verdict"], *verdicts(day)} <= PLAYED
    assert [row["report"]["scenario"]["target"] for row in day["drills"]] == ["d2", "d1", "d1", "r2"]
    assert all((lab.reports / "game-day" / row["page"]).resolve().exists() for row in day["drills"])
    assert wait(lab.rests, 60, 0.5) is not None
    assert lab.state() == before

    done = lab.play("drill.yml", **plan(lab, [{**FOUR[2], "max_blackout": 0.5}, FOUR[0]]))
    assert done.returncode != 0
    assert "The plan ended at drill 1" in done.stdout
    day = days(lab)[-1]
    assert (day["verdict"], verdicts(day)) == ("failed", ["failed", "not played"])
    assert "is above max_blackout 0.5 s" in day["drills"][0]["reasons"][0]
    assert day["previous"]["verdict"] in PLAYED
    assert [row["comparison"] and row["comparison"]["comparable"] for row in day["drills"]] == [True, None]
    assert wait(lab.rests, 60, 0.5) is not None
    assert lab.state() == before


def test_the_controller_is_killed_in_the_third_drill(lab):
    before = lab.state()
    drills = [*FOUR[:2], {"scenario": "freeze", "hold": 60}, FOUR[3]]
    controller = subprocess.Popen(
        lab.command("drill.yml", **plan(lab, drills)), cwd=ROOT, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
        text=True, start_new_session=True, env=dict(os.environ, ANSIBLE_NOCOLOR="1"),
    )  # fmt: skip
    waits = (line for line in controller.stdout if "Wait, but not for longer" in line)
    assert len([next(waits, None) for _drill in range(3)]) == 3
    frozen = "systemctl show -p MainPID --value lvs-agent | xargs -I{} grep State /proc/{}/status"
    assert wait(lambda: "T (stopped)" in lab.cluster.ssh("d1", frozen, check=False).stdout, 20, 0.2) is not None
    os.killpg(controller.pid, signal.SIGKILL)
    controller.wait()
    controller.stdout.close()
    *played, third, fourth = verdicts(days(lab)[-1])
    assert (set(played) <= PLAYED, third, fourth) == (True, "unfinished", "not played")
    assert wait(lambda: "T (stopped)" not in lab.cluster.ssh("d1", frozen, check=False).stdout, 90, 0.5) is not None
    assert wait(lab.rests, 60, 0.5) is not None
    assert wait(lambda: ".armed" not in lab.state()["d1"], 30, 0.5) is not None  # the repair's last command has ended
    # The lock is void after its time and the next drill replaces it; everything else is as it was.
    after = {name: text.replace("lock\n", "") for name, text in lab.state().items()}
    assert after == before
