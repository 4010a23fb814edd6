# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a play says that clients will notice, what lvs_strict makes of that, and what the summary says of it.

Long because it has a row for each kind of change.
"""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils import conf
from ansible_collections.lvs.cluster.plugins.module_utils.change.adverts import list_routers
from ansible_collections.lvs.cluster.plugins.module_utils.change.standing import DirectorStanding, Entry
from ansible_collections.lvs.cluster.plugins.module_utils.health import expectations
from ansible_collections.lvs.cluster.plugins.plugin_utils.change import forecast, report, stages, summary
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.records import (
    Change,
    Cluster,
    Director,
    Kind,
    ManagedServer,
    Outcome,
    Stage,
)
from health import clusters
from health.clusters import VIP, WEB, router, service

LINK = "global_defs {\npeer 192.0.2.9\npeer_key file:/etc/keepalived/peer.key\n}\n"
SYNC = "global_defs {\nlvs_sync_daemon eth0 V\n}\n"
ROUTER = LINK.replace("}", "conntrack_sync\n}")
R1, R2 = "192.0.2.11:80", "192.0.2.12:80"
FINISH, RESET = "finish_timeout 300", "reset_connections"


def pair(extra="", rest="", *, head=LINK, priorities=(150, 100)):
    """The files of d1, d2 and so on."""
    return {f"d{n}": head + router(f"priority {one}\n{extra}") + rest for n, one in enumerate(priorities, 1)}


def swapped(extra="", rest="", **options):
    return pair(extra, rest, priorities=(150, 200), **options)


def edited(files, old, new):
    return {host: text.replace(old, new) for host, text in files.items()}


def read(text):
    reading = conf.read(text, "keepalived.conf")
    assert {error.code for error in reading.errors} <= {"agent-word"}  # only keepalived needs the prefix
    return reading.document


def make_director(old, new, *, is_master):
    """The master has 7 connections to r1 and 5 to r2, or 3 of its own. new None: it is uninstalled."""
    file, wanted = old and expectations.derive(read(old)), expectations.derive(read(new or old))
    names = [one["name"] for one in file["services"]] if old else []
    holds = (VIP,) if is_master else ()
    instances = {
        one["name"]: {"state": "MASTER" if is_master else "BACKUP", "priority": one["priority"]}
        for one in (file["routers"] if old else ())
    }
    return Director(
        inspected=DirectorStanding("old", "agent" if old else "", holds, list_routers(read(old)) if old else ()),
        needs_change=old != new,
        revision="new",
        target=list_routers(read(new or old)),
        leaves=new is None,
        old_file=file,
        new_file=wanted,
        report={
            "holds": list(holds),
            "instances": instances,
            "table": {name: {R1: 1, R2: 1} for name in names},
            "connections": dict.fromkeys(names, 12),
            "server_connections": {name: {R1: 7, R2: 5} for name in names},
            "sockets": {VIP: 3} if is_master and not names else {},
            "findings": [],
        },
    )


def make_cluster(old, new, **fields):
    hosts = {**old, **new}
    return Cluster({h: make_director(old.get(h), new.get(h), is_master=h == "d1") for h in hosts}, **fields)


def alter(cluster, *hosts, **fields):
    changed = {host: replace(cluster.directors[host], **fields) for host in hosts}
    return replace(cluster, directors={**cluster.directors, **changed})


def tell(cluster):
    """The sentences, with `!` before those that break connections."""
    return ["!" * notice.breaks + notice.text for notice in forecast.predict_change(cluster).notices]


BALANCER = pair(rest=service())
DRAINING = pair(rest=service(extra="drain_timeout 30"))
HASHED = pair(rest=service(extra="lvs_sched sh"))
MOVE = f"VIP {VIP} will move from d1 to d2"
FORWARDED = f"{MOVE}; through the director, its 12 open connections"
WITHOUT_R1 = ("real_server 192.0.2.11 80 {\nTCP_CHECK {\n}\n}\n", "")
HARMLESS = {
    "a weight": (BALANCER, edited(BALANCER, "11 80 {", "11 80 {\nweight 5")),
    "a scheduler": (BALANCER, pair(rest=service(extra="lvs_sched rr"))),
    "a new service": (BALANCER, pair(rest=service() + service(head=f"{VIP} 443"))),
    "a new VIP": (BALANCER, edited(BALANCER, f"{VIP}/24", f"{VIP}/24\n192.0.2.81/24")),
    "a new VRID": (pair(FINISH), edited(pair(FINISH), "id 51", "id 52")),
    "a new backup": (BALANCER, pair(rest=service(), priorities=(150, 100, 50))),
    "a backup that leaves": (pair(priorities=(150, 100, 50)), pair()),
    "a priority with nopreempt": (pair("nopreempt"), swapped("nopreempt")),
    "a first play": ({}, BALANCER),
}
CHANGES = {
    "a priority": (BALANCER, swapped(rest=service()), [f"{FORWARDED} will go on"]),
    "without a link": (pair(rest=service(), head=""), swapped(rest=service(), head=""), [f"!{FORWARDED} will break"]),
    "with a sync daemon": (
        pair(rest=service(), head=SYNC),
        swapped(rest=service(), head=SYNC),
        [f"!{FORWARDED} will go on, but for those that the sync daemon has not copied yet"],
    ),
    "with snat": (pair(rest=service("NAT", extra="snat")), swapped(rest=service("NAT", extra="snat")), [f"!{FORWARDED} will break"]),
    "a router": (
        pair(head=ROUTER),
        swapped(head=ROUTER),
        [f"!{MOVE}; its 3 open connections will break; the forwarded connections will go on"],
    ),
    "a router that loses conntrack_sync in this play": (
        pair(head=ROUTER),
        swapped(),
        [f"!{MOVE}; its 3 open connections will break; the forwarded connections will break"],
    ),
    "a floating IP": (
        pair(FINISH),
        swapped(FINISH),
        [f"{MOVE}; its 3 open connections may finish on d1, which resets the rest after 300 s"],
    ),
    "the old file decides": (pair(), swapped(FINISH), [f"!{MOVE}; its 3 open connections will break"]),
    "a database": (pair(RESET), swapped(RESET), [f"!{MOVE}; its 3 open connections will be reset"]),
    "its end": (pair(RESET), {}, [f"!VIP {VIP} will go; its 3 open connections will break"]),
    "its VRID": (
        pair(RESET),
        edited(pair(RESET), "id 51", "id 52"),
        [f"!VIP {VIP} will pause while d1 starts the virtual router anew; its 3 open connections will be reset"],
    ),
    "both priorities rise": (
        BALANCER,
        pair(rest=service(), priorities=(220, 200)),
        [f"{MOVE}, then back to d1; through the director, its 12 open connections will go on"],
    ),
    "the master leaves": (BALANCER, {"d2": BALANCER["d2"]}, [f"{FORWARDED} will go on"]),
    "a server": (
        DRAINING,
        edited(DRAINING, *WITHOUT_R1),
        [f"{R1} will leave {WEB}; its 7 open connections may finish, and the rest is cut after 30 s"],
    ),
    "a server without drain_timeout": (
        BALANCER,
        edited(BALANCER, *WITHOUT_R1),
        [f"!{R1} will leave {WEB}; its 7 open connections will be cut"],
    ),
    "a service": (BALANCER, pair(), [f"!{WEB} will go; its 12 open connections will be cut"]),
    "an uninstall": (BALANCER, {}, [f"VIP {VIP} will go", f"!{WEB} will go; its 12 open connections will be cut"]),
    "a weight in a hash": (
        HASHED,
        edited(HASHED, "11 80 {", "11 80 {\nweight 5"),
        [f"sticky clients of {WEB} may get another server with their next connection"],
    ),
    "a method": (
        BALANCER,
        edited(BALANCER, "11 80 {", "11 80 {\nlvs_method TUN"),
        [f"!{R1} will change from DR to TUN in {WEB}; its 7 open connections may break"],
    ),
}  # fmt: skip


@pytest.mark.parametrize("name", HARMLESS)
def test_a_harmless_change_gets_one_line(name):
    assert forecast.predict_change(make_cluster(*HARMLESS[name])).format() == ["Forecast: clients will notice nothing."]


@pytest.mark.parametrize("name", CHANGES)
def test_the_forecast_of(name):
    old, new, sentences = CHANGES[name]
    assert tell(make_cluster(old, new)) == sentences


def test_a_service_pauses_if_all_its_servers_are_new_and_checked_first():
    old = pair(rest=service(extra="alpha\ndrain_timeout 30"))
    assert tell(make_cluster(old, edited(old, "192.0.2.1", "192.0.2.2")))[-1].startswith(f"{WEB} will pause until")


def test_a_change_of_engine_breaks_the_connections_of_a_floating_ip():
    cluster = alter(make_cluster(pair(FINISH), pair(FINISH)), "d1", "d2", needs_change=True, new_engine="keepalived")
    assert tell(cluster) == [f"!{MOVE}, then back to d1; its 3 open connections will break"]


def test_only_keepalived_pauses_when_a_sync_group_grows():
    second = router(address="192.0.2.81/24").replace("V {", "W {").replace("id 51", "id 52")
    cluster = make_cluster(pair(), pair(rest=second + "vrrp_sync_group G {\ngroup {\nV\nW\n}\n}\n"))
    assert tell(cluster) == []
    for host, director in cluster.directors.items():
        cluster = alter(
            cluster, host, inspected=replace(director.inspected, engine="keepalived"), new_engine="keepalived"
        )
    assert tell(cluster) == [
        f"VIP {VIP} will pause while d1 starts the virtual router anew; its 3 open connections will go on"
    ]


def test_a_new_agent_is_noticed_only_with_active_active():
    for extra, count in (("", 0), ("active_active", 1)):
        files = pair(extra, service())
        assert len(tell(alter(make_cluster(files, files), "d2", needs_change=True, lacks_version=True))) == count


def test_a_joint_change_takes_the_vip_of_a_second_master_and_resets_its_connections():
    second = router(f"{FINISH}\nnopreempt", "192.0.2.81/24").replace("V {", "W {").replace("id 51", "id 52")
    cluster = make_cluster(pair(rest=second), edited(pair(rest=second), "id 5", "id 6"))
    cluster = alter(cluster, "d2", inspected=replace(cluster.directors["d2"].inspected, holds=("192.0.2.81",)))
    assert tell(cluster) == [
        "!VIP 192.0.2.81 will move from d2 to d1; its connections (none is open now) will be reset"
    ]


@pytest.mark.parametrize("instance", [{"state": "FAULT", "priority": 100}, {"state": "BACKUP", "priority": 1}])
def test_a_backup_in_fault_or_standby_takes_nothing(instance):
    cluster = make_cluster(BALANCER, swapped(rest=service()))
    cluster.directors["d2"].report["instances"]["V"] = instance
    assert tell(cluster) == []


def test_a_director_outside_the_limit_is_a_successor_and_a_dead_one_is_not():
    cluster = alter(make_cluster(BALANCER, {"d2": BALANCER["d2"]}), "d2", inspected=None, report=None)
    assert tell(cluster)[0] == f"VIP {VIP} will go"
    assert tell(alter(cluster, "d2", is_selected=False)) == [f"{FORWARDED} will go on"]


def test_a_rollback_is_forecast_from_the_stored_files():
    cluster = make_cluster(BALANCER, BALANCER, is_rollback=True)
    for host, text in pair().items():
        standing = cluster.directors[host].inspected
        history = (Entry("old", 2.0, routers=standing.routers), Entry("first", 1.0, routers=standing.routers))
        stored = {"first": expectations.derive(read(text))}
        cluster = alter(cluster, host, inspected=replace(standing, history=history), stored_files=stored)
    assert tell(cluster) == [f"!{WEB} will go; its 12 open connections will be cut"]
    strict = replace(cluster, is_strict=True)
    assert "connections break" in report.format_failure(Change(Kind.ROLLBACK, {"default": strict}))
    ends_outage = alter(strict, "d1", was_failing=True)
    assert not report.format_failure(Change(Kind.ROLLBACK, {"default": ends_outage}))


@pytest.mark.parametrize(
    ("written", "is_named"),
    [({}, True), ({VIP: ["nopreempt"]}, False), ({"192.0.2.81": ["nopreempt"]}, True), (None, False)],
)
def test_a_default_that_changes_is_named(written, is_named):
    lines = forecast.predict_change(make_cluster(pair("nopreempt"), pair(), written=written)).format()
    assert lines[1:] == [f"  the default of nopreempt will change from true to false for {VIP}"] * is_named


def test_maintenance_moves_a_vip_away_and_back():
    hosts = clusters.Cluster(LINK + router() + service())
    survey = hosts.survey()
    survey.expected = {host: clusters.expect(text) for host, text in BALANCER.items()}
    survey.directors["d1"].update(connections={WEB: 1}, instances={"V": {"state": "MASTER", "priority": 150}})
    assert forecast.predict_maintenance(survey, ["d2", "d1"]).format()[1:] == [
        f"  {MOVE}, then back to d1; through the director, its 1 open connection will go on"
    ]


def plan(cluster, **fields):
    return Change(Kind.SITE, {"default": cluster}, **fields)


def test_the_forecast_comes_before_the_first_change():
    change = plan(make_cluster(BALANCER, pair()), servers={"r1": ManagedServer()})
    first = stages.plan_next(change, stages.Play.PREPARE)
    assert first.row.stage is Stage.FORECAST
    assert stages.list_hosts(change, stages.Play.ADD) == ["r1"]
    assert not stages.list_hosts(plan(make_cluster(BALANCER, BALANCER)), stages.Play.PREPARE)


def test_strict_stops_a_play_that_breaks_connections_until_that_is_accepted():
    cluster = make_cluster(pair(RESET), swapped(RESET), is_strict=True)
    change = plan(cluster, servers={"r1": ManagedServer()})
    assert report.format_failure(change).splitlines() == [
        "Nothing was changed: the forecast says that connections break:",
        f"  {MOVE}; its 3 open connections will be reset",
        "  help: lvs_strict is set. If this is intended, run the play again with -e lvs_accept_forecast=true",
    ]
    assert not stages.list_hosts(change, stages.Play.TURNS)
    assert stages.list_hosts(plan(replace(cluster, accepts_forecast=True)), stages.Play.TURNS) == ["d2"]
    assert stages.list_hosts(plan(make_cluster(pair(FINISH), swapped(FINISH), is_strict=True)), stages.Play.TURNS)
    assert "lvs_strict will stop the play" in report.list_review(plan(cluster, is_check_mode=True))[-1]


@pytest.mark.parametrize(("is_strict", "is_check_mode", "fails"), [(True, True, 1), (False, True, 0), (True, False, 0)])
def test_strict_check_mode_fails_on_drift(is_strict, is_check_mode, fails):
    cluster = make_cluster(BALANCER, BALANCER, is_strict=is_strict, settings={"r1": [{}], "r2": [{}]})
    servers = {"r1": ManagedServer(outcomes={Stage.PREPARE: Outcome()})}
    assert not summary.describe_drift(plan(cluster, servers=servers, is_check_mode=is_check_mode))
    servers["r2"] = ManagedServer(outcomes={Stage.PREPARE: Outcome(is_changed=True)})
    change = plan(alter(cluster, "d2", outcomes={Stage.TURN: Outcome()}), servers=servers, is_check_mode=is_check_mode)
    assert summary.describe_drift(change) == "lvs_strict: these hosts differ from the configuration: d2, r2" * fails


HOLDS, IDLE = {"holds": [VIP]}, {"holds": []}
MOVED = f"VIP {VIP} has moved from d1 to d2"
SILENCE = {"resets": {VIP: {"connections": 3, "reason": "their packets do not arrive here"}}}


@pytest.mark.parametrize(
    ("moves", "d1", "d2", "line"),
    [
        (False, HOLDS, IDLE, "As forecast, no VIP has moved."),
        (True, IDLE, HOLDS, f"{MOVED}, as forecast"),
        (False, IDLE, HOLDS, f"NOT AS FORECAST: {MOVED}; the forecast had d1"),
        (True, HOLDS, IDLE, f"NOT AS FORECAST: VIP {VIP} is on d1; the forecast had d1, then d2"),
        (False, HOLDS, {**IDLE, "takeovers": {VIP: 1}}, f"NOT AS FORECAST: {MOVED}, then to d1; the forecast had d1"),
        (
            True,
            {**IDLE, **SILENCE},
            HOLDS,
            f"NOT AS FORECAST: d1 has reset 3 connections of VIP {VIP}, because their packets do not arrive here",
        ),
    ],
)
def test_the_summary_marks_a_difference(moves, d1, d2, line):
    cluster = make_cluster(pair(FINISH), swapped(FINISH) if moves else pair(f"{FINISH}\ngarp_master_delay 1"))
    cluster = alter(alter(cluster, "d1", last_report=d1), "d2", last_report=d2)
    assert forecast.review_change(cluster)[-1].strip() == line


@pytest.mark.parametrize(("new", "mark"), [(pair(RESET), "NOT AS FORECAST: "), (swapped(RESET), "")])
def test_a_reset_is_foreseen_only_by_the_forecast_for_its_own_vip(new, mark):
    cluster = make_cluster(pair(RESET, service(head="192.0.2.81 80")), new)
    assert forecast.predict_change(cluster).breaks
    cluster = alter(alter(cluster, "d1", last_report={**IDLE, **SILENCE}), "d2", last_report=HOLDS)
    assert forecast.review_change(cluster)[-2].startswith(f"  {mark}d1 has reset 3 connections")


def test_vips_that_have_moved_together_share_a_sentence():
    vips = [VIP, "192.0.2.81"]
    predicted = forecast.Forecast((), dict.fromkeys(vips, ("d1", "d2")))
    lines = forecast.review(predicted, None, {"d1": IDLE, "d2": {"holds": vips}})
    assert lines[1:] == [f"  each of the VIPs {VIP}, 192.0.2.81 has moved from d1 to d2, as forecast"]


def test_a_drain_counts_the_connections_of_the_master():
    results = [{"active": 7}, {"active": 6}, {"real_servers": []}]
    lines = forecast.predict_drain("r1", "drained", results).format()
    assert lines[1:] == ["  r1 will get no new clients; its 7 open connections will go on"]
    assert forecast.predict_drain("r1", "serving", results).format() == [forecast.NOTHING]


AGENT = {"active": 7, "is_backup": False, "is_sticky": True}


@pytest.mark.parametrize(
    ("state", "result", "options", "line"),
    [
        ("drained", AGENT, {}, "the sticky clients of r1 may lose their sessions after 60 s"),
        ("maintenance", AGENT, {}, "the sticky clients of r1 may lose their sessions at once"),
        ("drained", {"is_sticky": True}, {}, "the sticky clients of r1 may lose their sessions at once"),
        ("drained", {}, {"successors": ["r2"]}, "r2 will get new clients"),
        (
            "drained",
            {"active": 7},
            {"reloaded": ["r1"]},
            "r1 will get no new clients; its 7 open connections will go on until the reload on r1 makes the clients connect again",
        ),
    ],
)
def test_the_forecast_of_a_drain(state, result, options, line):
    assert f"  {line}" in forecast.predict_drain("r1", state, [result], 60, **options).format()


def test_the_forecast_of_a_weight_has_the_schedulers_notes_or_nothing():
    changing = {"diff": {"before": "", "after": "r1 weight 5"}, "notes": ["sh moves clients"]}
    assert forecast.predict_weight("r1", 5, [changing, changing, {"real_servers": []}]).format()[1:] == [
        "  r1 will get new clients by the weight 5; its open connections will go on",
        "  sh moves clients",
    ]
    assert forecast.predict_weight("r1", 0, [{"diff": {"before": "", "after": ""}}]).format() == [forecast.NOTHING]


@pytest.mark.parametrize(("before", "after", "is_retaken"), [(1, 2, True), (1, 1, False), (3, 1, False), (0, 1, False)])
def test_the_summary_sees_a_master_that_takes_its_vip_again(before, after, is_retaken):
    """A new agent counts anew, and keepalived not at all."""
    reports = [{"d1": {**HOLDS, "takeovers": {VIP: count}}} for count in (before, after)]
    line = f"  NOT AS FORECAST: d1 has given up VIP {VIP} and taken it again; the forecast had d1"
    assert (line in forecast.review(forecast.Forecast((), {VIP: ["d1"]}), *reports)) is is_retaken


@pytest.mark.parametrize(
    ("old", "new", "table", "event", "count"),
    [
        (BALANCER, pair(), {}, f"{WEB} has gone", 12),
        (BALANCER, edited(BALANCER, *WITHOUT_R1), {WEB: {R2: 1}}, f"{R1} has left {WEB}", 7),
        (BALANCER, edited(BALANCER, *WITHOUT_R1), {WEB: {R1: 1, R2: 1}}, "", 0),
        (DRAINING, edited(DRAINING, *WITHOUT_R1), {WEB: {R2: 1}}, "", 0),
    ],
)
def test_the_summary_names_what_a_removal_has_cut(old, new, table, event, count):
    lines = forecast.review_change(alter(make_cluster(old, new), "d1", last_report={**HOLDS, "table": table}))
    line = f"  {event}, which has cut its connections ({count} at the start of the play), as forecast"
    assert lines[1:] == [line] * bool(event)
