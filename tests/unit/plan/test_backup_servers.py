# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Backup servers from the file to the table, the status, the guard of a change and the verdict."""

from __future__ import annotations

import itertools
from types import SimpleNamespace

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils import conf
from ansible_collections.lvs.cluster.plugins.module_utils.change import judge, views
from ansible_collections.lvs.cluster.plugins.module_utils.health import engine_state
from ansible_collections.lvs.cluster.plugins.module_utils.health.records import ERROR, Finding
from ansible_collections.lvs.cluster.plugins.plugin_utils.change import guard
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import check, director_needs, real_server_plan
from ansible_collections.lvs.cluster.plugins.plugin_utils.health.verdict import judge_cluster
from health.clusters import WEB, Cluster, router
from plugin_utils.inventories import CLUSTER, SERVICE, inventory

from lvs_agent.checker_process import status
from lvs_agent.cli import status_text
from lvs_agent.ipvs.diff import diff, with_hash_weights
from lvs_agent.ipvs.table import F_SCHED1
from lvs_agent.monitoring import problems
from lvs_agent.plan import announced, segment, simulated, table_diff
from lvs_agent.plan import checks as plan_checks
from lvs_agent.plan.requested import with_weights
from lvs_agent.pool import state
from lvs_agent.pool.decision import decide

R1, R2, R3 = "192.0.2.11", "192.0.2.12", "192.0.2.13"


def write(*lines, primaries=(R1, R3), backups=(R2,), head="192.0.2.80 80"):
    body = ["protocol TCP", "lvs_sched wrr", "lvs_method DR", *lines]
    for address in (*primaries, *backups):
        block = [f"real_server {address} 80 {{", "TCP_CHECK {", "}", "}"]
        is_backup = len(body) - 3 - len(lines) >= 4 * len(primaries)
        body += [f"@lvs_agent {line}" for line in (f"backup_{block[0]}", *block[1:])] if is_backup else block
    return "\n".join([f"virtual_server {head} {{", *body, "}\n"])


def fail(text, *down, weights=None):
    """The service of a file, and its state after these servers have failed."""
    planned = with_weights(plan_checks.plan(conf.read(text, "x").document), weights or {})
    ((name, service),) = planned.services.items()
    verdicts = [state.Verdict(key.server, key, up=False) for key in planned.checks if key.server[1:11] in down]
    return service, state.step(service.pool, plan_checks.starting_states(planned)[name], verdicts)[0]


def table_of(service, now):
    return {entry.service.key: entry for entry in plan_checks.entries_of(service, now)}


def report(service, now):
    services = status.list_services(
        [(service, now)], (), SimpleNamespace(), now=0.0, decide=lambda _service: decide(service.pool, now)
    )
    config = {"file": "x", "sha256": "", "last_refusal": []}
    return {
        "version": "1",
        "pid": 1,
        "config": config,
        "processes": {},
        "checker": {"kernel": "ok", "services": services},
    }


@pytest.mark.parametrize(
    ("text", "findings"),
    [
        (write("@lvs_agent failover_threshold 50"), []),
        (write("@lvs_agent failover_threshold 50", backups=()), ["warning useless-option"]),
        (write("@lvs_agent failover_threshold 0"), ["error out-of-range"]),
        (write("failover_threshold 50"), ["error agent-word"]),
        (write(backups=(R1,)), ["error duplicate-server"]),
        (write(backups=(R2, R2)), ["error duplicate-server"]),
        (write(backups=("2001:db8::1",)), ["warning family-mismatch"]),
    ],
)
def test_findings(text, findings):
    assert [f"{one.level} {one.code}" for one in conf.read(text, "x").findings] == findings


def test_a_description_gives_backup_servers_the_check_and_prepares_them():
    service = {**SERVICE, "real_servers": ["r1"], "backup_real_servers": "r2", "failover_threshold": 50}
    outcome = check.check_all(inventory({**CLUSTER, "virtual_servers": [service]}))
    (backup,) = outcome.documents["d1"].virtual_servers[0].backup_real_servers
    assert (backup.address, backup.port, len(backup.checks)) == (R2, 80, 1)
    assert real_server_plan.services(outcome.documents["d1"], [R2])[0]["virtual_ipaddress"] == ["192.0.2.80"]
    (error,) = director_needs.check(outcome.texts["d1"], "x", "d1", "keepalived").errors
    assert "error[agent-only]: keepalived does not know backup_real_server" in error


