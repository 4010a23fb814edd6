# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Draws faults and commands for linked directors from a seed, and judges their tables and problems.

last    No drain takes the last working server from the director that serves, wherever it is given or when it arrives.
agree   Linked directors have the same drains and weights. The last command holds, or they report a conflict. Even then
        a last drain holds.
effect  An accepted command has its effect on the master, and keeps it across a restart and a reboot.
"""

from __future__ import annotations

import random

from ..directors import files
from ..directors.cluster import Cluster
from ..directors.files import R1, R2, R3, VIP
from .properties import require

SERVICE = f"{VIP}:80"
SETTLE = 10.0
SPELLINGS = ("{}", "{}:80", "[{}]:tcp:80")


def write_files(servers, *lines, count=2):
    numbers = range(1, count + 1)
    texts = []
    for number in numbers:
        link = files.global_defs([other for other in numbers if other != number])
        texts.append(link + files.instance(250 - 50 * number) + files.service(80, servers, *lines))
    return texts


def read_weights(director, service=SERVICE):
    servers = director.kernel.destinations[director.find_service(service)]
    return {server.address: server.weight for server in servers.values()}


def read_settings(director):
    status = director.peek("checker")
    weights = sorted(status.get("weights", ()), key=lambda row: row["server"])  # that of a port wins
    settings = {("weight", row["server"].partition(":")[0]): row["weight"] for row in weights}
    for row in status["drains"]:
        settings["drain", row["server"].partition(":")[0]] = True
    return settings


def run(seed):
    """Raises BrokenPropertyError."""
    rng = random.Random(seed)
    servers = (R1, R2, R3)[: rng.choice((2, 2, 3))]
    lines = [line for line in (files.own("floor 2"), "alpha", "inhibit_on_failure") if rng.random() < 0.3]
    with Cluster(*write_files(servers, *lines, count=rng.choice((2, 2, 3))), seed=seed) as cluster:
        history = _History(cluster, servers, rng)
        cluster.run(SETTLE)
        for _round in range(3):
            rng.choice((history.lose_paths, history.lose_server, history.cut_links, history.take_turns))()
            cluster.run(SETTLE)
            history.judge_agreement()
            history.disturb()


class _History:
    def __init__(self, cluster, servers, rng):
        self.cluster, self.directors, self.servers, self.rng = cluster, cluster.directors, servers, rng
        self.latest = {}
        """By kind and server: what the last accepted command has set."""

    def lose_paths(self):
        director = self.rng.choice(self.directors)
        director.lost_servers = set(self.rng.sample(self.servers, self.rng.randint(1, len(self.servers))))
        self.cluster.run(2 * SETTLE)
        self.give_commands(self.directors, "lost paths")
        director.lost_servers = set()

    def lose_server(self):
        self.cluster.dead_servers = {self.rng.choice(self.servers)}
        self.cluster.run(SETTLE)
        self.give_commands(self.directors, "dead server")
        self.cluster.dead_servers = set()

    def cut_links(self):
        self.cluster.blocked_calls = {(one, other) for one in self.directors for other in self.directors}
        self.give_commands(self.directors, "no link")
        self.cluster.restore_links()

    def take_turns(self):
        """Each of two directors gets commands while it runs alone."""
        servers = self.rng.sample(self.servers, self.rng.choice((1, 1, 2)))
        for alone in self.rng.sample(self.directors, 2):
            for director in self.directors:
                director.cut_power()
            alone.start()
            self.cluster.run(SETTLE)
            self.give_commands([alone], "alone", servers)
        for director in self.directors:
            if not director.is_running:
                director.start()

    def list_working(self):
        master = self.cluster.find_receiver()
        weighted = {server for server, weight in read_weights(master).items() if weight}
        return weighted - master.lost_servers - self.cluster.dead_servers

    def give_commands(self, directors, fault, servers=()):
        for _command in range(self.rng.randint(1, 5)):
            director, server = self.rng.choice(directors), self.rng.choice(servers or self.servers)
            command = self.rng.choice(("drain", "drain", "drain", "undrain", "undrain", "weight"))
            fields = {"weight": self.rng.choice((None, 3, 7))} if command == "weight" else {}
            working, master = self.list_working(), self.cluster.find_receiver()
            if command == "drain" and not working:
                continue
            if not director.request(command, server=self.rng.choice(SPELLINGS).format(server), **fields)["ok"]:
                continue
            self.cluster.run(0.1)
            place = "master" if director is master else "backup"
            require(self.list_working() or not working, f"last, {fault}, on the {place}", server)
            key = ("weight" if fields else "drain", server)
            self.latest[key] = fields["weight"] if fields else command == "drain" or None
            affected = director if fault == "no link" else master
            if command == "drain":
                require(not read_weights(affected).get(server), "effect, drain", server)
            else:
                require(read_settings(affected).get(key) == self.latest[key], f"effect, {command}", server)

    def judge_agreement(self):
        require(self.list_working(), "last, after the merge")
        first, *others = map(read_settings, self.directors)
        require(all(other == first for other in others), "agree, settings", first, others)
        for key, setting in self.latest.items():
            if first.get(key) != setting:
                require(setting is not True, "agree, a later drain is lost", key)
                for director in self.directors:
                    require("commands-conflict" in director.list_problems(), "agree, silent", key, first)

    def disturb(self):
        director = self.rng.choice(self.directors)
        weights = read_weights(director)
        disturbance = self.rng.choice(("restart", "crash", "reboot"))
        if disturbance == "restart":
            director.restart()
        elif disturbance == "crash":
            director.kill("checker")
        else:
            director.cut_power()
            director.start()
        self.cluster.run(SETTLE)
        require(read_weights(director) == weights, f"effect, {disturbance}", weights, read_weights(director))
