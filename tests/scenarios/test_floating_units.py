# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""`run`: units that only the host with the VIP runs. The mastership simulator combines their faults with all others."""

import contextlib
import signal

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.failure_kind import FailureKind

from lvs_agent.vrrp_process.floating_units import CHECK_GRACE, PROBATION

from .directors import files
from .directors.files import VIP, block, own
from .mastership.runs import HostCluster
from .mastership.sites import HEALTH_PORT, VIP_B
from .mastership.units import SLOW_STOP_TIME

RUN = own("run data.mount mail")
UNITS = ("data.mount", "mail.service")
CHECK = own(block("vrrp_track_check port", block("TCP_CHECK", f"connect_port {HEALTH_PORT}"), "interval 0.2", "fall 2"))
TRACK = own(block("track_check", "port"))
both_ways = pytest.mark.parametrize("linked", [False, True], ids=["plain", "linked"])


def write(number, *lines, linked=False, before=""):
    head = files.global_defs([3 - number] if linked else (), syncs=False)
    return head + before + files.instance(240 - 40 * number, *lines)


@contextlib.contextmanager
def start_pair(*lines, **options):
    """d1 serves. Whatever the test does, the units never run twice, nor without the VIP."""
    with HostCluster(*(write(number, *lines, **options) for number in (1, 2))) as cluster:
        cluster.run(12)
        assert cluster.list_holders() == cluster.directors[:1]
        yield cluster, *cluster.directors
        assert [text for host in cluster.directors for text in host.unit_violations] == []


def read_state(host):
    return host.read_status()["vrrp"]["units"]["V"]["state"]


@both_ways
def test_only_the_master_runs_them_and_neither_host_has_a_problem(linked):
    with start_pair(RUN, TRACK, linked=linked, before=CHECK) as (_cluster, d1, d2):
        assert (d1.units, read_state(d1), d1.list_problems()) == (UNITS, "running", [])
        assert (d2.units, read_state(d2), d2.list_problems()) == ((), "stopped", [])
        backup = d2.read_status()["vrrp"]
        assert (backup["instances"]["V"]["effective_priority"], backup["tracking"]) == (160, {})


@both_ways
@pytest.mark.parametrize("move", ["standby", "takeover", "stop"])
def test_the_new_master_waits_for_a_slow_stop_and_no_longer(linked, move):
    with start_pair(RUN, "nopreempt", linked=linked) as (cluster, d1, d2):
        d1.unit_faults.add("slow")
        if move == "stop":
            d1.stop()
        else:
            (d1 if move == "standby" else d2).send_request(move, seconds=600)
        cluster.run(SLOW_STOP_TIME - 1)
        assert (cluster.list_holders(), read_state(d2), d2.list_problems()[0]) == ([d1], "waiting", "unit-pending")
        assert "two-masters" not in d2.list_problems()
        cluster.run_until(lambda: not d1.units)
        assert cluster.run_until(lambda: d2.units) < 0.1
        assert cluster.list_holders() == [d2]


@both_ways
def test_a_preemption_waits_too(linked):
    with start_pair(RUN, linked=linked) as (cluster, d1, d2):
        d1.cut_power()
        assert cluster.run_until(lambda: d2.units) < 3.6
        d2.unit_faults.add("slow")
        d1.start()
        cluster.run_until(lambda: d1.has_started)


@both_ways
@pytest.mark.parametrize("end", ["it stops", "takeover", "restart", "stop"])
def test_no_host_starts_a_unit_that_cannot_be_stopped_until_an_operator_decides(monkeypatch, linked, end):
    with HostCluster(*(write(number, RUN, "nopreempt", linked=linked) for number in (1, 2))) as cluster:
        cluster.run(12)
        d1, d2 = cluster.directors
        monkeypatch.setattr(d1, "_stop", lambda: (0.1, 1, "data.mount did not stop: Job failed"))
        assert "did not stop" in d1.request("standby", seconds=600)["error"]
        cluster.run(20)
        assert (cluster.list_holders(), d2.units, read_state(d1)) == ([], (), "stuck")
        assert ("unit-failed" in d1.list_problems(), "unit-pending" in d2.list_problems()) == (True, True)
        if end == "it stops":
            monkeypatch.undo()
        elif end == "takeover":
            d1.send_request("takeover", seconds=600)
        else:
            getattr(d1, end)()
        cluster.run(12)
        holder = d1 if end == "takeover" else d2
        assert (cluster.list_holders(), holder.units) == ([holder], UNITS)