def test_mistakes_of_a_description_are_reported_once_and_in_their_place():
    url = {"path": "/", "header": ["A: b", "Host: c", "D: e"]}
    service = {**SERVICE, "backup_real_servers": ["r1"], "HTTP_GET": {"urls": [url]}}
    errors = check.check_all(inventory({**CLUSTER, "virtual_servers": [service]})).errors
    places = [error.split(": ")[1] for error in errors if error.startswith("d1")]
    expected = ["HTTP_GET.urls[0].header[1]", "backup_real_servers[0]"]
    assert places == [f"lvs_cluster.virtual_servers[0].{place}" for place in expected]


@pytest.mark.parametrize("line", ["", "inhibit_on_failure", "quorum 2", "sorry_server 192.0.2.99 80"])
@pytest.mark.parametrize("threshold", [50, 100])
def test_a_restart_and_diff_leave_the_table_as_it_is(line, threshold):
    text = write(line, f"@lvs_agent failover_threshold {threshold}")
    document = conf.read(text, "x").document
    running = table_diff.Running.of(table_diff.places(document))
    for down in itertools.product((R1, ""), (R2, ""), (R3, "")):
        assert table_diff.changes(document, table_of(*fail(text, *down)), running) == [], down


@pytest.mark.parametrize(("line", "up"), [("", True), ("alpha", False)])
def test_an_idle_backup_server_begins_as_at_a_first_start(line, up):
    service, now = fail(write())
    known = plan_checks.known_up(fail(write(line))[0], table_of(service, now))
    assert list(known.values()) == [True, True, up]


@pytest.mark.parametrize(
    ("down", "expected", "metric"),
    [
        ((), [], announced.PREFERRED),
        ((R2,), ["warning backup-pool-down", "warning server-down"], announced.PREFERRED),
        ((R1, R3), ["warning backup-pool-serves"], announced.LAST_RESORT),
        ((R1, R2, R3), ["critical all-servers-down"], 0),
    ],
)
def test_problems_and_announcements(down, expected, metric):
    assert [f"{one.severity} {one.code}" for one in problems.collect(report(*fail(write(), *down)))] == expected
    assert announced.metrics([fail(write(), *down)]) == {"192.0.2.80": metric}


def test_the_segment_knows_them_as_real_servers():
    assert segment.list_server_addresses(conf.read(write(), "x").document) == {R1, R2, R3}


def test_the_screen_marks_backup_servers_and_their_weights():
    screen = status_text.render(report(*fail(write(), R1, R3, weights={(R2, None): 7})), colour=False)
    assert "the backup servers serve" in screen
    assert "backup server; weight 7 (set at run time; the file has 1)" in screen


def test_the_screen_has_the_run_time_weight_of_an_idle_server():
    screen = status_text.render(report(*fail(write(), weights={(R2, None): 7})), colour=False)
    assert "not in the table (7 set at run time; the file has 1)" in screen


def test_the_verdict_learns_why_each_server_gets_no_clients():
    now = report(*fail(write()))
    failed, drained, _idle = now["checker"]["services"][0]["servers"]
    failed["checks"] = [{"check": "HTTP_GET", "up": False, "text": "/: HTTP status code 500"}]
    drained["name"] = failed["name"].replace(":80", ":81")
    now["checker"]["drains"] = [{"server": f"{R1}:81"}]
    reasons = {f"{R1}:80": "HTTP_GET: /: HTTP status code 500", f"{R1}:81": "drained"}
    assert engine_state.explain_servers(now) == reasons


