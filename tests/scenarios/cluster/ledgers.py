# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Simulated directors that also have the agent's drains, weights and ledger, with their files in a directory."""

from __future__ import annotations

import contextlib
import functools
import shutil
from types import SimpleNamespace
from unittest import mock

from ansible_collections.lvs.cluster.plugins.module_utils.atomic_io import replace_file
from ansible_collections.lvs.cluster.plugins.module_utils.drain import ledger_io

from lvs_agent.checker_process import drain_file
from lvs_agent.checker_process.drains import Drains
from lvs_agent.checker_process.ledger_keeper import LedgerKeeper
from lvs_agent.checker_process.runtime_weights import RuntimeWeights
from lvs_agent.control import requests
from lvs_agent.ipc import messages
from lvs_agent.pool import state as pool_state
from lvs_agent.vrrp.router import State

from .machine import Machine
from .world import Cluster

SERVERS = ("10.0.0.1", "10.0.0.2", "2001:db8::3")


@contextlib.contextmanager
def unsynced_files():
    """The agent's files without the wait for the disk."""
    faster = {"replace_file": functools.partial(replace_file, sync=False), "sync_folder": len}
    with mock.patch.multiple(ledger_io, **faster), mock.patch.multiple(drain_file, **faster):
        yield


class Pools:
    """The parts of the agent's Checker that the ledger uses."""

    def __init__(self, loop, clock, folder, servers=SERVERS):
        self.loop, self.drains, self.weights = loop, Drains(loop, clock, id), RuntimeWeights(tuple)
        self.drains.open(str(folder / "drains.json"))
        self.weights.open(str(folder / "weights.json"))
        destinations = {address: SimpleNamespace(address=address, port=80, key=(address, 80)) for address in servers}
        pool = pool_state.Pool(tuple(map(pool_state.Server, servers)))
        service = SimpleNamespace(pool=pool, real_servers=destinations, destinations=destinations, services=())
        service.block = SimpleNamespace(lvs_sched="wrr")
        self.plan = SimpleNamespace(services={"web": service})

    def drain(self, words):
        states = {"web": pool_state.initial_state(self.plan.services["web"].pool, {})[0]}
        return self.drains.handle_request(words, self.plan.services, states)

    def read_settings(self):
        """Return what is in force: by ("drain", server) the seconds until its cut, by ("weight", server) the weight."""
        settings = {("weight", row["server"]): row["weight"] for row in self.weights.status()}
        for drain in self.drains.drains:
            settings["drain", drain.text] = round(drain.deadline - drain.since) if drain.deadline else "uncut"
        return settings


class LedgerMachine(Machine):
    """Its clock is wrong by up to a day."""

    def __init__(self, world, name):
        super().__init__(world, name)
        self.pools = self.keeper = self._own_ledger = None
        self._clock_error = 1e6 + world.random.uniform(-86400, 86400)
        self.at_takeover = None
        """What was in force when it last became master."""

    def start_checker(self, servers=SERVERS):
        """Start the process, or replace it."""
        if self.pools:
            self.pools.loop.alive = False
        folder = self.world.folder / self.name
        self.pools = Pools(self._make_process(), lambda: self.world.now + self._clock_error, folder, servers)
        self.keeper = LedgerKeeper(self.pools, self.send)
        self.keeper.open()

    def start_peers(self):
        super().start_peers()
        if self._own_ledger:
            self.send(self._own_ledger)

    def command(self, command, **fields):
        kind, words = requests.CHILDREN[command][1](fields)
        return self.keeper.handle_drain(words) if kind == "drain" else self.keeper.handle_weight(words)

    def send(self, message):
        if isinstance(message, messages.VrrpStates) and self.router.state is State.MASTER:
            self.at_takeover = self.pools.read_settings()
        super().send(message)

    def _relay(self, message):
        peers, keeper = self.peers, self.keeper
        if isinstance(message, messages.OwnLedger):
            self._own_ledger = message
            peers.loop.soon(lambda: peers.on_ledger(message.ledger))
        elif isinstance(message, messages.PeerLedger):
            self.pools.loop.soon(lambda: keeper.on_peer_ledger(message))
        else:
            super()._relay(message)


class LedgerCluster(Cluster):
    def __init__(self, seed, count, folder, **options):
        super().__init__(seed, count, **options)
        self.folder, self.commands = folder, []
        """The operator's commands in order: the key, the setting, and whether that director knew all earlier ones."""

    def boot(self, name):
        self.machines[name] = machine = LedgerMachine(self, name)
        machine.start_checker()
        machine.start_peers()
        machine.start_vrrp()

    def kill(self, name):
        self.machines[name].pools.loop.alive = False
        super().kill(name)

    def reinstall(self, name):
        self.kill(name)
        shutil.rmtree(self.folder / name, ignore_errors=True)
        self.boot(name)

    def read_settings(self):
        return {name: machine.pools.read_settings() for name, machine in self.machines.items()}