def test_an_offer_that_nobody_takes_stops_nothing():
    with start_pair(RUN) as (cluster, d1, d2):
        d2.cut_power()
        assert not d1.request("standby", seconds=600)["ok"]
        cluster.run(30)
        assert (d1.starts, d1.has_started) == (1, True)


@both_ways
@pytest.mark.parametrize("age", [0, PROBATION])
def test_a_death_moves_the_vip(linked, age):
    with start_pair(RUN, "nopreempt", linked=linked) as (cluster, d1, d2):
        cluster.run(age)
        d1.kill_units()
        assert cluster.run_until(lambda: d2.has_started) < 2
        cluster.run(2)
        assert (d1.list_problems(), d2.list_problems()) == (["unit-yielded"], ["no-backup"] * linked)
        cluster.run(400)
        assert (d1.list_problems(), d2.starts) == ([], 1)


@pytest.mark.parametrize("fault", ["broken", "crashing"])
def test_a_fault_of_all_hosts_moves_it_ever_more_rarely(fault):
    with start_pair(RUN) as (cluster, d1, d2):
        for host in (d1, d2):
            host.unit_faults.add(fault)
        d1.kill_units()
        cluster.run(600)
        assert 2 <= len(cluster.list_arrivals(since=12)) <= 9
        (holder,) = cluster.list_holders()
        cluster.run_until(lambda: "unit-failed" in holder.list_problems(), step=0.5)
        holder.unit_faults.clear()
        cluster.run(40 + PROBATION)
        assert (holder.has_started, holder.list_problems()) == (True, [])


def test_a_port_that_never_opens_moves_it_after_its_time():
    with start_pair(RUN, TRACK, "nopreempt", before=CHECK) as (cluster, d1, d2):
        d2.health_faults.add(FailureKind.REFUSED)
        d1.request("standby", seconds=10)
        assert CHECK_GRACE - 1 < cluster.run_until(lambda: d1.starts == 2) < CHECK_GRACE + 4


def test_a_takeover_ends_when_the_units_fail_again():
    with start_pair(RUN, "nopreempt") as (cluster, d1, d2):
        d1.unit_faults.add("broken")
        d1.kill_units()
        cluster.run(10)
        d1.request("takeover", seconds=3600)
        assert cluster.run_until(lambda: d2.starts == 2) < 3


def test_a_script_of_health_runs_only_on_the_holder():
    script = files.script("app", own("yield_on_failure"))
    with start_pair(RUN, block("track_script", "app"), before=script) as (cluster, d1, d2):
        assert [time for time, _argv in d2.scripts_run if time > 2] == []
        d1.failing_scripts.add("app")
        assert cluster.run_until(lambda: read_state(d2) == "running") < 6


def test_any_other_script_says_which_host_may_run_them():
    with start_pair(RUN, block("track_script", "role"), before=files.script("role")) as (cluster, d1, d2):
        d2.failing_scripts.add("role")
        cluster.run(3)
        d1.cut_power()
        cluster.run(20)
        assert d2.starts == 0


@both_ways
@pytest.mark.parametrize("event", ["reload", "rename", "restart", "vrrp", "tracker"])
def test_the_agent_changes_without_a_restart_of_the_units(linked, event):
    with start_pair(RUN, TRACK, linked=linked, before=CHECK) as (cluster, d1, _d2):
        if event in ("vrrp", "tracker"):
            d1.kill(event, signal.SIGKILL)
        elif event == "restart":
            d1.restart()
        else:
            d1.reload(d1.text.replace(*(("instance V", "instance W") if event == "rename" else ("200", "210"))))
        cluster.run(10)
        assert (d1.starts, d1.has_started, set(d1.list_problems()) - {"process-died"}) == (1, True, set())
        d1.kill_units()
        cluster.run_until(lambda: not d1.holds(VIP), timeout=3)


def test_a_demotion_outlasts_a_restart():
    with start_pair(RUN) as (cluster, d1, d2):
        d1.kill_units()
        cluster.run(5)
        d1.restart()
        cluster.run(30)
        assert (cluster.list_holders(), d1.list_problems()) == ([d2], ["unit-yielded"])


