# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A floating IP of the short form is on the best host, and moves only to a better one."""

import contextlib
import random

import pytest
import yaml
from ansible_collections.lvs.cluster.plugins.module_utils.conf import mapping
from ansible_collections.lvs.cluster.plugins.module_utils.failure_kind import FailureKind
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.expansion import expand

from lvs_agent.checks.outcome import Outcome
from lvs_agent.link.listeners_io import Listener
from lvs_agent.tracker_process import child as tracker

from .directors import files
from .directors.director import Director
from .directors.files import VIP
from .directors.processes import running
from .directors.servers import RESPONSE_TIME
from .linked_site import Site

PASSES, ERRORS, HANGS, DEAD = "passes", "gives 503", "hangs", "is dead"
RANKS = {PASSES: 0, ERRORS: 1, HANGS: 1, DEAD: 2}
HEALTH, ROLE = "{path: /health}", "{port: 8008, path: /primary}"
FAILS_CLOSED = "{path: /health, fail_open: false}"
"""A role without an election, which would refuse a host that has passed beside the primary."""
SCRIPT = "{script: /bin/true app, fail_open: true}"
WHOLE_OFFER = 16
"""Seconds in which a failing master makes an offer, pauses, and makes the next one."""


class Host(Director):
    application, is_bound_to_localhost, is_bound_to_vip = PASSES, False, False

    def listens(self):
        return self.application != DEAD and not self.is_bound_to_localhost

    def run_check(self, check):
        if self.is_bound_to_vip and check.endpoint.address != VIP:
            return RESPONSE_TIME, Outcome(False, "refused", kind=FailureKind.REFUSED)
        if self.application == HANGS:
            return check.endpoint.timeout, Outcome(False, "timeout", kind=FailureKind.SILENT)
        kind = FailureKind.REFUSED if self.application == DEAD else FailureKind.BAD_RESPONSE
        return RESPONSE_TIME, Outcome(self.application == PASSES, self.application, kind=kind)

    def run_script(self, _job):
        return RESPONSE_TIME, int(self.application != PASSES), ""


class FloatingSite(Site):
    director_type = Host

    def change(self, application, *hosts, lag=0.0):
        """Change the application of these hosts, each `lag` seconds after the one before it."""
        for number, host in enumerate(hosts):
            self.run(lag if number else 0.0)
            host.application = application

    def await_holder(self, host):
        return self.run_until(lambda: self.list_holders() == [host], timeout=30)


def bind_to_vip(monkeypatch):
    monkeypatch.setattr(tracker, "list_listeners", lambda _port, **_options: [Listener(VIP)])
    monkeypatch.setattr(
        tracker, "list_addresses", lambda: {VIP: {"eth0"}} if running.process.director.holds(VIP) else {}
    )
    monkeypatch.setattr(Host, "is_bound_to_vip", True)


def write_file(number, count, track, beside, *, link):
    short = {"vip": f"{VIP}/24", "interface": "eth0", "priority": 210 - 10 * number, "track": yaml.safe_load(track)}
    config = expand({**short, **beside}, "lvs_cluster", has_keepalived=False).config
    del config["peer_link"]
    peers = [other for other in range(1, count + 1) if link and other != number]
    return files.global_defs(peers, syncs=False) + mapping.described(config, "lvs_cluster").text


@contextlib.contextmanager
def start(track=HEALTH, *, count=2, link=True, first=0, application=PASSES, seed=1, **beside):
    """The host with the index `first` starts first, and so is master."""
    texts = [write_file(number, count, track, beside, link=link) for number in range(1, count + 1)]
    with FloatingSite(*texts, seed=seed, started=False) as site:
        hosts = [site.directors[first], *(host for host in site.directors if host is not site.directors[first])]
        site.change(application, *hosts)
        for host in hosts:
            host.start()
            site.run(6)
        site.began_at = site.now
        yield site, *hosts


