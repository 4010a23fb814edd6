# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A failover from a master that goes on afterwards costs no connection."""

import contextlib
import signal

import pytest

from lvs_agent.peers import partition_filter, takeover

from . import linked_site
from .directors import files
from .directors.clients import Clients
from .directors.cluster import SYNC_DELAY
from .directors.files import VIP


@contextlib.contextmanager
def start(interval, *lines, **options):
    with linked_site.start("version 3", f"advert_int {interval}", *lines, **options) as site:
        site.run(5)
        clients = Clients(site)
        site.run(1.5)
        yield site, clients


def pause(master):
    master.set_paused(True)
    return lambda: master.set_paused(False)


def stall(master):
    for process in master.processes.values():
        process.send_signal(signal.SIGSTOP)
    return lambda: master.set_paused(False)


def stall_vrrp(master):
    master.kill("vrrp", signal.SIGSTOP)
    return lambda: master.kill("vrrp", signal.SIGCONT)


def kill_vrrp(master):
    starts = master.blocked_starts["vrrp"] = []
    master.kill("vrrp")
    return lambda: [go_on() for go_on in starts]


def isolate(master):
    master.isolated.update(("eth0", "eth1"))
    return master.isolated.clear


def lose_adverts(master):
    directors = master.cluster.directors
    for director in directors:
        director.dropped.add("adverts")
    return lambda: [director.dropped.clear() for director in directors]


FAULTS = (pause, stall, stall_vrrp, kill_vrrp, isolate, lose_adverts)


def choose_link(fault):
    """A link on the VIP's network would carry the lost adverts, and so prevent the failover."""
    return "eth1" if fault is lose_adverts else "eth0"


def interrupt(site, fault, seconds):
    """End the fault so many seconds after the failover that it causes."""
    repair = fault(site.directors[0])
    site.run_until(site.list_masters, timeout=5, step=0.005)
    site.run(seconds)
    repair()
    site.run(8)


def assert_nothing_lost(site, clients):
    assert clients.resets == []
    assert clients.list_stalled() == []
    assert len(site.list_holders()) == 1


@pytest.mark.parametrize("seconds", [0.03, 0.3, 1.2, 3])
@pytest.mark.parametrize(
    ("interval", "fault"), [*((0.2, each) for each in FAULTS), *((1, each) for each in FAULTS if each != stall_vrrp)]
)
def test_no_connection_is_lost(interval, fault, seconds):
    with start(interval, seed=seconds, link=choose_link(fault)) as (site, clients):
        interrupt(site, fault, seconds)
        assert_nothing_lost(site, clients)


@pytest.mark.parametrize("fault", FAULTS)
def test_none_is_lost_with_three_directors_nopreempt_and_a_slow_nft(fault):
    with start(0.2, "nopreempt", priorities=linked_site.THREE, link=choose_link(fault)) as (site, clients):
        for director in site.directors:
            director.nft_seconds = 0.3
        interrupt(site, fault, 0.2)
        assert_nothing_lost(site, clients)


@pytest.mark.parametrize("fault", [stall, lose_adverts])
def test_none_is_lost_by_a_long_fault_that_spares_the_kernel(fault):
    with start(0.2, link=choose_link(fault)) as (site, clients):
        interrupt(site, fault, 20)
        assert_nothing_lost(site, clients)


def test_after_a_crash_only_the_youngest_are_reset_and_in_time():
    with start(0.2) as (site, clients):
        crashed_at = site.now
        site.directors[0].cut_power()
        site.run(partition_filter.DELAY + 1)
        assert clients.list_stalled() == []
        assert min(opened_at for opened_at, _reset_at in clients.resets) >= crashed_at - SYNC_DELAY


@pytest.mark.parametrize(("interval", "delay"), [(1, 0), (0.2, partition_filter.BRIEF_DELAY)])
def test_an_undisputed_master_soon_resets_what_it_does_not_know(interval, delay):
    with start(interval) as (site, _clients):
        kernel = site.directors[0].kernel
        assert site.run_until(lambda: kernel.resets("expired", VIP)) == pytest.approx(delay, abs=0.05)


@pytest.mark.parametrize("stopped", [0, 1])
def test_nothing_is_delayed_while_the_other_director_is_stopped(stopped):
    with start(0.2) as (site, clients):
        site.directors[stopped].stop()
        site.run(8)
        assert not site.directors[1 - stopped].kernel.filters
        site.directors[stopped].start()
        site.run(10)
        site.began_at = site.now
        interrupt(site, isolate, 0.1)
        assert_nothing_lost(site, clients)


@pytest.mark.parametrize(("backup_only", "is_guarded"), [("0", False), ("1", True)])
def test_a_kernel_that_forwards_unknown_connections_needs_no_guard(backup_only, is_guarded):
    with linked_site.start(rest=files.service(80, [files.R1])) as site:
        backup = site.directors[1]
        backup.host_files["/proc/sys/net/ipv4/vs/sloppy_tcp"] = "1"
        backup.host_files["/proc/sys/net/ipv4/vs/backup_only"] = backup_only
        site.run(7)
        assert bool(backup.kernel.filters) is is_guarded


def test_rules_that_a_reload_of_the_firewall_removed_come_back():
    with start(0.2) as (site, clients):
        for director in site.directors:
            director.kernel.filters.clear()
        site.run(6)
        interrupt(site, isolate, 0.1)
        assert_nothing_lost(site, clients)


def test_short_timers_without_a_packet_filter_are_a_problem():
    with start(0.2) as (site, _clients):
        backup = site.directors[1]
        backup.nft_error = "nft: not found"
        backup.kill("peers")
        site.run_until(lambda: "connections-unprotected" in backup.list_problems(), timeout=5, step=0.5)
        backup.nft_error = ""
        site.run_until(lambda: "connections-unprotected" not in backup.list_problems(), timeout=10, step=0.5)


def test_a_floating_address_beside_the_services_waits_only_for_the_switch_after_a_crash():
    floating = "192.0.2.99"
    with start(0.2, "virtual_ipaddress_excluded {", floating, "}") as (site, _clients):
        site.directors[0].cut_power()
        site.run(1)
        kernel = site.directors[1].kernel
        assert kernel.has_takeover_filter(floating)
        site.run(takeover.SWITCH_DURATION)
        assert kernel.resets("database", floating)
