# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Fixed seeds of the property test of pools and tracking, and cases that revealed faults.

`tools/simulate-pools --first N --count 1` replays a seed.
"""

from __future__ import annotations

import dataclasses
import itertools
import json
import math
import pathlib

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.conf import model

from lvs_agent.checker_process.host_settings_io import list_stuck_clients
from lvs_agent.memory import Memory
from lvs_agent.pool.weights import slow_start_share

from .directors.instant import simulation
from .pools import cases, properties
from .pools.cases import BACKUP, PRIMARIES, RIVAL_PRIORITY, SCRIPT, SECOND_VIP, TRACKED, VIP, Case, Step
from .pools.director import Director

ONE, TWO = PRIMARIES
MH = "mh-fallback inhibit_on_failure"
# The fields of a virtual server that no case sets.
LEFT_OUT = """
agent_check agent_damping agent_dry_run agent_floor agent_interval agent_send agent_step agent_threshold
connect_timeout dns_pool flag_1 flag_2 flag_3 fwmark group hashed ip_family mh_port ops persistence_engine
persistence_granularity ports ports_address ports_protocol probe redispatch reset_connections sloppy_tcp fail_open
no_row_is_standby standby_status bad_response_grace check_first drain_timeout one_primary same_data primary_timeout
bad_response_timeout max_delay_loop sh_fallback sh_port smtp_alert snat snat_address
sorry_server_inhibit sorry_server_lvs_method virtualhost warmup weight
"""


@pytest.fixture(autouse=True)
def _host():
    with simulation():
        yield


def make_case(features, *steps, start=()):
    return Case(tuple(features.split()), (Step("start", "", *start), *itertools.starmap(Step, steps), Step("heal")))


REGRESSIONS = {
    **{
        f"a hung script and {action}": make_case("track_script", ("hang", SCRIPT, action, 19))
        for action in ("edit tracking", "edit name", "restart", "kill vrrp")
    },
    **{
        f"a hung tracked check and {action}": make_case("track_check", ("hang", TRACKED, action, 19))
        for action in ("edit name", "restart")
    },
    **{
        f"a dead server and {action}": make_case("quorum sorry_server", ("fail", ONE, action, 9))
        for action in ("edit check", "edit labels", "restart", "kill checker")
    },
    **{
        f"a failback and {action}": make_case("peer vrrp_sync_group", start=(action, 2))
        for action in ("edit member", "edit group", "restart")
    },
    "a hung script runs at every interval": make_case("track_script", ("hang", SCRIPT)),
    "quorum_down of the old port comes first": make_case("", ("edit", "port")),
    "a drain with data_path": make_case("data_path", ("drain", ONE)),
    "a drain lets the backup pool take over": make_case("backup_real_server", ("drain", ONE), ("drain", TWO)),
    "mh starts during a drain": make_case(MH, ("drain", ONE)),
    "mh with a new weight during a drain": make_case(MH, ("drain", ONE), ("weight", ONE)),
    "mh with a backup pool that has served": make_case(f"{MH} backup_real_server quorum", ("fail", ONE)),
    "persistent clients": make_case("backup_real_server inhibit_on_failure persistence_timeout quorum", ("fail", ONE)),
    "quorum_of with ha_suspend": make_case("ha_suspend quorum quorum_of", ("fail", ONE)),
    "a new tracker finds that the quorum is back": make_case(
        "quorum quorum_of", ("fail", ONE), ("fail", ONE, "kill tracker", 3)
    ),
    "a restart during a slow start": make_case("slow_start", ("drain", ONE), ("drain", ONE, "restart", 0.5)),
    "a restart with a dead backup server": make_case("backup_real_server", ("fail", BACKUP, "restart", 9)),
    "a restart before one failed attempt": make_case("", ("blip", ONE, "restart", 0.1)),
    "a restart at the floor": make_case("floor", ("fail", ONE), ("fail", TWO, "restart", 9)),
    **{
        f"quorum_of with floor and {action}": make_case("floor quorum_of", ("fail", ONE), ("fail", TWO, action, 19))
        for action in ("restart", "kill tracker", "kill vrrp", "edit name", "edit floor")
    },
    "an edit of a dynamic check": make_case("misc_dynamic", ("misc_dynamic", ONE, "edit check", 9)),
    "a dynamic weight at the floor": make_case(
        "floor misc_dynamic", ("fail", ONE), ("fail", TWO), ("misc_dynamic", TWO, "edit other", 9)
    ),
}


@pytest.mark.parametrize("name", REGRESSIONS)
def test_a_case_that_revealed_a_fault(name):
    properties.run(REGRESSIONS[name])


@pytest.mark.parametrize("seed", range(0, len(cases.PAIRS) * cases.SEEDS_PER_FILE, 3 * cases.SEEDS_PER_FILE))
def test_no_property_is_broken(seed):
    properties.run(cases.draw(seed))


def test_the_seeds_cover_every_pair_of_features():
    for number, pair in enumerate(cases.PAIRS):
        case = cases.draw(number * cases.SEEDS_PER_FILE)
        text = cases.write_file(case.features)
        assert all(feature in (case.features if feature in cases.REQUESTS else text.split()) for feature in pair)


def test_a_new_keyword_of_pools_is_generated_or_left_out_on_purpose():
    declared = {field.name for field in dataclasses.fields(model.VirtualServer)}
    (block,) = cases.read_document(cases.FEATURES, frozenset()).virtual_servers
    assert {name for name in declared if not getattr(block, name)} == set(LEFT_OUT.split())


def test_a_failure_replays_and_shrinks(monkeypatch):
    monkeypatch.setattr(Memory, "save", lambda _memory: None)
    case = make_case("omega", ("fail", ONE), start=("restart", 1))
    assert properties.find_violation(case) == properties.find_violation(case) != ""
    assert cases.shrink(case, properties.find_violation) == Case((), case.steps[:1])


def start(features, seconds=30, **faults):
    director = Director(tuple(features.split()))
    director.faults = {subject: fault for fault, subject in faults.items()}
    director.start()
    director.clock.advance(seconds)
    director.seen.clear()
    return director


@pytest.mark.parametrize("features", ["preempt_delay", "preempt_delay peer"])
def test_a_restart_does_not_begin_preempt_delay_anew(features):
    seen = []
    for restarts in (False, True):
        director = start(features, 10)
        if restarts:
            director.start()
        director.clock.advance(60)
        seen.append([(round(time, 3), *event) for time, *event in director.seen])
    assert seen[0] == seen[1] != []


@pytest.mark.parametrize("features", ["floor quorum_of", "floor quorum_of preempt_delay vrrp_sync_group"])
def test_with_quorum_of_and_floor_the_last_director_fails_open(features):
    director = start(features, 60)
    director.faults = dict.fromkeys(PRIMARIES, "fail")
    director.clock.advance(60)
    assert not director.vips
    assert [problem.subject for problem in director.find_problems("vrrp", "last-resort")] == list(
        director.read_instances()
    )
    director.rival.is_cut_off = True
    director.clock.advance(30)
    assert VIP in director.vips
    assert len(director.weights) == 1


def test_a_floor_in_percent_follows_the_size_of_the_pool():
    director = start("floor")
    director.faults = dict.fromkeys((*PRIMARIES, *cases.ADDED), "fail")
    counts = []
    for _edit in range(3):
        director.clock.advance(30)
        counts.append(len(director.weights))
        director.edit("size")
    assert counts == [1, 2, 1]


def test_a_member_that_joins_during_a_failback_takes_over_with_its_group():
    director = Director(("peer", "preempt_delay", "vrrp_sync_group"))
    director.edits = frozenset({"member"})
    director.start()
    director.clock.advance(10)
    director.edit("member")
    director.clock.advance(11)
    assert director.vips == {VIP, SECOND_VIP}


def test_a_reload_during_the_offer_of_an_impaired_group_leaves_no_member_standing_by():
    director = start("vrrp_sync_group")
    director.rival.is_cut_off = True
    director.set_ipvs(present=False)
    director.clock.advance(8)
    director.edit("member")
    director.rival.is_cut_off = False
    director.clock.advance(8)
    assert not director.vips
    director.set_ipvs(present=True)
    director.clock.advance(30)
    assert director.vips == {VIP}


@pytest.mark.parametrize("text", ["", "no JSON", '["routers",[1,2]]'], ids=["older version", "damaged", "other form"])
def test_what_is_down_stays_down_without_usable_records(text):
    director = start("track_script", hang=SCRIPT, fail=ONE)
    for name in ("checker", "vrrp"):
        director.write_memory(name, text)
    director.start()
    director.clock.advance(30)
    assert [event[1:] for event in director.seen] == [("quorum", "up"), ("instance", "fault")]


@pytest.mark.parametrize("edits", [set(), {"track weight"}], ids=["FAULT", "lower priority"])
def test_the_replacement_of_a_failing_script_has_to_succeed(edits):
    director = Director(("track_script",))
    director.edits, director.faults = frozenset(edits), {SCRIPT: "hang"}
    director.start()
    director.clock.advance(60)
    director.seen.clear()
    priority = director.list_priorities()[0]
    director.edit("script")
    assert director.list_priorities()[0] == priority
    director.clock.advance(30)
    assert not director.seen
    director.faults.clear()
    director.clock.advance(30)
    assert director.vips == {VIP}


def test_a_master_keeps_its_vip_when_its_failing_script_is_replaced():
    director = Director(("track_script",))
    director.edits, director.faults = frozenset({"track weight"}), {SCRIPT: "fail"}
    director.rival.cut_power()
    director.start()
    director.clock.advance(30)
    director.faults.clear()
    director.edits = frozenset()
    director.edit("script")
    assert director.vips == {VIP}


def test_a_hung_script_stays_down_at_a_restart_with_an_edited_file():
    director = Director(("track_script",))
    director.edits, director.faults = frozenset({"track weight"}), {SCRIPT: "hang"}
    director.start()
    director.clock.advance(60)
    director.edits |= {"other"}  # the parent passes on no states of another file
    director.start()
    assert director.list_priorities()[0] < RIVAL_PRIORITY


@pytest.mark.parametrize("junk", [None, "x", -1, math.inf, math.nan, [], ["x"], {"x": 1}])
def test_no_damaged_value_of_a_record_crashes_a_process(junk):
    director = start("floor misc_dynamic preempt_delay slow_start track_check track_script", 15, fail=ONE)
    memories = {name: director.read_memory(name) for name in ("checker", "checker-history", "tracker", "vrrp")}
    for name, text in memories.items():
        for damaged in damage_lines(text.splitlines(), junk):
            director.write_memory(name, damaged)
            director.replace_process(name.partition("-")[0])
            director.clock.advance(1)


def damage_lines(lines, junk):
    """Yield copies of a memory in which one part of one line is junk."""
    for number, line in enumerate(lines):
        for damaged in replace_values(json.loads(line), junk):
            yield "".join(f"{each}\n" for each in (*lines[:number], json.dumps(damaged), *lines[number + 1 :]))


def replace_values(value, junk):
    """Yield copies of a JSON value in which one part is junk."""
    yield junk
    if isinstance(value, (dict, list)):
        for key in value if isinstance(value, dict) else range(len(value)):
            for part in replace_values(value[key], junk):
                damaged = value.copy()
                damaged[key] = part
                yield damaged


def test_init_file_is_done_for_a_file_check(monkeypatch):
    director = Director(())
    path = pathlib.Path(director.root, "number")
    path.parent.mkdir()
    text = f"track_file F {{\nfile {path}\nweight 0\ninit_file 1 overwrite\n}}\n"
    text += (
        f"virtual_server {VIP} 80 {{\nprotocol TCP\nreal_server {ONE} 80 {{\nFILE_CHECK {{\ntrack_file F\n}}\n}}\n}}\n"
    )
    monkeypatch.setattr(cases, "write_file", lambda _features, _edits: text)
    director.faults = {ONE: "fail"}
    path.write_text("0\n")
    director.start()
    assert (path.read_text(), director.weights) == ("1\n", {})
    path.write_text("0\n")
    director.start()
    director.edit("other")
    assert path.read_text() == "0\n"
    path.unlink()
    director.edit("other")
    assert path.read_text() == "1\n"


def test_an_edit_that_repairs_a_check_brings_the_server_back_at_once():
    director = start("HTTP_GET rise", fail=ONE)
    director.faults.clear()
    director.edit("check")
    assert ONE not in director.weights
    director.clock.advance(0.1)
    assert ONE in director.weights


def test_a_dead_server_stays_out_when_the_port_of_its_service_changes():
    director = start("", fail=ONE)
    director.edit("port")
    assert [list(servers) for servers in director.kernel.destinations.values()] == [[(TWO, 80)]]


def test_the_services_of_data_path_do_not_hide_that_all_servers_are_drained():
    director = start("data_path")
    for address in PRIMARIES:
        director.toggle_drain(address)
    assert "all-servers-drained" in director.list_problems()


@pytest.mark.parametrize(("sysctl", "failed", "count"), [("0", ONE, 1), ("1", ONE, 0), ("0", "", 0)])
def test_persistent_clients_of_a_failed_server_are_a_problem(tmp_path, sysctl, failed, count):
    checker = start("inhibit_on_failure persistence_timeout", fail=failed).checker
    path = tmp_path / "proc/sys/net/ipv4/vs/expire_quiescent_template"
    path.parent.mkdir(parents=True)
    path.write_text(sysctl)
    assert len(list(list_stuck_clients(checker.document, checker.plan.services, checker.states, tmp_path))) == count


def test_a_slow_start_reaches_the_full_weight_however_its_end_is_rounded():
    assert {slow_start_share(4, 10, since / 7, since / 7 + 4) for since in range(500)} == {10}
