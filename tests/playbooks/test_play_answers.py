# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the playbooks are told, from the results so far. Pure, but not in tests/unit: `results` imports Ansible."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils import conf
from ansible_collections.lvs.cluster.plugins.module_utils.change.adverts import list_routers
from ansible_collections.lvs.cluster.plugins.module_utils.change.standing import (
    Entry,
    Hold,
    Standing,
    digest_routers,
    dump_routers,
)
from ansible_collections.lvs.cluster.plugins.module_utils.health import expectations
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.results import NOBODY, Plan
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.inventory import Inventory

VIP, TOKEN = "192.0.2.80", "this play"
GROUPS = {"all": ["d1", "d2", "r1", "r2"], "directors": ["d1", "d2"], "real_servers": ["r1", "r2"]}
DR, TUN, OTHER = {"name": "default", "by": "DR"}, {"name": "default", "by": "TUN"}, {"name": "other"}


def read(vrid):
    text = f"vrrp_instance V {{\ninterface eth0\nvirtual_router_id {vrid}\nvirtual_ipaddress {{\n{VIP}\n}}\n}}\n"
    return conf.read(text, "keepalived.conf").document


ROUTERS, JOINT = list_routers(read(51)), list_routers(read(52))
HISTORY = (
    Entry("new", 2.0, True, ROUTERS, {"r1": [TUN], "r2": [TUN]}),
    Entry("old", 1.0, True, ROUTERS, {"r1": [DR], "r2": [], "gone": [DR]}),
)
OLD = Standing("old", "agent", (), ROUTERS, history=HISTORY[1:])
NEW = Standing("new", "agent", (), ROUTERS, history=HISTORY)
BARE = Standing("none")


class Play:
    """The variables after the directors were inspected. d1 holds the address if it has an engine."""

    def __init__(self, standing=OLD, target=ROUTERS, *, is_rollback=False):
        self.check = {
            "directors": {host: {"routers": dump_routers(target)} for host in GROUPS["directors"]},
            "masters": ["d1"],
            "real_servers": {"r1": [TUN, OTHER], "r2": [TUN]},
        }
        self.hosts = {host: {"site_check": self.check} for host in GROUPS["all"]}
        wanted = {} if is_rollback else {"settled": False, "revision": "new"}
        for number, host in enumerate(GROUPS["directors"], 1):
            own = replace(standing, holds=(VIP,) if host == "d1" and standing.engine else ())
            state = {"token": TOKEN, "standing": own.dump(), **wanted}
            self.hosts[host].update(director_inspection=state, ansible_host=f"192.0.2.{number}")

    def state(self, host):
        return self.hosts[host]["director_inspection"]

    def register(self, host, step, standing=None, **result):
        self.hosts[host][f"lvs_{step}"] = {"token": TOKEN, "standing": standing and standing.dump(), **result}

    def miss(self, host):
        del self.hosts[host]["director_inspection"]

    @property
    def plan(self):
        return Plan(Inventory(GROUPS, self.hosts.__getitem__))


@pytest.mark.parametrize(
    ("standing", "target", "is_rollback", "text"),
    [
        (OLD, ROUTERS, False, "d2, then d1"),
        (OLD, JOINT, False, "d2 (held), then d1"),
        (NEW, ROUTERS, True, "d2 to revision old, then d1 to revision old"),
    ],
)
def test_the_holder_is_changed_last_and_alone(standing, target, is_rollback, text):
    plan = Play(standing, target, is_rollback=is_rollback).plan
    assert plan.summary() == {"refused": False, "text": text}
    assert (plan.turns(), plan.batch()) == (["d2", "d1"], "1")


def test_directors_that_serve_nothing_are_set_up_together():
    play = Play(BARE)
    for host in GROUPS["directors"]:
        play.hosts[host]["health_probed"] = {"report": {"director": {"engine": "", "holds": [], "table": {}}}}
    assert (play.plan.summary()["text"], play.plan.batch()) == ("d2 and d1", "100%")