@pytest.mark.parametrize(("fault", "lag"), [(ERRORS, 0.2), (ERRORS, 2.5), (HANGS, 1.5), (DEAD, 0.1)])
@pytest.mark.parametrize(("seconds", "beside"), [(2.8, {}), (5.5, {}), (9, {"preempt": True})], ids=["2.8", "5.5", "9"])
def test_a_fault_of_all_hosts_moves_nothing(fault, lag, seconds, beside):
    """The master has the fault first and longest, so the backup looks better at both ends."""
    with start(**beside) as (site, master, backup):
        site.change(fault, master, backup, lag=lag)
        site.run(seconds)
        assert site.list_holders() == [master]
        site.change(PASSES, backup, master, lag=lag)
        site.run(WHOLE_OFFER)
        assert site.list_masters() == []
        assert master.list_problems() == backup.list_problems() == []


def test_a_script_that_fails_open_on_all_hosts_moves_nothing():
    with start(SCRIPT) as (site, master, backup):
        site.change(ERRORS, master, backup, lag=1.5)
        site.run(8)
        site.change(PASSES, backup, master, lag=1.5)
        site.run(WHOLE_OFFER)
        assert site.list_holders() == [master]
        assert site.list_masters() == []


def test_a_fault_of_all_hosts_is_critical():
    with start() as (site, master, backup):
        site.change(ERRORS, master, backup)
        site.run(4)
        (row,) = [row for row in master.read_status()["problems"] if row["code"] != "no-backup"]
        assert (row["code"], row["severity"]) == ("last-resort", "critical")
        assert "503" in row["cause"]
        assert row["remedy"].startswith("repair what the check has seen")


def test_an_application_that_passes_its_check_but_refuses_clients_is_reported():
    with start() as (site, master, backup):
        site.run(35)  # a port that has been served is no guess, whatever else is open
        master.is_bound_to_localhost, master.listeners = True, [("0.0.0.0", 8443)]
        site.run_until(lambda: master.list_problems() == backup.list_problems() == ["not-served"], step=1)


@pytest.mark.parametrize(
    ("track", "other_port", "codes"),
    [
        (HEALTH, 8443, ["client-port-unknown"]),
        ("{port: 5000, fail_open: true}", 22, ["not-served"]),
        (HEALTH, 22, ["not-served"]),  # nothing could serve a client
        ("{path: /health, client_port: 80}", 8443, ["not-served"]),
    ],
)
def test_a_health_page_on_localhost_is_no_outage_if_clients_can_use_another_port(monkeypatch, track, other_port, codes):
    monkeypatch.setattr(Host, "is_bound_to_localhost", True)
    with start(track) as (site, master, backup):
        master.listeners = [("127.0.0.1", 80), ("0.0.0.0", other_port)]
        site.run(70)
        assert master.list_problems() == codes
        assert backup.list_problems() == [code for code in codes if code == "not-served"]


@pytest.mark.parametrize(("fault", "seconds"), [(ERRORS, 0.7), (ERRORS, 2.5), (HANGS, 1.9), (DEAD, 0.15)])
def test_a_blip_moves_nothing(fault, seconds):
    with start() as (site, master, _backup):
        site.change(fault, master)
        site.run(seconds)
        site.change(PASSES, master)
        site.run(6)
        assert site.list_masters() == []


@pytest.mark.parametrize("link", [True, False])
@pytest.mark.parametrize(("fault", "limit"), [(DEAD, 0.8), (ERRORS, 3.6), (HANGS, 4.75)])
def test_a_lasting_fault_of_the_master_moves_the_vip(link, fault, limit):
    """The limits are two refusals, yield_after, and two timeouts, each with an interval and the backup's skew time."""
    with start(link=link) as (site, master, backup):
        site.change(fault, master)
        assert site.await_holder(backup) < limit


