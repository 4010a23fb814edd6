# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What each stage of a change asks of which host. test_sequences.py searches for violations of the invariants.

Long because the tests of all stages share one model of a play.
"""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils import conf
from ansible_collections.lvs.cluster.plugins.module_utils.change.adverts import list_routers
from ansible_collections.lvs.cluster.plugins.module_utils.change.standing import (
    DirectorStanding,
    Entry,
    Hold,
    digest_routers,
)
from ansible_collections.lvs.cluster.plugins.module_utils.health import expectations
from ansible_collections.lvs.cluster.plugins.plugin_utils.change import (
    examination,
    report,
    running,
    stages,
    upgrade_steps,
)
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.records import (
    Change,
    Cluster,
    Director,
    Kind,
    ManagedServer,
    Outcome,
    Stage,
)
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.inventory import Inventory

VIP = "192.0.2.80"
DR, TUN = (
    {"name": "default", "services": [{"lvs_method": method, "virtual_ipaddress": [VIP]}]} for method in ("DR", "TUN")
)


def read(vrid):
    text = f"vrrp_instance V {{\ninterface eth0\nvirtual_router_id {vrid}\nvirtual_ipaddress {{\n{VIP}\n}}\n}}\n"
    return conf.read(text, "keepalived.conf").document


ROUTERS, JOINT = list_routers(read(51)), list_routers(read(52))
HISTORY = (
    Entry("new", 2.0, True, ROUTERS, {"r1": [TUN], "r2": [TUN]}),
    Entry("old", 1.0, True, ROUTERS, {"r1": [DR], "r2": [], "gone": [DR]}),
)
OLD = DirectorStanding("old", "agent", (), ROUTERS, history=HISTORY[1:])
NEW = DirectorStanding("new", "agent", (), ROUTERS, history=HISTORY)
ADOPTED = replace(OLD, history=(Entry("old", routers=ROUTERS),))
BARE = DirectorStanding("none")


class Play:
    """A change to the revision `new` after the servers were prepared. d1 is master if it has an engine."""

    def __init__(self, standing=OLD, target=ROUTERS, kind=Kind.SITE, **cluster):
        self.kind, self.cluster, self.others = kind, cluster, {}
        director = Director(inspected=standing, needs_change=kind is not Kind.ROLLBACK, revision="new", target=target)
        master = replace(director, inspected=replace(standing, holds=(VIP,) if standing.engine else ()), is_master=True)
        self.hosts = {"d1": master, "d2": director, "r1": ManagedServer(), "r2": ManagedServer()}
        self.record("r1", Stage.PREPARE, outdated=("default",))
        self.record("r2", Stage.PREPARE)

    def set(self, host, **fields):
        self.hosts[host] = replace(self.hosts[host], **fields)

    def record(self, host, stage, standing=None, **outcome):
        self.set(host, outcomes={**self.hosts[host].outcomes, stage: Outcome(standing=standing, **outcome)})

    def finish_turns(self, standing=NEW):
        for host in ("d1", "d2"):
            self.record(host, Stage.TURN, replace(standing, holds=self.hosts[host].inspected.holds))

    @property
    def change(self):
        directors = {host: record for host, record in self.hosts.items() if isinstance(record, Director)}
        servers = {host: record for host, record in self.hosts.items() if host not in directors}
        options = {"settings": HISTORY[0].real_servers, "is_rollback": self.kind is Kind.ROLLBACK, **self.cluster}
        return Change(self.kind, {"default": Cluster(directors, **options), **self.others}, servers)

    def ask(self, stage):
        return next(row for rows in stages.PLAYS.values() for row in rows if row.stage is stage).plan(self.change)

    def list_removals(self):
        return {host: request.clusters for host, request in self.ask(Stage.REMOVE).items()}

    @property
    def failure(self):
        return report.format_failure(self.change)


@pytest.mark.parametrize(
    ("standing", "target", "kind", "text"),
    [
        (OLD, ROUTERS, Kind.SITE, "d2, then d1"),
        (OLD, JOINT, Kind.SITE, "d2 (held), then d1"),
        (OLD, JOINT, Kind.UPGRADE, "d2 (held), then d1"),
        (BARE, ROUTERS, Kind.SITE, "d2, then d1"),
        (NEW, ROUTERS, Kind.ROLLBACK, "d2 to revision old, then d1 to revision old"),
    ],
)
def test_the_master_is_changed_last_and_alone(standing, target, kind, text):
    play = Play(standing, target, kind)
    assert report.format_order(play.change) == text
    assert stages.list_hosts(play.change, stages.Play.TURNS) == ["d2", "d1"]
    assert not play.failure


@pytest.mark.parametrize("kind", [Kind.SITE, Kind.UPGRADE, Kind.ROLLBACK])
def test_an_agent_before_1_5_stops_every_change_of_its_cluster(kind):
    play = Play(NEW, kind=kind, force=True)
    play.set("d2", inspected=replace(NEW, agent_version="1.4.0", pending=True), lacks_version=True)
    play.set("r1", outcomes={})
    stages_that_change = (Stage.END_PENDING, Stage.PREPARE, Stage.UNPACK, Stage.SHARE, Stage.TURN, Stage.REMOVE)
    assert [stage for stage in stages_that_change if play.ask(stage)] == []
    assert "d2: lvs-agent 1.4.0 is too old for this collection: install lvs.cluster 1.5," in play.failure


@pytest.mark.parametrize(
    ("version", "lines", "is_named"),
    [
        ("1.5.0", "yield_on_failure\nclient_port 80", True),
        ("1.6.0", "yield_on_failure\nclient_port 80", False),
        ("1.5.0", "yield_on_failure\nclient_port 80\nprobe {\npath /cart\n}", False),
        ("1.5.0", "yield_on_failure\nclient_port 25", False),
        ("1.5.0", "client_port 80", False),
    ],
)
def test_an_upgrade_names_the_line_that_lets_errors_of_the_site_move_the_vip(version, lines, is_named):
    instance = f"interface eth0\nvirtual_router_id 1\nvirtual_ipaddress {{\n{VIP}\n}}\ntrack_check {{\nweb\n}}"
    text = f"vrrp_track_check web {{\nunit nginx\n{lines}\n}}\nvrrp_instance V {{\n{instance}\n}}\n"
    document = conf.read(text, "keepalived.conf").document
    play, standing = Play(NEW, kind=Kind.UPGRADE), replace(NEW, agent_version=version)
    is_unchecked = upgrade_steps.has_unchecked_site(document)
    play.set("d2", inspected=standing, wants_agent=True, lacks_version=True, has_unchecked_site=is_unchecked)
    assert ["`probe: {path: /}`" in text for text in report.list_warnings(play.change)] == [True] * is_named


@pytest.mark.parametrize(
    ("lines", "is_named"), [("redispatch", True), ("redispatch\nbad_response_timeout 24", False), ("", False)]
)
def test_an_upgrade_names_the_line_that_keeps_the_time_for_an_undrained_stop(lines, is_named):
    server = "real_server 192.0.2.11 80 {\nHTTP_GET {\nurl {\npath /\n}\n}\n}"
    document = conf.read(
        f"virtual_server {VIP} 80 {{\nprotocol TCP\n{lines}\n{server}\n}}\n", "keepalived.conf"
    ).document
    play, standing = Play(NEW, kind=Kind.UPGRADE), replace(NEW, agent_version="1.5.0")
    resets_sooner = upgrade_steps.resets_sooner(document)
    play.set("d2", inspected=standing, wants_agent=True, lacks_version=True, resets_sooner=resets_sooner)
    assert ["`bad_response_timeout: 24`" in text for text in report.list_warnings(play.change)] == [True] * is_named


def test_the_present_master_counts_and_not_the_priority():
    play = Play()
    play.set("d1", inspected=OLD)
    play.set("d2", inspected=replace(OLD, holds=(VIP,)))
    assert list(play.ask(Stage.TURN)) == ["d1", "d2"]


@pytest.mark.parametrize(
    ("leaving", "target", "order"),
    [(["d1", "d2"], ROUTERS, ["d2", "d1"]), (["d1"], ROUTERS, ["d2", "d1"]), (["d1"], JOINT, ["d1", "d2"])],
)
def test_a_master_leaves_last_unless_the_change_is_joint(leaving, target, order):
    play = Play(target=target)
    for host in leaving:
        play.set(host, leaves=True)
    assert list(play.ask(Stage.TURN)) == order


@pytest.mark.parametrize(
    ("kind", "target", "hosts"), [(Kind.UPGRADE, ROUTERS, ["d1"]), (Kind.UPGRADE, JOINT, []), (Kind.SITE, ROUTERS, [])]
)
def test_upgrade_hands_over_unless_the_backups_are_held(kind, target, hosts):
    turns = Play(OLD, target, kind).ask(Stage.TURN)
    assert [host for host, request in turns.items() if request.hands_over] == hosts


IDLE = Director(inspected=BARE, needs_change=True, is_idle=True)


@pytest.mark.parametrize(
    ("cluster", "other", "together"),
    [
        ("a", IDLE, True),
        ("a", replace(IDLE, is_idle=False), False),  # another tool serves there
        ("a", replace(IDLE, is_idle=False, needs_change=False), False),
        ("a", Director(), False),  # it cannot be reached, and may serve
        ("a", replace(IDLE, leaves=True), False),
        ("b", replace(IDLE, is_idle=False), False),
        ("b", replace(IDLE, is_idle=False, needs_change=False), True),
    ],
)
def test_directors_change_together_only_if_their_clusters_serve_nothing(cluster, other, together):
    directors = {"a": {"d1": IDLE}}
    directors.setdefault(cluster, {})["d2"] = other
    change = Change(Kind.SITE, {name: Cluster(own) for name, own in directors.items()})
    assert report.may_change_together(change) == together


@pytest.mark.parametrize("force", [False, True])
def test_a_joint_change_without_all_directors_needs_force(force):
    play = Play(target=JOINT, force=force)
    play.set("d2", inspected=None)
    assert list(play.ask(Stage.TURN)) == ["d1"] * force
    assert play.failure.startswith("Nothing was changed: virtual_router_id") != force


def test_a_pending_revision_is_kept_unless_it_is_part_of_a_joint_change():
    play, pending = Play(), replace(NEW, pending=True)
    play.set("d2", inspected=pending)
    assert play.ask(Stage.END_PENDING)["d2"].wanted == "new"
    play.set("d2", inspected=replace(pending, hold=Hold(("V",), "d1", digest_routers(JOINT))))
    assert play.ask(Stage.END_PENDING)["d2"].wanted == ""


def test_a_director_that_cannot_end_its_pending_change_is_skipped_and_named():
    play = Play()
    play.record("d2", Stage.END_PENDING, error="the disk is full")
    assert list(play.ask(Stage.TURN)) == ["d1"]
    assert play.failure == "d2 could not end the change of an earlier play: the disk is full"


def test_a_held_director_is_released_when_the_master_has_the_new_adverts():
    play, joint = Play(target=JOINT), replace(NEW, routers=JOINT)
    turns = play.ask(Stage.TURN)
    hold = turns["d2"].hold
    assert (hold.instances, hold.holder, hold.seconds, turns["d1"].hold) == (("V",), "d1", 150, None)
    play.record("d2", Stage.TURN, replace(joint, pending=True, hold=hold))
    assert not play.ask(Stage.SETTLE)["d2"].release
    play.record("d1", Stage.TURN, joint)
    assert {host: request.release for host, request in play.ask(Stage.SETTLE).items()} == {"d2": True}
    play.record("d2", Stage.SETTLE, joint)
    assert list(play.ask(Stage.SETTLE)) == ["d1"]


@pytest.mark.parametrize("error", ["", "the disk is full"])
def test_a_version_counts_as_sent_only_when_it_was_unpacked(error):
    play = Play()
    play.set("d2", lacks_version=True)
    assert list(play.ask(Stage.UNPACK)) == ["d2"]
    play.record("d2", Stage.UNPACK, error=error)
    assert play.ask(Stage.TURN)["d2"].has_version == (not error)


def test_a_rollback_uses_what_the_directors_stored():
    play = Play(NEW, kind=Kind.ROLLBACK)
    assert (play.ask(Stage.TURN)["d2"].revision, play.ask(Stage.TURN)["d2"].discard) == ("old", False)
    play.record("d2", Stage.TURN, OLD)
    assert not play.list_removals(), "d1 still sends packets by the new revision"
    play.finish_turns(OLD)
    assert play.list_removals() == {"r1": [DR]}
    play.set("r1", outcomes={})
    assert play.ask(Stage.PREPARE)["r1"].clusters == [DR]


def test_a_rollback_skips_a_cluster_that_it_does_not_reach():
    play = Play(NEW, kind=Kind.ROLLBACK)
    play.others["other"] = Cluster({"e1": Director(is_selected=False)}, is_rollback=True)
    play.finish_turns(OLD)
    assert play.ask(Stage.REMOVE)["r1"].only == ["default"]
    assert not play.failure


def test_a_rollback_needs_no_name_if_only_one_cluster_has_an_earlier_revision():
    play = Play(NEW, kind=Kind.ROLLBACK)
    play.others["other"] = Cluster({"e1": Director(inspected=OLD)}, is_rollback=True)
    assert (list(play.ask(Stage.TURN)), play.failure) == (["d2", "d1"], "")


def test_a_second_rollback_does_not_turn_to_another_cluster():
    play = Play(NEW, kind=Kind.ROLLBACK)
    history = (OLD.history[0], replace(NEW.history[0], is_rejected=True))
    play.others["other"] = Cluster({"e1": Director(inspected=replace(OLD, history=history))}, is_rollback=True)
    assert (list(play.ask(Stage.TURN)), "could each be meant" in play.failure) == ([], True)


def test_a_rollback_begins_with_a_master_whose_clients_fail():
    play = Play(NEW, kind=Kind.ROLLBACK)
    play.set("d1", was_failing=True)
    assert list(play.ask(Stage.TURN)) == ["d1", "d2"]


def test_after_a_rejection_directors_and_real_servers_return():
    play = Play()
    play.record("d2", Stage.TURN, NEW)
    play.record("d1", Stage.TURN, rejection="worse")
    reverts = play.ask(Stage.REVERT)
    assert {host: (request.revision, request.discard) for host, request in reverts.items()} == {"d2": ("old", True)}
    assert not play.list_removals()
    play.record("d2", Stage.REVERT, OLD)
    assert play.list_removals() == {"r1": [DR], "r2": []}


def test_a_director_that_fails_after_it_has_confirmed_is_reverted_too():
    play = Play()
    play.record("d2", Stage.TURN, error="BIRD cannot be installed")
    play.record("d2", Stage.SETTLE, NEW)
    assert list(play.ask(Stage.REVERT)) == ["d2"]


@pytest.mark.parametrize(("joined", "removals"), [(("default",), {"r2": []}), ((), {})])
def test_a_rejected_first_install_removes_only_what_this_play_gave_a_real_server(joined, removals):
    play = Play(BARE)
    play.record("r2", Stage.PREPARE, joined=joined)
    play.record("d2", Stage.TURN, rejection="worse")
    assert play.list_removals() == removals


@pytest.mark.parametrize(("routers", "order"), [(ROUTERS, ["d1", "d2"]), (JOINT, ["d2", "d1"])])
def test_a_regression_reverts_the_failing_master_first_unless_the_change_is_joint(routers, order):
    play = Play(target=routers)
    play.finish_turns(replace(NEW, routers=routers))
    assert (examination.list_changed(play.change), play.ask(Stage.REVERT)) == (["d1", "d2"], {})
    play.set("d1", regression="it fails now")
    assert list(play.ask(Stage.REVERT)) == order
    assert play.failure.startswith("d1 rejected the change: it fails now")


RESTORED, BOTH = (
    "real servers: have the settings that these revisions need",
    "real servers: have the old and the new settings",
)


@pytest.mark.parametrize(
    ("inspected", "outcomes", "line", "servers"),
    [
        (OLD, {Stage.TURN: NEW, Stage.REVERT: OLD}, "revision old (reverted)", RESTORED),
        (OLD, {}, "revision old (as before)", RESTORED),
        (OLD, {Stage.TURN: NEW}, "revision new (CHANGED)", BOTH),
        (OLD, {Stage.TURN: replace(NEW, pending=True)}, "revision new (CHANGED), a change is pending", BOTH),
        (BARE, {}, "no engine (as before)", RESTORED),
        (ADOPTED, {}, "revision old (as before)", BOTH),
        (OLD, {Stage.SETTLE: None}, "lost contact; it reverts an unconfirmed change by itself", BOTH),
        (None, {}, "not reached, and not changed", BOTH),
    ],
)
def test_the_report_says_where_each_host_stands(inspected, outcomes, line, servers):
    play = Play()
    play.set("d2", inspected=inspected)
    for stage, standing in outcomes.items():
        play.record("d2", stage, standing, error="" if standing else "timeout", is_lost=not standing)
    play.record("d1", Stage.TURN, rejection="worse")
    assert play.failure.splitlines() == [
        "d1 rejected the change: worse",
        f"d1: revision old (as before), holds {VIP}",
        f"d2: {line}",
        servers,
    ]


def test_a_director_without_a_service_manager_is_not_said_to_revert():
    play = Play(BARE)
    play.set("d2", is_guarded=False)
    play.record("d2", Stage.TURN, error="no such sysctl")
    assert "d2: keeps the files and settings that the play has written" in play.failure
    assert not play.list_removals(), "its engine may run, and use the real servers"


DEAD = ManagedServer(is_examined=False, is_dead=True)


def test_a_dead_server_of_an_unchanged_dns_pool_stops_no_change_and_is_not_stored_as_prepared():
    play = Play(pooled=("r2",))
    play.hosts["r2"] = DEAD
    assert not play.failure
    assert play.ask(Stage.TURN)["d2"].real_servers == {"r1": [TUN]}


@pytest.mark.parametrize(
    ("standing", "server", "options", "reason"),
    [
        (OLD, DEAD, {}, "unreachable or broken"),
        (BARE, DEAD, {}, "unreachable or broken"),
        (OLD, ManagedServer(outcomes={Stage.PREPARE: Outcome("no module ipip")}), {}, "failed"),
        (OLD, ManagedServer(is_absent=True), {}, "real_server_state is absent"),
        (OLD, ManagedServer(False, outcomes={Stage.ASK_SERVERS: Outcome(unprepared=("default",))}), {}, "left out"),
        (OLD, ManagedServer(False, outcomes={Stage.ASK_SERVERS: Outcome(unprepared=("other",))}), {}, ""),
        (OLD, replace(DEAD, has_own_addresses=True), {}, "unreachable or broken"),
        (replace(OLD, history=(Entry("old", real_servers={}),)), replace(DEAD, has_own_addresses=True), {}, "unreach"),
        (OLD, DEAD, {"force": True}, ""),
        (OLD, DEAD, {"settings": {"r1": [TUN]}}, ""),  # the change removes it
        (NEW, DEAD, {}, ""),  # it needs nothing new
        (ADOPTED, DEAD, {}, ""),  # nobody knows what it needed so far
    ],
)
def test_a_server_that_is_not_prepared_gets_no_new_clients(standing, server, options, reason):
    play = Play(standing, **options)
    play.hosts["r2"] = server
    assert list(play.ask(Stage.TURN)) == ([] if reason else ["d2", "d1"])
    assert f"r2 ({reason}" in play.failure if reason else not play.failure


def test_a_server_that_the_stored_revision_does_not_list_keeps_its_settings():
    play = Play(replace(OLD, history=(replace(HISTORY[1], real_servers={"r1": [DR]}),)))
    play.record("d2", Stage.TURN, rejection="worse")
    assert play.list_removals() == {"r1": [DR]}
    play.set("r2", is_absent=True)
    play.record("r2", Stage.PREPARE, outdated=("default",))
    assert "r2" not in play.list_removals()


def test_a_server_with_its_own_addresses_is_prepared_beside_a_refused_cluster():
    play = Play()
    play.others["other"] = Cluster({"e1": Director()}, refusal="an error")
    play.hosts.update(r1=ManagedServer(), r2=ManagedServer(has_own_addresses=True))
    assert {host: request.only for host, request in play.ask(Stage.PREPARE).items()} == {"r1": ["default"], "r2": None}


@pytest.mark.parametrize(("left", "removals"), [(BARE, {"r1": []}), (OLD, {})])
def test_servers_keep_their_settings_until_the_directors_are_really_removed(left, removals):
    play = Play()
    for host in ("d1", "d2"):
        play.set(host, leaves=True)
        play.record(host, Stage.TURN, left)
    assert {host: own for host, own in play.list_removals().items() if not own and host == "r1"} == removals
    assert bool(play.failure) == (not removals)


@pytest.mark.parametrize(("silent", "removals"), [((), {}), ((VIP,), {"r1": [TUN]})])
def test_servers_keep_their_settings_while_an_unknown_host_may_be_master(silent, removals):
    play = Play(silent=silent)
    play.set("d1", inspected=OLD)
    play.finish_turns()
    assert play.list_removals() == removals
    assert ["another host may be" in note for note in report.list_notes(play.change)] == [True] * (not removals)


def test_servers_keep_their_settings_for_a_director_that_was_left_out():
    play = Play()
    play.finish_turns()
    play.hosts["d2"] = Director(is_selected=False)
    assert not play.list_removals()
    assert report.list_notes(play.change) == ["old settings stay on r1: the play has not reached d2"]


@pytest.mark.parametrize(("force", "removals"), [(False, {}), (True, {"r1": []})])
def test_a_server_leaves_beside_a_dead_director_only_by_force(force, removals):
    play = Play(settings={"r2": [TUN]}, force=force)
    play.finish_turns(replace(NEW, history=(replace(HISTORY[0], real_servers={"r2": [TUN]}),)))
    play.hosts["d2"] = Director()
    play.set("r1", is_absent=True)
    assert play.list_removals() == removals
    assert ("refused for r1: d2 cannot be asked" in play.failure) != force


@pytest.mark.parametrize(("before", "has_turn", "clusters"), [(OLD, True, 1), (OLD, False, 0), (BARE, True, 0)])
def test_a_rollback_is_suggested_only_if_a_running_revision_was_replaced(before, has_turn, clusters):
    play = Play(before)
    if has_turn:
        play.record("d2", Stage.TURN, NEW)
    assert ["lvs.cluster.rollback" in line for line in report.list_advice(play.change).values()] == [True] * clusters


@pytest.mark.parametrize(
    ("standing", "vrid"),
    [
        (OLD, 51),
        (replace(OLD, revision="none", engine="", stopped="old"), 51),
        (replace(OLD, revision="edited"), 52),
        (replace(OLD, history=()), 52),
    ],
)
def test_a_cluster_is_judged_by_a_confirmed_file_and_else_by_its_configuration(standing, vrid):
    expected = {number: expectations.derive(read(number)) for number in (51, 52)}
    inventory = Inventory({"directors": ["d1", "d2"]}, lambda host: {"ansible_host": f"192.0.2.{host[1]}"})
    results = [{"item": "d1", "expected": expected[51], "standing": standing.dump()}, {"item": "d2", "failed": True}]
    assert bool(running.describe_running(inventory, results, {})) == (vrid == 51)
    configured = {"default": {"directors": dict.fromkeys(("d1", "d2"), expected[52])}}
    cluster = running.describe_running(inventory, results, configured)["default"]
    assert cluster["directors"] == dict.fromkeys(("d1", "d2"), expected[vrid])
    assert cluster["addresses"] == {"d1": ["192.0.2.1"], "d2": ["192.0.2.2"]}


def test_only_a_real_server_that_has_changed_is_examined_again():
    play = Play()
    play.record("r1", Stage.PREPARE, is_changed=True)
    play.finish_turns()
    assert examination.list_kept_reports(play.change) == ["r2"]
    assert stages.list_hosts(play.change, stages.Play.JUDGE) == ["d1", "d2", "r1"]
    assert examination.list_kept_reports(replace(play.change, probe_hosts=("r2",))) == []
    play.record("r2", Stage.REMOVE, is_changed=True)
    assert examination.list_kept_reports(play.change) == []


def change_engine(target, **cluster):
    play = Play(target=target, **cluster)
    for host in ("d1", "d2"):
        play.set(host, changes_engine=True)
    return play


def test_the_peer_link_comes_and_goes_with_the_engine_without_a_hold():
    linked = tuple(replace(router, values={**router.values, "peer_key": "other"}) for router in ROUTERS)
    turns = change_engine(linked, kind=Kind.UPGRADE, is_protected=True).ask(Stage.TURN)
    assert turns["d2"].hold is None
    assert turns["d1"].hands_over


def test_a_joint_change_with_a_change_of_engine_is_an_interruption():
    assert "clients fail while d1 changes its engine" in change_engine(JOINT, is_protected=True).failure
    assert "virtual_router_id changes too" in report.list_warnings(change_engine(JOINT).change)[0]
    assert change_engine(JOINT, is_protected=True, force=True).failure == ""


def test_the_refusal_of_a_change_of_engine_names_what_to_write():
    slower = tuple(replace(router, values={**router.values, "advert_int": "other"}) for router in ROUTERS)
    assert "write `advert_int: 1` beside `vip`" in change_engine(slower, is_protected=True).failure
    assert "help: run lvs.cluster.site with -e director_engine=agent" in change_engine(JOINT, is_protected=True).failure


def roll_back_to(engine, routers, **cluster):
    history = (HISTORY[0], replace(HISTORY[1], engine=engine, routers=routers))
    return Play(replace(NEW, history=history), kind=Kind.ROLLBACK, **cluster)


def test_the_rollback_of_both_is_an_interruption_too():
    assert "virtual_router_id changes too" in report.list_warnings(roll_back_to("keepalived", JOINT).change)[0]
    assert "clients fail while d1 changes its engine" in roll_back_to("keepalived", JOINT, is_protected=True).failure
    assert roll_back_to("keepalived", JOINT, is_protected=True, force=True).failure == ""


@pytest.mark.parametrize(("engine", "routers"), [("agent", JOINT), ("keepalived", ROUTERS)])
def test_the_rollback_of_either_is_none(engine, routers):
    assert report.list_warnings(roll_back_to(engine, routers).change) == []


def test_the_interruption_does_not_hold_up_a_rollback_during_an_outage():
    play = roll_back_to("keepalived", JOINT, is_protected=True)
    play.set("d1", was_failing=True)
    assert play.failure == ""
    assert "clients fail while d1 changes its engine" in report.list_warnings(play.change)[0]


@pytest.mark.parametrize("history", [OLD.history, ()], ids=["later play", "first play on an adopted cluster"])
def test_the_harm_of_an_interrupted_play_is_neither_confirmed_nor_the_baseline(history):
    play = Play(senders=("d1", "d2"))
    play.set("d1", inspected=replace(OLD, pending=True, history=history), was_pending=True, was_failing=True)
    assert play.ask(Stage.END_PENDING)["d1"].wanted == ""
    assert list(play.ask(Stage.RENEW)["d1"].hosts) == ["d1", "d2"]
