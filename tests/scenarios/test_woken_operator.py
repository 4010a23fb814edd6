# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What `lvs-agent status` and the log tell of simulated directors, on either host."""

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.failure_kind import FailureKind

from lvs_agent.checks.outcome import Outcome
from lvs_agent.cli import status_text

from . import linked_site as faults
from . import test_best_host as floating
from .directors import files
from .directors.files import R1, R2, R3
from .directors.servers import RESPONSE_TIME
from .linked_site import BOUND, TRACK, lose, read_instance, start

APP = files.script("app", files.own("yield_on_failure"))


def read_screen(director, **options):
    status = director.request("status", traffic=True)["status"]
    text = status_text.render(status, colour=False, **options)
    assert max(map(len, text.splitlines())) <= status_text.WIDTH
    return text


def read_directors(director):
    """Return this director's line and the other's, without the name that simulated hosts share."""
    section = read_screen(director).partition("Directors\n")[2].partition("\n\n")[0]
    return [" ".join(row.split()[1:]) for row in section.replace("\n    ", " ").splitlines()]


def test_a_healthy_pair_says_who_serves_and_nothing_else():
    with start() as site:
        d1, d2 = site.directors
        assert read_directors(d1) == ["(this host) MASTER", "192.0.2.2 BACKUP can take over"]
        assert read_directors(d2) == ["(this host) BACKUP can take over", "192.0.2.1 MASTER"]
        plain, verbose = read_screen(d1), read_screen(d1, verbose=True)
        assert plain.startswith("No problems")
        assert plain.count("0 connections") == 3
        for internal in ("because", "priority", "vrid", "weight", "TCP_CHECK", "pid", "kernel table"):
            assert (internal in plain, internal in verbose) == (False, True), internal


def fail_application(director):
    director.failing_scripts.add("app")
    return director.failing_scripts.clear


def stand_by(director):
    director.request("standby")
    return lambda: director.request("end")


@pytest.mark.parametrize(
    ("rest", "fault", "line"),
    [
        (APP, fail_application, "BACKUP cannot take over: script app fails (exit status 1)"),
        (files.script("app"), fail_application, "FAULT cannot take over: script app fails (exit status 1)"),
        (files.script("app", "weight -20"), fail_application, "BACKUP can take over, but script app fails (exit"),
        (APP, stand_by, "BACKUP can take over, but an operator asked for a standby"),
        (
            APP + faults.SERVICES,
            lambda d2: lose(d2, R2),
            "BACKUP cannot take over: it cannot serve [192.0.2.80]:tcp:25",
        ),
    ],
    ids=["last resort", "fault", "weight", "standby", "service"],
)
def test_both_hosts_tell_why_the_backup_could_not_take_over(rest, fault, line):
    with start(TRACK, rest=rest) as site:
        d1, d2 = site.directors
        repair = fault(d2)
        site.run(2 * BOUND)
        assert read_directors(d1)[1].startswith(f"192.0.2.2 {line}")
        assert read_directors(d2)[0].startswith(f"(this host) {line}")
        assert ("no-backup" in d1.list_problems()) == ("cannot" in line)
        repair()
        site.run(10 * BOUND)
        assert read_directors(d1)[1] == "192.0.2.2 BACKUP can take over"
        assert d1.list_problems() == []


def test_a_master_of_one_vip_is_reported_if_it_cannot_take_over_another():
    vips = [{"address": f"192.0.2.{last}/24", "track": {"path": "/health", "port": last}} for last in (80, 81)]
    vips[1]["track"]["fail_open"] = True
    with floating.start(vip=vips, track="null") as (site, d1, d2):
        run_check = d1.run_check
        refused = (RESPONSE_TIME, Outcome(False, "refused", kind=FailureKind.REFUSED))
        d1.run_check = lambda check: refused if check.endpoint.port == 81 else run_check(check)
        site.run(2 * BOUND)
        assert "MASTER serves VIP_192.0.2.80; cannot take over" in read_directors(d2)[1]
        assert d2.list_problems() == ["no-backup"]


def test_a_silent_partner_is_not_said_to_be_ready():
    with start() as site:
        d1, d2 = site.directors
        d2.cut_power()
        site.run(2 * BOUND)
        assert read_directors(d1)[1].startswith("192.0.2.2 silent")


@pytest.mark.parametrize(("fault", "reason"), [(fail_application, "script app fails"), (stand_by, "standby")])
def test_only_an_operator_causes_a_standby(fault, reason):
    with start(TRACK, rest=APP) as site:
        d1, _d2 = site.directors
        fault(d1)
        site.run(2 * BOUND)
        assert read_instance(d1)["reason"] == reason
        assert any(line.endswith(f"(V) MASTER -> BACKUP: {reason}") for line in site.log)
        assert ("standby" in read_screen(d1) + "".join(site.log)) == (fault is stand_by)


@pytest.mark.parametrize(
    ("line", "reason"), [("fail_open", "kept because no server passes"), ("floor 2", "kept by the floor of 2")]
)
def test_a_dead_server_that_stays_is_not_called_up(line, reason):
    with start(rest=files.service(80, [R1, R3], files.own(line))) as site:
        site.log.clear()
        for server in (R1, R3):
            site.dead_servers.add(server)
            site.run(BOUND)
        assert [entry for entry in site.log if entry.endswith(" is up")] == []
        assert sum("is down, and kept" in entry or "fails and stays" in entry for entry in site.log) == 4
        screen = read_screen(site.directors[0])
        assert "2 of 2 servers get clients, 2 of them down" in screen
        assert " ".join(screen.split()).count(f"TCP_CHECK Connection refused; {reason}") == 2


def respond_with(director, kind, text, status=0):
    director.run_check = lambda _check: (RESPONSE_TIME, Outcome(False, text, kind=kind, status=status))


def test_the_partner_follows_the_result_of_a_check_that_stays_down():
    with floating.start() as (site, master, backup):
        for text in ("gives 503", "gives 404"):
            respond_with(backup, FailureKind.BAD_RESPONSE, f"/health?token=hunter2: {text}")
            site.run(4 * BOUND)
            assert f"/health: {text}" in read_directors(master)[1]


def test_a_healthy_replica_is_no_problem_but_a_dead_one_is():
    with floating.start(floating.ROLE, application=floating.ERRORS) as (site, primary, replica):
        primary.application = floating.PASSES
        for _round in range(2):
            respond_with(replica, FailureKind.BAD_RESPONSE, "a replica", 503)
            site.run(4 * BOUND)
            assert read_directors(primary)[1] == "192.0.2.2 FAULT (standby) takes over when its database is promoted"
            assert "no-backup" not in primary.list_problems()
            respond_with(replica, FailureKind.REFUSED, "refused")
            site.run(BOUND)
            assert "no-backup" in primary.list_problems()
