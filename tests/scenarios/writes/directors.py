# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Two ways to run the directors of a history. Director N is on the same side of a partition as database N.

`Agents` are the whole simulated agents. `Service` and `FloatingIp` run only the code of the elections, under a model of
VRRP and of the peer link, and are twenty times as fast.
"""

import contextlib
import math

from lvs_agent import primary_conflicts, succession
from lvs_agent.pool import primary
from lvs_agent.primary_evidence import Role, TrackedRole, classify_failure
from lvs_agent.vrrp import primary_host
from lvs_agent.vrrp.reasons import RULES

from ..directors.files import R1, R2
from ..test_one_primary import TIMEOUT, start

STEP = 0.5
"""Seconds between two checks, two reports, and two rows of the client."""
REPORT_LIFETIME, POSITION_INTERVAL = 3.0, 10.0


class Agents(contextlib.ExitStack):
    def __init__(self, world, *, is_floating):
        super().__init__()
        self.world = world
        self.databases = self.enter_context(start(is_floating=is_floating, is_started=False, count=world.history.count))
        self.site = self.databases.site
        for own, director in enumerate(self.site.directors):
            director.run_check = lambda check, own=own: (0.01, self._ask(own, check))

    def _ask(self, own, check):
        return self.world.ask(own, own if self.databases.is_floating else (R1, R2).index(check.endpoint.address))

    def start(self, index):
        self.site.directors[index].start()

    def cut_power(self, index):
        self.site.directors[index].cut_power()

    def step(self):
        """Return the databases that get a row, in order. The client also sees a move that is soon taken back."""
        for index, director in enumerate(self.site.directors):
            director.is_cut_off = index == self.world.isolated
        receivers = []
        for _part in range(5):
            self.site.run(STEP / 5)
            receivers.append(self.databases.find_receiver())
        return [number - 1 for number in dict.fromkeys(receivers) if number]

    def overrule(self, index):
        if self.databases.is_floating:
            return self.site.directors[index].request("takeover")["ok"]
        return self.site.find_receiver().request("elect", server=(R1, R2)[index])["ok"]


class Node:
    """state: an Election or a Host; None without power. heard: (message, time) by director."""

    def __init__(self):
        self.state, self.disk, self.stored_at, self.heard, self.is_master = None, None, 0.0, {}, False
        self.started_at = self.advert_at = -math.inf
        self.masters, self.alone_since = {}, None

    def find_raise(self, precedence):
        return RULES[precedence].limit if self.is_master and precedence else 0


class Elections(contextlib.ExitStack):
    """In a step, VRRP acts first, then the checks, and the reports arrive last. The first director is preferred."""

    def __init__(self, world, count):
        super().__init__()
        self.world, self.nodes = world, [Node() for _ in range(count)]

    def cut_power(self, index):
        node = self.nodes[index]
        node.state, node.heard, node.is_master = None, {}, False

    def list_running(self):
        return [(index, node) for index, node in enumerate(self.nodes) if node.state is not None]

    def list_peers(self, node):
        return [index for index, other in enumerate(self.nodes) if other is not node]

    def list_heard(self, node):
        return {index: message for index, (message, at) in node.heard.items() if self.world.now < at + REPORT_LIFETIME}

    def store(self, node, document, record):
        essence = record._replace(lineage=record.lineage and record.lineage.name, settled=None), document[2:3]
        if node.disk is None or essence != node.disk[1] or self.world.now >= node.stored_at + POSITION_INTERVAL:
            node.disk, node.stored_at = (document, essence), self.world.now

    def step(self):
        running, receivers = self.list_running(), []
        for is_isolated in (False, True):
            side = [(index, node) for index, node in running if (index == self.world.isolated) is is_isolated]
            able = [(self.rank(node), -index, node) for index, node in side if self.is_able(node)]
            master = max(able)[-1] if able else None
            for index, node in side:
                node.is_master = node is master
                node.advert_at = self.world.now if master and master is not node else -math.inf
                if node.is_master and not is_isolated:
                    receivers += self.list_receivers(index, node)
        for index, node in running:
            self.follow(index, node)
        for index, node in running:
            for other, receiver in running:
                if other != index and self.world.has_path(index, other):
                    receiver.heard[index] = self.report(node), self.world.now
        return receivers


class Service(Elections):
    def start(self, index):
        node = self.nodes[index]
        node.state = primary.Election(record=node.disk[0] if node.disk else succession.Record())
        node.started_at = self.world.now

    def is_able(self, node):
        return self.world.now > node.started_at + 2

    def rank(self, node):
        node.masters = {
            index: told.record
            for index, (told, _at) in node.heard.items()
            if primary_conflicts.is_of_master(told.record, node.masters.get(index), is_master=told.is_master)
        }
        record = node.state.record
        heard = self.list_heard(node)
        is_split = primary_conflicts.may_be_split(record, [index in heard for index in self.list_peers(node)])
        has_voided = any(primary_conflicts.voids(record, one.record) for one in heard.values())
        node.alone_since = (node.alone_since or record.position) if is_split else None
        precedence = primary_host.choose_precedence(
            record,
            has_deposed=has_voided
            or any(
                primary_conflicts.has_deposed(record, one) or primary_conflicts.has_outrun(record, one)
                for one in node.masters.values()
            ),
            has_written=primary_conflicts.has_written_since(record, node.alone_since),
        )
        return node.find_raise(precedence)

    def list_receivers(self, index, node):
        return (
            [int(node.state.primary)]
            if node.state.primary and self.world.has_path(index, int(node.state.primary))
            else []
        )

    def report(self, node):
        election = node.state
        tenure = self.world.now - election.since if election.primary else None
        return primary_conflicts.Opinion(election.record, tenure, node.is_master)

    def follow(self, index, node, chosen=""):
        now, sightings = self.world.now, {}
        for other in range(len(self.world.databases)):
            outcome = self.world.ask(index, other)
            sightings[str(other)] = primary.Sighting(
                Role.CLAIMS if outcome.ok else classify_failure(outcome.kind),
                weight=100 - other,
                passed_at=now if outcome.ok else -math.inf,
                lineage=outcome.lineage,
                says_replica=not outcome.ok and outcome.lineage is not None,
            )
        told = primary_conflicts.choose_opinion(self.report(node), list(self.list_heard(node).values()))
        node.state = primary.elect(node.state, sightings, TIMEOUT, now, told, chosen)
        self.store(node, node.state.record, node.state.record)

    def overrule(self, index):
        own, node = next((own, node) for own, node in self.list_running() if node.is_master)
        if node.state.standings.get(str(index)) in (None, succession.Standing.REPLICA):
            return False
        self.follow(own, node, str(index))
        return True


class FloatingIp(Elections):
    trusted = None

    def start(self, index):
        node, now = self.nodes[index], self.world.now
        node.state = primary_host.begin(node.disk and node.disk[0], now, was_master=False, is_first=not index)
        node.started_at = now

    def is_able(self, node):
        may_serve = node.state.standing is not None and node.state.standing.may_serve
        return self.world.now > node.started_at + 2 and (may_serve or node is self.trusted)

    def rank(self, node):
        """With nopreempt, a priority decides only between two masters."""
        return node is self.trusted, node.is_master, node.find_raise(node.state.precedence)

    def list_receivers(self, index, _node):
        return [index]

    def report(self, node):
        return node.state.report

    def follow(self, index, node):
        outcome, now = self.world.ask(index, index), self.world.now
        role = TrackedRole(
            Role.CLAIMS if outcome.ok else classify_failure(outcome.kind),
            TIMEOUT,
            says_replica=not outcome.ok and outcome.lineage is not None,
            lineage=outcome.lineage,
        )
        reports = {str(other): report for other, report in self.list_heard(node).items()}
        peers = list(map(str, self.list_peers(node)))
        view = primary_host.View(role, node.is_master, node.advert_at, reports, is_linked=True, peers=peers)
        node.state = primary_host.follow(node.state, view, now)
        if node.is_master and self.is_able(node):
            node.state = primary_host.confirm(node.state, view, now, is_chosen=node is self.trusted)
            if node is self.trusted:
                node.state, self.trusted = primary_host.follow(node.state, view, now), None
        self.store(node, node.state.report._replace(witness=None), node.state.record)

    def overrule(self, index):
        if self.nodes[index].state.standing in (None, succession.Standing.REPLICA):
            return False
        self.trusted = self.nodes[index]
        return True