def test_a_play_without_a_change_has_no_hosts():
    play = Play(NEW)
    for host in GROUPS["directors"]:
        play.state(host)["settled"] = True
    plan = play.plan
    assert plan.summary() == {"refused": False, "text": "no director needs a change"}
    plays = (plan.pending, plan.receivers, plan.turns, plan.unsettled, plan.reverts, plan.surplus, plan.rejecters)
    assert [hosts() for hosts in plays] == [NOBODY] * len(plays)


@pytest.mark.parametrize(("force", "start"), [("false", "Nothing was changed: virtual_router_id"), ("true", "d1")])
def test_a_joint_change_without_all_directors_needs_force(force, start):
    play = Play(target=JOINT)
    play.miss("d2")
    play.hosts["d1"]["director_force"] = force  # -e gives a string
    summary = play.plan.summary()
    assert summary["text"].startswith(start)
    assert summary["refused"] == (force == "false")


def test_a_pending_revision_is_kept_unless_it_is_part_of_a_joint_change():
    play, pending = Play(), replace(NEW, pending=True)
    play.state("d2")["standing"] = pending.dump()
    assert (play.plan.pending(), play.plan.wanted("d2")) == (["d2"], "new")
    play.state("d2")["standing"] = replace(pending, hold=Hold(("V",), "d1", digest_routers(JOINT))).dump()
    assert play.plan.wanted("d2") == ""


def test_a_held_director_is_released_when_the_holder_has_the_new_adverts():
    play, joint = Play(target=JOINT), replace(NEW, routers=JOINT)
    hold = Hold.load(play.plan.turn("d2")["hold"])
    assert (hold.instances, hold.holder, hold.seconds) == (("V",), "d1", 150)
    assert play.plan.turn("d1")["hold"] is None
    play.register("d2", "turn", replace(joint, pending=True, hold=hold))
    assert not play.plan.release("d2")
    play.register("d1", "turn", joint)
    assert play.plan.release("d2")
    assert play.plan.unsettled() == ["d2", "d1"]


def test_a_turn_stores_the_real_servers_of_its_own_cluster_only():
    turn = Play().plan.turn("d1")
    assert (turn["token"], turn["revision"], turn["discard"]) == (TOKEN, "new", False)
    assert turn["real_servers"] == {"r1": [TUN], "r2": [TUN]}


def test_a_version_counts_as_sent_only_when_it_was_unpacked():
    play = Play()
    play.state("d2").update(lacks_version=True, version="v2")
    assert play.plan.receivers() == ["d2"]
    assert not play.plan.turn("d2")["has_version"]
    play.hosts["d2"]["lvs_unpacked"] = {"version": "v2"}
    assert play.plan.turn("d2")["has_version"]


def test_a_rollback_uses_what_the_directors_stored_and_not_the_description():
    play = Play(NEW, is_rollback=True)
    assert (play.plan.turn("d2")["revision"], play.plan.turn("d2")["discard"]) == ("old", False)
    assert play.plan.real_servers() == ["r1"], "r2 needs nothing, and the inventory no longer has the third"
    assert play.plan.settings("r1", "add") == [DR]
    play.register("d2", "turn", OLD)
    assert play.plan.surplus() == NOBODY, "d1 still sends packets by the new revision"
    play.register("d1", "turn", OLD)
    assert play.plan.surplus() == ["r1", "r2"]
    assert [play.plan.settings(host, "remove") for host in ("r1", "r2")] == [[DR], []]


def test_after_a_rejection_directors_and_real_servers_return():
    play = Play()
    assert play.plan.settings("r1", "add") == [TUN, OTHER]
    play.register("d2", "turn", NEW)
    play.register("d1", "turn", rejection="worse")
    play.register("d2", "settled", NEW)
    play.register("d1", "settled", OLD)
    plan = play.plan
    assert (plan.rejecters(), plan.reverts(), plan.surplus()) == (["d1"], ["d2"], NOBODY)
    assert (plan.revert("d2")["revision"], plan.revert("d2")["discard"]) == ("old", True)
    play.register("d2", "reverted", OLD)
    assert play.plan.surplus() == ["r1", "r2"]
    assert [play.plan.settings(host, "remove") for host in ("r1", "r2")] == [[DR], []]
    assert "d2: revision old (reverted)" in play.plan.report()


