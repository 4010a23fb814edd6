# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""`acquire` and `verify` in virtual time: what the provider does with the VIP, who has it, and what `status` says.

Long because each fault of the API meets each event of a director.
"""

from __future__ import annotations

import itertools
import json
import random
from unittest import mock

import pytest

from lvs_agent.peers.ability import Role
from lvs_agent.peers_process import wire
from lvs_agent.vrrp import acquisition
from lvs_agent.vrrp.reasons import RULES, Reason

from .cloud import COMMANDS, FAULTS, ONLY_ACQUIRE, SERVICE, Cloud, write_instance
from .directors import files
from .directors.instant import simulation

NOPREEMPT = f"{COMMANDS}\nnopreempt"
GROUP = "vrrp_sync_group G {\ngroup {\nV\nW\n}\n}\n"


@pytest.fixture(autouse=True)
def _simulate():
    with simulation():
        yield


def start(lines=COMMANDS, faults=("", ""), before="", *, linked=False):
    cloud = Cloud(*(before + write_instance(200 - 50 * index, lines) for index in range(len(faults))), linked=linked)
    for director, fault in zip(cloud.directors, faults):
        director.fault = fault
    return (cloud, *cloud.directors)


def test_the_table_is_complete():
    assert set(acquisition.TABLE) == set(itertools.product(acquisition.State, acquisition.Event))


def test_only_the_master_acquires_and_then_verifies_at_the_interval():
    cloud, d1, d2 = start()
    assert cloud.serves(50) == "d1"
    assert d1.list_runs()[:3] == ["acquire", "verify", "verify"]
    cloud.run(600)
    assert d1.list_runs(since=50) == ["verify"] * 10
    assert (d2.jobs, d1.list_codes(), d2.list_codes()) == ([], [], [])
    d1.cut_power()
    assert cloud.serves(4) == "d2"


def test_what_another_has_taken_is_acquired_again():
    cloud, _d1, _d2 = start()
    cloud.run(100)
    cloud.target = "elsewhere"
    assert cloud.serves(61) == "d1"


@pytest.mark.parametrize("lines", [COMMANDS, ONLY_ACQUIRE])
def test_after_a_split_brain_the_master_acquires_at_once(lines):
    cloud, _d1, d2 = start(lines)
    cloud.run(45)
    d2.is_cut_off = True
    assert (cloud.run(6), cloud.target) == (["d1", "d2"], "d2")
    d2.is_cut_off = False
    assert cloud.serves(2) == "d1"


def test_a_call_of_the_loser_that_takes_effect_late_is_undone():
    cloud, _d1, d2 = start(faults=("", "slow"))
    cloud.run(45)
    d2.is_cut_off = True
    cloud.run(3.5)
    d2.is_cut_off = False
    assert (cloud.run(4), cloud.target) == (["d1"], "d2")
    assert cloud.serves(6) == "d1"


def test_a_rival_that_never_yields_causes_few_runs():
    cloud = Cloud(write_instance(200, f"{COMMANDS}\nversion 3"), write_instance(100, "version 3\nadvert_int 0.1"))
    d1, d2 = cloud.directors
    cloud.run(42)
    d2.dropped.add("adverts")
    cloud.run(63)
    assert 10 <= len(d1.list_runs(since=45)) <= 13


def test_a_failure_is_critical_and_tried_again_with_backoff_by_a_lone_master():
    cloud, d1 = start(faults=("lie",))
    cloud.run(4)
    (problem,) = d1.find_problems("vrrp", "acquire")
    assert (problem.code, problem.level) == ("acquire-failed", "error")
    assert "verify exited with status 1" in problem.cause
    assert "s3cret" not in problem.cause + d1.read_memory("vrrp")
    assert cloud.run(130) == ["d1"]
    times = [time for time, job in d1.jobs if job.keyword == "acquire"]
    assert [round(later - earlier) for earlier, later in zip(times, times[1:])] == [2, 4, 8, 16, 30, 30, 30]
    assert len(cloud.takeovers) == 1
    d1.fault = ""
    assert (cloud.serves(36), d1.list_codes(), d1.list_priorities()) == ("d1", [], [200])


def test_a_hanging_command_is_critical_at_its_timeout():
    cloud, d1 = start(faults=("hang",))
    cloud.run(34)
    assert d1.list_codes() == ["acquire-failed"]


@pytest.mark.parametrize("linked", [False, True], ids=["alone", "linked"])
@pytest.mark.parametrize("lines", [COMMANDS, NOPREEMPT, ONLY_ACQUIRE])
@pytest.mark.parametrize(("fault", "seconds"), [("denied", 15), ("hang", 195), ("lost", 225)])
def test_a_master_that_keeps_failing_yields_and_stays_away(lines, linked, fault, seconds):
    cloud, d1, d2 = start(lines, linked=linked)
    d2.cut_power()
    d1.fault = fault
    cloud.run(4)
    d2.start()
    assert cloud.serves(seconds) == "d2"
    code = "last-resort" if fault == "lost" else "acquire-yielded"  # an overdue script impairs the whole director
    assert [problem.code for problem in d1.peek("vrrp", "problems")] == [code]
    assert d2.list_codes() == []
    since = cloud.now
    assert (cloud.serves(150), d1.list_runs(since), d1.list_priorities()) == ("d2", [], [1])


@pytest.mark.parametrize(("lines", "master"), [(COMMANDS, "d1"), (NOPREEMPT, "d2")])
def test_a_demotion_ends(lines, master):
    cloud, d1, _d2 = start(lines, ("denied", ""))
    cloud.run(20)
    d1.fault = ""
    assert cloud.serves(280) == "d2"
    assert (cloud.serves(25), d1.list_codes(), d1.list_priorities()) == (master, [], [200])


def test_a_broken_director_preempts_ever_more_rarely():
    cloud, _d1, _d2 = start(faults=("denied", ""))
    assert cloud.serves(2300) == "d2"
    times = [time for time, name in cloud.takeovers if name == "d1"]
    assert [round(later - earlier, -2) for earlier, later in zip(times, times[1:])] == [300, 600, 1200]


def test_the_operator_ends_a_demotion_by_a_takeover_that_succeeds():
    cloud, d1, _d2 = start(faults=("denied", ""))
    cloud.run(20)
    d1.fault = ""
    d1.ask("takeover", 5)
    assert (cloud.serves(10), d1.list_codes(), d1.list_priorities()) == ("d1", [], [200])


def test_a_demoted_director_takes_over_from_a_dead_one():
    cloud, d1, d2 = start(faults=("denied", ""))
    cloud.run(20)
    d1.fault = ""
    d2.cut_power()
    assert (cloud.serves(5), d1.list_codes()) == ("d1", [])


@pytest.mark.parametrize("lines", [COMMANDS, NOPREEMPT])
@pytest.mark.parametrize("count", [2, 3])
def test_if_all_fail_one_has_the_vip_and_it_moves_rarely(lines, count):
    cloud, *directors = start(lines, ("denied",) * count)
    cloud.run(4)
    for _second in range(1200):
        assert cloud.run(1)
    moves = {round(time) for time, _name in cloud.takeovers if time > 40}
    assert len(moves) <= 12, cloud.takeovers
    assert any("acquire-failed" in director.list_codes() for director in directors)
    directors[0].fault = ""
    assert cloud.serves(1300) == "d1"


@pytest.mark.parametrize("fault", ["denied", "hang"])
def test_an_outage_of_the_api_does_not_move_a_vip_that_works(fault):
    cloud, d1, d2 = start()
    cloud.run(50)
    d1.fault = d2.fault = fault
    assert (cloud.serves(600), d1.list_codes(), len(cloud.takeovers)) == ("d1", ["acquire-unverified"], 1)
    d1.fault = ""
    assert (cloud.serves(100), d1.list_codes()) == ("d1", [])


def test_an_impaired_backup_declines_the_offer():
    cloud, _d1, d2 = start(faults=("denied", ""), before=SERVICE)
    d2.set_ipvs(present=False)
    assert (cloud.run(100), len(cloud.takeovers)) == (["d1"], 1)


def test_an_owner_keeps_trying():
    cloud = Cloud(write_instance(255), write_instance(100))
    cloud.directors[0].fault = "denied"
    assert (cloud.run(100), cloud.directors[0].list_priorities()) == (["d1"], [255])


def test_a_command_is_terminated_when_the_mastership_is_lost_and_never_runs_twice():
    cloud, d1, _d2 = start(faults=("hang", ""))
    cloud.run(5)
    d1.ask("standby")
    assert (cloud.serves(2), d1.list_running(), d1.list_codes()) == ("d2", [], [])
    d1.ask("takeover")
    cloud.run(1)
    d1.fault = ""
    for change in (d1.unplug, d1.plug):
        change()
        cloud.run(0.001)
    d1.ask("takeover")
    assert (cloud.serves(1), d1.list_codes()) == ("d1", [])


def test_a_sync_group_yields_as_one():
    cloud = Cloud(*(GROUP + write_instance(each) + write_instance(each, "", "W", 81) for each in (200, 100)))
    d1, d2 = cloud.directors
    d1.fault = "denied"
    assert cloud.serves(60) == "d2"
    assert (d1.vips, len(d2.vips), d1.list_priorities()) == (set(), 2, [1, 1])


@pytest.mark.parametrize(
    ("group", "lines", "runs"), [(GROUP, COMMANDS, 1), ("", COMMANDS, 2), (GROUP, ONLY_ACQUIRE, 2)]
)
def test_the_same_commands_run_once_for_vips_that_move_together(group, lines, runs):
    cloud = Cloud(*(group + write_instance(each) + write_instance(each, lines, "W", 81) for each in (200, 100)))
    d1, d2 = cloud.directors
    if runs > 1:
        d1.list_running = d2.list_running = list  # the provider may be called for both at a time
    assert (cloud.serves(50), d1.list_runs().count("acquire")) == ("d1", runs)
    d1.cut_power()
    assert (cloud.serves(10), d2.list_runs().count("acquire"), d2.list_codes()) == ("d2", runs, [])


def test_the_commands_run_once_more_for_a_new_member():
    cloud = Cloud(write_instance(200))
    (d1,) = cloud.directors
    cloud.run(50)
    d1.reload(GROUP + write_instance(200, name="W", vrid=81) + write_instance(200))
    cloud.run(20)
    assert (len(d1.vips), d1.list_runs().count("acquire"), d1.list_codes()) == (2, 2, [])


def test_an_instance_outside_the_group_stays():
    cloud = Cloud(*(write_instance(each) + write_instance(each, "", "W", 81) for each in (200, 100)))
    cloud.directors[0].fault = "denied"
    assert (cloud.serves(60), cloud.directors[0].vips) == ("d2", {"192.0.2.81"})


@pytest.mark.parametrize(
    ("text", "runs"),
    [
        (write_instance(200), []),
        (write_instance(200, name="renamed"), []),
        (write_instance(200, f"{COMMANDS}\n@lvs_agent verify_interval 30"), ["verify"]),
        (write_instance(200, COMMANDS.replace("/acquire", "/other")), ["acquire", "verify"]),
        (write_instance(200, f"{COMMANDS}\nvirtual_ipaddress_excluded {{\n192.0.2.81\n}}"), ["acquire", "verify"]),
        (write_instance(200, ""), []),
    ],
    ids=["same", "renamed", "interval", "command", "VIP", "removed"],
)
def test_a_reload_runs_only_what_it_has_to(text, runs):
    cloud, d1, _d2 = start()
    cloud.run(50)
    d1.reload(text)
    assert (cloud.serves(10), d1.list_runs(since=50), len(cloud.takeovers)) == ("d1", runs, 1)


def test_a_reload_adds_the_commands_to_a_master_and_removes_them_from_a_demoted_one():
    cloud, d1, _d2 = start("", ("denied", ""))
    cloud.run(10)
    d1.reload(write_instance(200))
    assert cloud.run(15) == ["d2"]
    d1.reload(write_instance(200, ""))
    assert (cloud.run(5), d1.list_codes()) == (["d1"], [])


def test_a_reload_terminates_the_command_of_a_removed_instance():
    cloud, d1, _d2 = start(faults=("hang", ""))
    cloud.run(5)
    d1.reload(write_instance(200, "", "W", 81))
    assert (cloud.serves(2), d1.list_running()) == ("d2", [])


@pytest.mark.parametrize(
    "act", [lambda d1: d1.replace_process("vrrp"), lambda d1: d1.reload(write_instance(200, name="renamed"))]
)
def test_a_demotion_outlasts_the_process_and_the_name(act):
    cloud, d1, _d2 = start(faults=("denied", ""))
    cloud.run(20)
    act(d1)
    assert (cloud.serves(200), d1.list_codes(), len(cloud.takeovers)) == ("d2", ["acquire-yielded"], 2)
    cloud.run(100)
    assert cloud.takeovers[2][1] == "d1"


@pytest.mark.parametrize(("lines", "runs"), [(COMMANDS, ["verify"]), (ONLY_ACQUIRE, [])])
def test_a_new_process_does_not_acquire_again(lines, runs):
    cloud, d1, _d2 = start(lines)
    cloud.run(50)
    d1.replace_process("vrrp")
    assert (cloud.serves(10), d1.list_runs(since=50)) == ("d1", runs)


@pytest.mark.parametrize("record", [None, {"V": 1}, {"V": [{}, {}, 0]}])
def test_a_new_process_without_a_usable_record_acquires(record):
    cloud, d1, _d2 = start(ONLY_ACQUIRE)
    cloud.run(50)
    d1.write_memory("vrrp", "" if record is None else json.dumps(["acquisitions", record], separators=(",", ":")))
    d1.replace_process("vrrp")
    assert (cloud.serves(10), d1.list_runs(since=50)) == ("d1", ["acquire"])


def test_failures_add_up_across_processes():
    cloud, d1, _d2 = start(NOPREEMPT, ("denied", ""))
    cloud.run(4)
    for _replacement in range(3):
        d1.replace_process("vrrp")
        cloud.run(2)
    assert cloud.serves(4) == "d2"


@pytest.mark.parametrize("seed", range(40))
def test_after_random_faults_the_provider_sends_to_the_only_master(seed):
    rng = random.Random(seed)
    lines = rng.choice((COMMANDS, NOPREEMPT)) + "\n@lvs_agent acquire_timeout 5\n@lvs_agent verify_interval 20"
    cloud, *directors = start(lines, ("",) * rng.choice((2, 3)), linked=rng.choice((False, True)))
    for _fault in range(12):
        director = rng.choice(directors)
        kind = rng.choice(("api", "api", "partition", "power", "process", "reload", "standby", "takeover", "theft"))
        if kind == "api":
            director.fault = rng.choice(("", *FAULTS))
        elif kind == "partition":
            director.is_cut_off = not director.is_cut_off
        elif kind == "theft":
            cloud.target = "elsewhere"
        elif kind == "reload":
            director.reload(director.text.replace("/acquire", "/acquire2"))
        elif kind in ("standby", "takeover"):
            director.ask(kind, 10)
        elif kind == "power":
            director.cut_power()
            director.start()
        else:
            director.replace_process("vrrp")
        cloud.run(rng.choice((0.05, 0.3, 2, 5, 15)))
    for director in directors:
        director.fault, director.is_cut_off = "", False
    cloud.run(60)
    if not cloud.serves(0):  # a demotion has just ended
        cloud.run(2)
    (master,) = (director for director in directors if director.name == cloud.serves(0))
    assert master.list_codes() == []
    for director in directors:
        assert not any(RULES[Reason(each)].is_planned for each in director.read_instances()["V"]["priority_reasons"])


def test_a_master_in_standby_that_keeps_failing_yields_with_nopreempt():
    cloud, d1, d2 = start(NOPREEMPT)
    cloud.run(10)
    d1.ask("standby")
    cloud.run(5)
    d1.fault = "denied"
    d2.cut_power()
    cloud.run(30)
    assert "standby" in d1.read_instances()["V"]["priority_reasons"]
    d2.start()
    assert cloud.serves(45) == "d2"


def test_a_master_is_not_clean_while_its_first_attempt_lasts():
    cloud, d1 = start(faults=("hang",))
    cloud.run(7)
    assert d1.list_codes() == ["acquire-unverified"]


def test_it_is_critical_at_once_that_verify_finds_the_vip_elsewhere():
    cloud, d1, _d2 = start()
    cloud.run(50)
    cloud.target = "elsewhere"
    for _step in range(700):
        cloud.run(0.1)
        if d1.list_runs(since=50):
            break
    d1.fault = "hang"
    cloud.run(1)
    assert d1.list_codes() == ["acquire-failed"]


def test_the_other_directors_hear_of_a_demotion_and_of_failed_tracking_with_a_weight():
    def read_role():
        with mock.patch.object(wire, "encode", wraps=wire.encode) as encode:
            cloud.run(2)
        reports = [call.args[0] for call in encode.call_args_list if isinstance(call.args[0], wire.Report)]
        (role,) = [report for report in reports if report.state.master is d1.holds(files.VIP)][
            -1
        ].ability.roles.values()
        return role & (Role.IMPAIRED | Role.DEGRADED)

    lines = f"{COMMANDS}\ntrack_script {{\napp weight -10\n}}"
    cloud, d1, _d2 = start(lines, ("denied", ""), SERVICE + files.script("app"), linked=True)
    cloud.run(20)
    d1.failing_scripts.add("app")
    assert read_role() == Role.IMPAIRED | Role.DEGRADED
    d1.failing_scripts.clear()
    assert read_role() == Role.IMPAIRED
    d1.fault = ""
    cloud.run(300)
    assert not read_role()


def test_a_vip_that_a_restart_adds_is_no_critical_problem_while_it_is_acquired():
    cloud, d1, _d2 = start()
    cloud.run(50)
    d1.text, cloud.target = d1.text.replace("/acquire", "/other"), "elsewhere"
    d1.fault = "lie"  # to the old process, which applies the file first
    d1.restart()
    cloud.run(0.1)
    d1.fault = "hang"
    cloud.run(5)
    assert d1.list_codes() == ["acquire-unverified"]


def test_an_offer_keeps_the_standby_of_a_group_that_has_got_a_new_member():
    cloud, d1, d2 = start(NOPREEMPT, before=SERVICE)
    cloud.run(10)
    d1.ask("standby")
    cloud.run(5)
    d1.reload(GROUP + d1.text + write_instance(200, "nopreempt", "W", 81))
    d2.cut_power()
    cloud.run(10)
    d1.set_ipvs(present=False)
    cloud.run(8)
    d1.set_ipvs(present=True)
    assert (cloud.run(1), d1.list_priorities()) == (["d1"], [1, 1])


@pytest.mark.parametrize("lines", [COMMANDS, NOPREEMPT])
@pytest.mark.parametrize(("other_fault", "master"), [("denied", "d1"), ("", "d2")])
def test_after_a_split_brain_in_an_outage_of_the_api_the_other_director_is_tried_once(lines, other_fault, master):
    cloud, d1, d2 = start(lines)
    cloud.run(50)
    d1.fault, d2.fault, d2.is_cut_off = "denied", other_fault, True
    cloud.run(5)
    d2.is_cut_off = False
    cloud.run(30)
    assert {cloud.serves(5) for _look in range(200 if other_fault else 50)} == {master}
    assert d1.list_codes() == ["acquire-unverified" if other_fault else "acquire-yielded"]


def test_a_new_process_does_not_trust_a_command_whose_result_the_old_one_never_saw():
    cloud, d1 = start(ONLY_ACQUIRE, ("",))
    cloud.run(10)
    d1.fault = "hang"
    d1.reload(write_instance(200, f"{ONLY_ACQUIRE}\nvirtual_ipaddress_excluded {{\n192.0.2.81\n}}"))
    cloud.run(2)
    d1.fault = "denied"
    d1.restart()
    cloud.run(1)
    assert d1.list_codes() == ["acquire-failed"]


def test_a_new_process_trusts_a_changed_command_that_has_succeeded():
    cloud, d1 = start(ONLY_ACQUIRE, ("",))
    cloud.run(10)
    d1.reload(d1.text.replace("/acquire", "/other"))
    cloud.run(2)
    d1.replace_process("vrrp")
    cloud.run(1)
    assert d1.list_runs(since=11) == []