def test_a_reload_takes_over_units_that_run_and_gives_them_back():
    with start_pair() as (cluster, d1, d2):
        for host in (d1, d2):
            host.units, host.has_started = UNITS, True
        for number, host in ((2, d2), (1, d1)):
            host.reload(write(number, RUN))
            cluster.run(5)
        d2.unit_violations.clear()  # they ran on both hosts before
        assert (d1.starts, d1.units, d2.units, d1.list_problems()) == (0, UNITS, (), [])
        d1.reload(write(1))
        cluster.run(5)
        assert (d1.confined, d1.units, cluster.list_holders()) == (set(), UNITS, [d1])


def test_a_removed_instance_stops_them_before_its_address_goes():
    other = files.instance(100, name="B", address=VIP_B)
    with start_pair(RUN, before=other) as (cluster, d1, d2):
        d1.reload(files.global_defs((), syncs=False) + other)
        cluster.run(10)
        assert (d1.confined, cluster.list_holders(), d2.has_started) == (set(), [d2], True)


def test_all_addresses_of_a_sync_group_wait_and_a_removed_one_goes():
    group = files.sync_group("G", ("V", "B")) + files.instance(100, name="B", address=VIP_B)
    with start_pair(RUN) as (cluster, d1, d2):
        for number, host in ((2, d2), (1, d1)):
            host.reload(write(number, RUN, before=group.replace("priority 100", f"priority {240 - 40 * number}")))
        cluster.run(10)
        d1.unit_faults.add("slow")
        d1.send_request("standby", seconds=600)
        cluster.run(SLOW_STOP_TIME - 1)
        assert cluster.list_holders(VIP_B) == [d1]
        cluster.run(4)
        assert cluster.list_holders(VIP_B) == [d2]
        d2.reload(write(2, RUN))
        cluster.run(1)
        assert (d2.holds(VIP_B), d2.starts, d2.has_started) == (False, 1, True)


def test_notify_master_runs_when_the_address_is_there():
    with start_pair(RUN, 'notify_master "/bin/true master"') as (cluster, d1, d2):
        d1.unit_faults.add("slow")
        d1.send_request("standby", seconds=600)
        cluster.run(SLOW_STOP_TIME + 8)
        assert [time for time, _argv in d2.scripts_run] == [cluster.list_arrivals()[-1].time]


def test_scripts_are_told_fault_after_the_failed_units_have_stopped():
    script = files.script("app", own("yield_on_failure"))
    with start_pair(RUN, block("track_script", "app"), 'notify "/bin/true"', before=script) as (cluster, d1, _d2):
        d1.unit_faults.add("slow")
        d1.scripts_run.clear()
        d1.failing_scripts.add("app")
        cluster.run(SLOW_STOP_TIME + 10)
        assert [argv[3] for _time, argv in d1.scripts_run if "INSTANCE" in argv] == ["BACKUP", "FAULT"]
        d1.failing_scripts.clear()
        cluster.run_until(lambda: "unit-failed" not in d1.peek("vrrp")["instances"]["V"]["priority_reasons"], 600)
        cluster.run(1)
        assert [argv[3] for _time, argv in d1.scripts_run if "INSTANCE" in argv][2:3] == ["BACKUP"]


@both_ways
@pytest.mark.parametrize("lines", [(), ("nopreempt",)], ids=["preempt", "nopreempt"])
def test_after_a_partition_the_loser_gives_up_the_vip_before_its_units_have_stopped(linked, lines):
    with HostCluster(*(write(number, RUN, *lines, linked=linked) for number in (1, 2))) as cluster:
        cluster.run(12)
        d1, d2 = cluster.directors
        d2.unit_faults.add("slow")
        d1.isolated.add("eth0")
        cluster.run_until(lambda: d2.has_started)
        d1.isolated.clear()
        cluster.run(1.2)
        assert (cluster.list_holders(), read_state(d2), d1.starts) == ([d1], "stopping", 1)
        cluster.neighbours[VIP] = d2.macs["eth0"]  # a client has asked just before
        cluster.run(1.6)
        assert cluster.neighbours[VIP] == d1.macs["eth0"]
        cluster.run(SLOW_STOP_TIME)
        assert (cluster.list_holders(), d2.units, d2.list_problems()) == ([d1], (), [])
        cluster.run_until(lambda: not d1.list_problems(), timeout=30, step=1)