@pytest.mark.parametrize("seed", range(3))
def test_a_dead_application_refuses_clients_hardly_longer_than_its_check_needs(seed):
    """Two refusals take up to 0.4 s. Until the backup has the VIP, each new client is refused."""
    with start(seed=seed) as (site, master, backup):
        site.change(DEAD, master)
        site.run_until(lambda: site.adverts[-1].priority == 0, step=0.002)
        assert site.run_until(lambda: backup.holds(VIP), step=0.002) < 0.05


@pytest.mark.parametrize("beside", [{}, {"preempt": True}], ids=["nopreempt", "preempt"])
def test_a_crash_loop_moves_the_vip_once(beside):
    """Each outage is one interval long, so that no two attempts in a row are refused."""
    with start(**beside) as (site, master, backup):
        for _crash in range(8):
            site.change(DEAD, master)
            site.run(0.2)
            site.change(PASSES, master)
            site.run(1.5)
        assert site.list_masters() == [backup.name]


@pytest.mark.parametrize("dead", [1, 2])
def test_of_two_failing_backups_the_one_that_runs_replaces_a_silent_master(dead):
    with start(count=3) as (site, *hosts):
        failing = hosts[3 - dead]
        site.change(DEAD, hosts[dead])
        site.change(ERRORS, failing)
        site.run(5)
        hosts[0].cut_power()
        site.run(WHOLE_OFFER)
        assert site.list_masters() == [failing.name]


@pytest.mark.parametrize(("track", "child"), [(HEALTH, "tracker"), (SCRIPT, "vrrp")])
def test_a_new_process_goes_on_waiting_for_a_recovery_to_last(track, child):
    """A shared fault ends on the backup first, whose process is then replaced."""
    with start(track) as (site, master, backup):
        site.change(ERRORS, master, backup)
        site.run(8)
        site.run_until(lambda: site.adverts[-1].priority == 0)
        site.change(PASSES, backup)
        site.run(2.2 if track == SCRIPT else 1.2)
        backup.kill(child)
        site.run(1.0)
        site.change(PASSES, master)
        site.run(WHOLE_OFFER)
        assert site.list_masters() == []


def test_a_new_tracker_remembers_a_failure_at_the_vip(monkeypatch):
    """The application is bound to the VIP, so a host looks healthy as soon as it has given the VIP away."""
    bind_to_vip(monkeypatch)
    with start() as (site, master, backup):
        site.change(ERRORS, master)
        site.await_holder(backup)
        site.run(1)
        master.kill("tracker")
        site.run(4)
        assert "last-resort" in master.list_problems()


def test_a_backup_with_an_occasional_error_replaces_a_master_that_hangs():
    with start() as (site, master, backup):
        site.change(HANGS, master)
        for _round in range(3):
            site.change(ERRORS, backup)
            site.run(0.4)
            site.change(PASSES, backup)
            site.run(1.6)
        assert site.list_holders() == [backup]


@pytest.mark.parametrize("fault", [DEAD, HANGS])
def test_a_takeover_is_refused_on_a_failing_host_unless_the_master_fails_too(fault):
    with start() as (site, master, backup):
        site.change(fault, backup)
        site.run(5)
        assert "its check service fails" in backup.request("takeover")["error"]
        site.change(fault, master)
        site.run(6)
        assert backup.request("takeover")["ok"]


@pytest.mark.parametrize("seconds", [1, 6])
def test_a_failing_host_replaces_a_dead_one_and_keeps_the_vip(seconds):
    with start() as (site, master, backup):
        site.change(ERRORS, master, backup)
        site.run(seconds)
        site.change(DEAD, master)
        assert site.await_holder(backup) < 1.6  # two refusals, and the skew time of priority 1
        site.run(WHOLE_OFFER)
        assert site.list_masters() == [backup.name]


@pytest.mark.parametrize("seconds", [0.5, 3, 8])
def test_the_first_application_that_returns_gets_the_vip(seconds):
    with start() as (site, master, backup):
        site.change(DEAD, master, backup)
        site.run(seconds)
        site.change(PASSES, backup)
        assert site.await_holder(backup) < 1.5  # five successes