def test_the_problem_names_the_ports_and_the_sorry_server():
    ports = ("@lvs_agent ports 21 100-200", "@lvs_agent ports_address 192.0.2.80", "@lvs_agent ports_protocol TCP")
    text = write(*ports, "ip_family inet", "sorry_server 192.0.2.99 80", head="fwmark 5", backups=())
    (row,) = problems.list_rows(report(*fail(text, R1, R3)))
    assert row["text"] == "FWM 5 (TCP 192.0.2.80 ports 21,100-200): every server is down; the sorry server serves"


@pytest.mark.parametrize("scheduler", ["sh", "mh"])
def test_hashed_clients_are_not_refused_by_the_idle_pool(scheduler):
    text = write("inhibit_on_failure").replace("wrr", scheduler)
    assert conf.read(text, "x").findings == ()
    (entry,) = table_of(*fail(text)).values()
    assert 0 in [server.weight for server in entry.destinations]
    assert entry.service.flags & F_SCHED1


@pytest.mark.parametrize("kind", ["fail", "drain"])
def test_simulate_knows_them(kind):
    changed = simulated.change(fail(write())[0], [simulated.Event("fail", R1), simulated.Event(kind, R3)])
    assert [server.name for server in changed.after.servers if server.weight] == [f"{R2}:80"]
    assert changed.notes == ("the backup servers take over: all clients go to them",)


@pytest.mark.parametrize("head", ["192.0.2.80 80", "fwmark 5", "group web"])
@pytest.mark.parametrize(
    ("before", "after", "lost"),
    [
        (({},), ({},), ""),
        (({}, R1, R3), ({},), ""),
        (({},), ({"primaries": (R1,), "backups": (R2, R3)},), ""),
        (({},), ({}, R2), ""),
        (({},), ({}, R1, R3), R1),
        (({}, R1, R3), ({}, R1, R2, R3), R2),
    ],
)
def test_the_guard_complains_of_failed_servers_only(head, before, after, lost):
    def observe(pools, *down):
        text = "virtual_server_group web {\n192.0.2.80 80\n}\n" + write(head=head, **pools)
        service, now = fail(text, *down)
        up = {
            key: frozenset(f"{one.address}:{one.port}" for one in entry.destinations)
            for key, entry in table_of(service, now).items()
        }
        waiting = views.list_waiting(report(service, now)["checker"]["services"])
        return views.View("agent", up=up, waiting=waiting), guard.build_expected_state(
            conf.read(text, "x").document, "agent"
        )

    (old, _expected), (new, expected) = observe(*before), observe(*after)
    assert [lost in one.text for one in judge.complaints(old, new, new, expected)] == [True] * bool(lost)


@pytest.mark.parametrize(
    ("serving", "line"),
    [
        (R1, "1 of 1 servers up; 1 of 1 backup servers ready; data path OK on r1"),
        (R2, "1 of 1 BACKUP servers up; 1 of 1 primary servers ready; data path OK on r2"),
    ],
)
def test_the_verdict_counts_the_pools_apart(serving, line):
    cluster = Cluster(router() + write(primaries=(R1,)))
    cluster.director("d1")["table"][WEB] = {f"{serving}:80": 1}
    assert judge_cluster(cluster.survey()).lines[2] == f"{WEB} (DR): {line}"
    cluster.path("r2")["findings"] = [Finding(ERROR, "address-missing", "no address", "run site")]
    verdict = judge_cluster(cluster.survey())
    assert (verdict.serves, [one.code for one in verdict.problems]) == (serving == R1, ["address-missing"])
    cluster.path("r2")["findings"], cluster.director("d1")["table"][WEB] = [], {}
    assert not judge_cluster(cluster.survey()).serves


@pytest.mark.parametrize(("flag", "hashed"), [("", {R1}), ("mh-fallback", {R1, R2, R3}), ("flag-1", {R1, R2, R3})])
def test_mh_hashes_clients_to_an_idle_server_only_with_fallback(flag, hashed):
    text = write(flag, "inhibit_on_failure", f"sorry_server {R2} 80", "sorry_server_inhibit", backups=())
    changes = with_hash_weights(diff({}, table_of(*fail(text.replace("wrr", "mh"), R3))))
    servers = [change.destination for change in changes if change.destination]
    assert {server.address for server in servers if server.weight} == hashed
