# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""One host of a floating IP, in virtual time: which resets it withholds, and when it takes its application for hung."""

from __future__ import annotations

from ipaddress import ip_address
from types import SimpleNamespace

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils import conf
from scenarios.directors.processes import LoneLoop

from lvs_agent.finishing.departure import HUNG_TIMEOUT, Reset
from lvs_agent.finishing.messages import Claims
from lvs_agent.ipc.messages import Standing, Standings
from lvs_agent.link.connections import Activity, Connection
from lvs_agent.memory import Memory
from lvs_agent.peers.ability import MAX_FAILING, Ability
from lvs_agent.peers_process import moves
from lvs_agent.peers_process.moves_io import Survey
from lvs_agent.plan.units import identify_tracked

VIP = ip_address("192.0.2.80")
FILE = f"vrrp_instance V {{;interface eth0;virtual_router_id 1;finish_timeout 600;virtual_ipaddress {{;{VIP};}};}};"
WAITING = Activity(is_open=True, silence=0.0, idleness=60.0)
"""An idle WebSocket, or a request in a proxy's queue."""


class Host:
    """It is also its own kernel and worker. ports: those of the clients that have a connection."""

    def __init__(self, monkeypatch):
        monkeypatch.setattr(moves, "MovesKernel", lambda: self)
        monkeypatch.setattr(moves, "Worker", lambda _loop: self)
        monkeypatch.setattr(moves.lingering_io, "open_memories", lambda _path: (Memory(), Memory()))
        self.loop, self.ports, self.withholds_resets = LoneLoop(), [], False
        self.reports, self.activity = {}, WAITING
        self._streams = SimpleNamespace(on_message=None)
        self.moves = moves.Moves(self.loop, SimpleNamespace(peers={}), self._streams, "", lambda: self.reports)
        self.moves.configure(conf.read(FILE.replace(";", "\n"), "k.conf").document)

    def hear_claims(self, seconds):
        for _second in range(int(seconds)):
            self._streams.on_message("d2", None, Claims(frozenset([VIP.packed])))
            self.loop.advance(1)

    def list_reasons(self):
        return [row["reason"] for row in self.moves.report()["reset"].values()]

    def run(self, work, done):
        self.loop.wake(object(), self.loop.now(), lambda _now: done(work()))

    def survey(self, vips, _networks):
        client, own = ip_address("198.51.100.1").packed, ip_address("192.0.2.1").packed
        rows = [(Connection(VIP.packed, 80, client, port), self.activity) for port in self.ports]
        return Survey({own: {"eth0"}}, dict.fromkeys(vips, rows))

    def run_nft(self, commands):
        self.withholds_resets = "== rst drop" in commands
        return ""

    def retain(self, _vips):
        return {}

    def _succeed(self, *_arguments):
        return ""

    find_obstacle = has_lost_table = release = destroy = tickle = _succeed


@pytest.fixture
def host(monkeypatch):
    return Host(monkeypatch)


def test_a_second_master_that_lasts_keeps_no_client_from_its_reset(host):
    host.hear_claims(30)
    host.moves.on_states({"V": "MASTER"})
    host.hear_claims(moves.HOST_TIMEOUT - 1)
    assert host.withholds_resets
    host.hear_claims(3)
    assert not host.withholds_resets


def test_resets_are_withheld_again_for_the_next_move(host):
    host.moves.on_states({"V": "MASTER"})
    host.hear_claims(30)
    host.moves.on_states({"V": "BACKUP"})
    host.hear_claims(30)
    host.moves.on_states({"V": "MASTER"})
    host.hear_claims(1)
    assert host.withholds_resets


def leave_with_failing_check(host, own=frozenset(), of_other_vips=frozenset()):
    host.ports = list(range(1000, 1030))
    host.moves.on_states({"V": "MASTER"})
    standing = Standing(frozenset(), 200, penalty=100, failing=own)
    host.moves.on_standings(Standings({"V": standing}, own | of_other_vips))
    host.moves.on_states({"V": "BACKUP"})


def test_an_application_that_serves_nobody_loses_its_connections(host):
    leave_with_failing_check(host)
    host.hear_claims(HUNG_TIMEOUT)
    assert host.list_reasons() == [Reset.HUNG.value]


def test_an_application_that_works_through_its_queue_keeps_its_connections(host):
    leave_with_failing_check(host)
    for _request in range(12):
        host.hear_claims(1)
        host.ports.pop()
    assert host.list_reasons() == []
    host.hear_claims(HUNG_TIMEOUT + 2)
    assert host.list_reasons() == [Reset.HUNG.value]


def test_clients_that_give_up_do_not_hide_an_application_that_reads_nothing(host):
    host.activity = WAITING._replace(is_unread=True)
    leave_with_failing_check(host)
    host.loop.advance(0.1)
    for _second in range(int(HUNG_TIMEOUT)):
        host.ports.pop()
        host.loop.advance(1)
    host.hear_claims(1)
    assert host.list_reasons() == [Reset.HUNG.value]


WEB, MAIL = frozenset([("check", "web")]), frozenset([("check", "mail")])
MANY = frozenset(("check", str(number)) for number in range(MAX_FAILING))


@pytest.mark.parametrize(
    ("of_other_vips", "on_successor", "reasons"),
    [(MAIL, WEB, []), (MAIL, MAIL, [Reset.HUNG.value]), (MANY, WEB | MANY, []), (MANY, MANY, [Reset.HUNG.value])],
)
def test_only_the_vips_own_checks_say_whether_the_successor_fails_too(host, of_other_vips, on_successor, reasons):
    host.reports = {"d2": SimpleNamespace(ability=Ability(failing=identify_tracked(on_successor)))}
    leave_with_failing_check(host, WEB, of_other_vips)
    host.hear_claims(HUNG_TIMEOUT)
    assert host.list_reasons() == reasons
