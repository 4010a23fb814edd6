# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The sentences that say what a cluster does by itself predict what the real processes do in each fault."""

import re

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils import conf
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.behaviour.screen import describe_cluster

from .cluster.shortcuts import take_shortcuts
from .sites import boundary
from .sites.clients import WEBSOCKET
from .sites.networks import Host
from .sites.runs import WARM_UP, Run
from .sites.schedule import Fault, Schedule
from .sites.sites import BALANCED, FLOATING, SERVERS, Site

STEP = 0.05
PROXY, PROBED, POOL = Site(FLOATING), Site(FLOATING, "probe"), Site(BALANCED)


@pytest.fixture(autouse=True)
def _shortcuts():
    with boundary.replace_host(), take_shortcuts():
        yield


class WatchedRun(Run):
    """Its times count from the beginning of the fault."""

    def __init__(self, site, fault, duration):
        super().__init__(Schedule(1, site, (Fault(1, fault, duration, level=1),)))
        self.began, self.moves, self.taken_out, self._master = WARM_UP + 1, [], None, None
        self.network.clock.call_later(WARM_UP, self._watch)

    def _watch(self):
        master, time = self.network.find_receiver(), self.network.now - self.began
        if master is not None and master.is_running:
            if self._master not in (None, master):
                self.moves.append(time)
            self._master = master
            if self.site.kind == BALANCED and self.taken_out is None:
                server = self.network._list_servers(master)[SERVERS[0]]
                self.taken_out = None if server.weight and not server.upper else time  # a grace time sets a limit
        self.network.clock.call_later(STEP, self._watch)

    def list_broken(self):
        return [each.ended - self.began for each in self.clients.streams if each.failure and each.client == WEBSOCKET]


def read(site, sentence):
    """Return the seconds in place of N in a sentence that the screen must have."""
    documents = {f"d{number}": conf.read(site.write_short_form(number), "file").document for number in (1, 2)}
    text = " ".join(" ".join(describe_cluster(documents, is_short=True)).split())
    match = re.search(re.escape(sentence).replace(r"N\ s", r"([\d.]+) s"), text)
    assert match, text
    return float(match[1]) if match.groups() else None


def about(seconds):
    return pytest.approx(seconds, rel=0.25, abs=0.4)


@pytest.mark.parametrize(
    ("site", "fault", "duration", "sentence"),
    [
        (PROXY, "cut_power", 8, "a backup takes the VIP after about N s"),
        (PROXY, "crash", 3, "An exit of the application counts within N s"),
        (PROXY, "fail_health_page", 6, "Errors count after N s"),
        (PROXY, "hang", 8, "a hang after about N s"),
        (PROBED, "lose_backend", 20, "Errors of GET /api count after N s"),
    ],
)
def test_a_floating_ip_moves_after_the_stated_time_and_stays(site, fault, duration, sentence):
    read(site, "When a failed host recovers, the VIP stays where it is")
    assert WatchedRun(site, fault, duration).record().moves == [about(read(site, sentence))]


@pytest.mark.parametrize(
    ("fault", "duration", "sentence"),
    [
        ("fail_all_pages", 2, "shorter ones change nothing"),
        ("lose_backend", 20, "Errors or slowness of other pages never move the VIP"),
        ("fail_all_health_pages", 10, "If all hosts fail, the VIP stays"),
    ],
)
def test_a_floating_ip_stays(fault, duration, sentence):
    read(PROXY, sentence)
    run = WatchedRun(PROXY, fault, duration).record()
    assert (run.moves, run.list_broken()) == ([], [])


def test_overload_moves_it_once_and_resets_nobody(monkeypatch):
    # A full proxy goes on serving its WebSockets, which the tracker reads from the kernel's sockets.
    monkeypatch.setattr(Host, "responds_to_clients", lambda host: host.application.is_working)
    read(PROXY, "as under overload, the VIP stays there")
    read(PROXY, "Slowness alone resets nobody")
    run = WatchedRun(PROXY, "fill_up", 40).record()
    assert (len(run.moves), run.list_broken()) == (1, [])


def test_clients_leave_a_host_that_gives_errors():
    seconds = read(PROXY, "clients that go on sending are reset after about N s")
    run = WatchedRun(PROXY, "fail_all_pages", 15).record()
    assert seconds - STEP <= min(run.list_broken()) - run.moves[0] <= seconds + 1.5  # each sends once a second


@pytest.mark.parametrize(
    ("fault", "duration", "sentence"),
    [
        ("crash", 3, "a server gets no new clients after about N s"),
        ("fail_health_page", 3, "a server gets no new clients after about N s"),
        ("cut_power", 5, "That takes N s if its host dies"),
        ("hang", 13, "N s if the application hangs"),
    ],
)
def test_a_server_is_taken_out_within_one_interval_before_the_stated_time(fault, duration, sentence):
    seconds = read(POOL, sentence)
    assert seconds - 1.1 <= WatchedRun(POOL, fault, duration).record().taken_out <= seconds + 0.4


def test_a_server_that_gives_errors_keeps_its_connections_for_the_stated_time():
    seconds = read(POOL, "After about N s of errors they are reset")
    assert seconds <= min(WatchedRun(POOL, "fail_health_page", 35).record().list_broken()) <= seconds + 3


def test_a_pool_that_fails_as_a_whole_serves():
    read(POOL, "If all servers fail, those that can be reached go on getting clients")
    assert not any(each.failure for each in WatchedRun(POOL, "fail_all_health_pages", 10).record().clients.requests)


def test_a_load_balancer_moves_and_returns_with_its_connections():
    read(POOL, "When d1 recovers, it takes the VIP back")
    read(POOL, "Open connections to the servers survive a move")
    run = WatchedRun(POOL, "crash_director", 5).record()
    assert (len(run.moves), run.list_broken()) == (2, [])
    assert run.moves[0] == about(read(POOL, "a backup takes the VIP after about N s"))