@pytest.mark.parametrize(("joined", "left"), [(["default"], []), ([], [TUN])])
def test_a_rejected_first_install_removes_only_what_this_play_gave_a_real_server(joined, left):
    play = Play(BARE)
    play.hosts["r2"]["real_server_settled"] = {"joined": joined}
    play.register("d2", "turn", rejection="worse")
    assert play.plan.settings("r2", "remove") == left


@pytest.mark.parametrize(("is_complete", "hosts"), [(True, ["r1", "r2"]), (False, ["r2"])])
def test_with_a_director_left_out_only_an_absent_server_loses_settings(is_complete, hosts):
    play = Play()
    for host in GROUPS["real_servers"]:
        play.hosts[host]["real_server_settled"] = {"kept": True}
    play.hosts["r2"]["real_server_state"] = "absent"
    play.register("d1", "turn", NEW)
    play.register("d2", "turn", NEW)
    if not is_complete:
        play.miss("d2")
    assert play.plan.surplus() == hosts


def test_a_director_that_is_or_was_a_real_server_gets_settings_too():
    play = Play()
    assert play.plan.real_servers() == ["r1", "r2"]
    play.check["local_nodes"] = ["d1"]
    play.state("d2")["director"] = {"real_server_of": ["default"]}
    assert play.plan.real_servers() == ["r1", "r2", "d1", "d2"]


@pytest.mark.parametrize(("routers", "order"), [(ROUTERS, ["d1", "d2"]), (JOINT, ["d2", "d1"])])
def test_a_regression_reverts_the_failing_master_first_unless_the_change_is_joint(routers, order):
    play = Play(target=routers)
    for host, holds in (("d1", (VIP,)), ("d2", ())):
        for step in ("turn", "settled"):
            play.register(host, step, replace(NEW, holds=holds, routers=routers))
    assert (play.plan.changed(), play.plan.reverts()) == (["d1", "d2"], NOBODY)
    play.register("d1", "judged", rejection="it fails now")
    assert play.plan.reverts() == order
    assert play.plan.report().startswith("d1 rejected the change: it fails now")


def test_a_rollback_begins_with_a_master_whose_clients_fail():
    play = Play(NEW, is_rollback=True)
    play.hosts["d1"]["health_preflight"] = {"failing": ["d1"]}
    assert play.plan.turns() == ["d1", "d2"]


def test_a_rejection_in_an_earlier_playbook_of_the_run_does_not_count():
    play = Play()
    play.register("d2", "turn", rejection="worse", token="an earlier play")
    assert play.plan.rejecters() == NOBODY


@pytest.mark.parametrize(("before", "has_turn", "lines"), [(OLD, True, 1), (OLD, False, 0), (BARE, True, 0)])
def test_a_rollback_is_suggested_only_if_a_running_revision_was_replaced(before, has_turn, lines):
    play = Play(before)
    if has_turn:
        play.register("d2", "turn", NEW)
    assert ["lvs.cluster.rollback" in line for line in play.plan.advice()] == [True] * lines


@pytest.mark.parametrize(
    ("standing", "vrid"),
    [
        (OLD, 51),
        (replace(OLD, revision="none", engine="", stopped="old"), 51),
        (replace(OLD, revision="edited"), 52),
        (replace(OLD, history=()), 52),
    ],
)
def test_a_cluster_is_judged_by_a_confirmed_file_and_else_by_the_description(standing, vrid):
    play, expected = Play(), {number: expectations.derive(read(number)) for number in (51, 52)}
    results = [{"item": "d1", "expected": expected[51], "standing": standing.dump()}, {"item": "d2", "failed": True}]
    assert bool(play.plan.running(results)) == (vrid == 51), "there is no description yet"
    play.check["expected"] = {"default": {"directors": dict.fromkeys(GROUPS["directors"], expected[52])}}
    cluster = play.plan.running(results)["default"]
    assert cluster["directors"] == dict.fromkeys(GROUPS["directors"], expected[vrid])
    assert cluster["addresses"] == {"d1": ["192.0.2.1"], "d2": ["192.0.2.2"]}