def test_one_host_has_the_vip_before_any_application_runs():
    with start("6443", count=3, application=DEAD) as (site, first, _second, third):
        site.run(WHOLE_OFFER)
        assert site.list_holders() == [first]
        site.change(PASSES, third)
        site.await_holder(third)
        assert site.list_masters() == [third.name]


@pytest.mark.parametrize("link", [True, False])
def test_a_standby_does_not_give_the_vip_to_a_dead_application(link):
    with start(link=link) as (site, master, backup):
        site.change(DEAD, backup)
        site.run(1)
        assert not master.request("standby")["ok"]
        assert site.list_masters() == []


@pytest.mark.parametrize("link", [True, False])
def test_a_failing_host_replaces_one_that_stops(link):
    with start(link=link) as (site, master, backup):
        site.change(ERRORS, master, backup)
        site.run(9)
        master.stop()
        assert site.await_holder(backup) < 1.5


@pytest.mark.parametrize(("child", "index"), [("tracker", 0), ("tracker", 1), ("vrrp", 1)])
def test_a_new_process_moves_nothing_during_a_fault_of_all_hosts(child, index):
    with start() as (site, master, backup):
        site.change(ERRORS, master, backup)
        site.run(5)
        site.directors[index].kill(child)
        site.run(WHOLE_OFFER)
        assert site.list_holders() == [master]
        assert site.list_masters() == []


@pytest.mark.parametrize("seconds", [0.3, 1.0, 1.7])
def test_a_link_flap_moves_nothing(seconds):
    with start() as (site, master, _backup):
        site.run(site.adverts[-1].time + 0.99 - site.now)  # the next advert is lost too
        master.unplug()
        site.run(seconds)
        master.plug()
        site.run(6)
        assert site.list_holders() == [master]
        assert site.list_masters() == []


def pause(site, host, seconds):
    host.set_paused(True)
    site.run(seconds)
    host.set_paused(False)


@pytest.mark.parametrize("seconds", [2.3, 3.0, 6.5])
def test_a_backup_that_wakes_from_a_pause_listens_first(seconds):
    with start(first=1) as (site, _master, backup):
        site.run(site.adverts[-1].time + 0.9 - site.now)
        pause(site, backup, seconds)
        site.run(6)
        assert site.list_masters() == []


def test_a_backup_that_pauses_again_and_again_replaces_a_dead_master():
    with start() as (site, master, backup):
        master.cut_power()
        for _round in range(3):
            pause(site, backup, 2.5)
            site.run(0.5)
        assert backup.holds(VIP)


@pytest.mark.parametrize("track", [HEALTH, FAILS_CLOSED])
@pytest.mark.parametrize("seed", range(40))
def test_after_random_faults_the_best_host_has_the_vip(seed, track):
    draw = random.Random(seed)
    beside = {"preempt": True} if draw.random() < 0.3 else {}
    if draw.random() < 0.3:
        beside["vip"] = [f"{VIP}/24", "192.0.2.81/24"]
    with start(track, count=draw.choice([2, 3]), link=draw.random() < 0.7, seed=seed, **beside) as (site, *hosts):
        for _round in range(4):
            for _change in range(draw.randint(1, 4)):
                site.change(draw.choice(list(RANKS)), *draw.sample(hosts, draw.randint(1, len(hosts))), lag=0.1)
                for _sample in range(draw.choice([1, 4, 15, 45])):
                    site.run(0.1)
                    assert site.list_holders() or track == FAILS_CLOSED
            site.run(WHOLE_OFFER + 6)
            settled_at = site.now
            site.run(WHOLE_OFFER)
            best = min(RANKS[host.application] for host in hosts)
            expected = [] if track == FAILS_CLOSED and best != RANKS[PASSES] else [best]
            assert [RANKS[host.application] for host in site.list_holders()] == expected
            assert site.list_arrivals(since=settled_at) == []
