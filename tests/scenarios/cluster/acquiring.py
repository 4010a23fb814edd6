# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Simulated directors with `acquire` and `verify`, and a provider that sends the VIP to one of them.

The times of a demotion are shortened, so that it ends within the bound for convergence.
"""

from __future__ import annotations

import functools

from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import Script

from lvs_agent.ipc import messages
from lvs_agent.memory import Memory
from lvs_agent.plan.acquisition import Commands
from lvs_agent.vrrp import acquisition
from lvs_agent.vrrp.events import AdvertReceived, PriorityChanged, Resume, Startup
from lvs_agent.vrrp.router import State
from lvs_agent.vrrp_process.acquisitions import Acquisitions, Ports

from .machine import Machine
from .world import Cluster

COMMANDS = Commands(Script(("acquire",)), Script(("verify",)), acquisition.Settings(True, 1.0, 3.0, 2))
SHORT_TIMES = {"RETRY_DELAY": (0.5, 1.0), "TENURE": (2.0, 2.0), "DEMOTION": (3.0, 3.0)}
CALL_TIME = 0.2


class AcquiringMachine(Machine):
    virtual, acquisitions, memory = frozenset(), None, ""

    def start_acquisitions(self):
        world, self.plan.commands = self.world, COMMANDS
        memory = Memory(self.memory, functools.partial(setattr, self, "memory"))
        ports = Ports({self.name: self}, lambda name: (name,), world.give, self.is_requested, self._call, self._demote)
        self.acquisitions = Acquisitions(self.vrrp, memory, ports)
        self.acquisitions.on_change = lambda: (self.acquisitions.keep_record(), memory.save())
        self.acquisitions.configure()

    def _find_priority(self):
        priority = super()._find_priority()
        return self.acquisitions.limit(self, priority) if self.acquisitions else priority

    def _demote(self, name):
        self.world.give(name, PriorityChanged(self._find_priority()))
        self._report_demotion()
        if self not in self.acquisitions.demoted and self.router.state is State.BACKUP:
            self.returning.hold(name)

    def start_peers(self):
        super().start_peers()
        self._report_demotion()

    def _report_demotion(self):
        demoted, peers = frozenset([self.name] if self.acquisitions and self.acquisitions.demoted else []), self.peers
        peers.loop.soon(lambda: peers.on_degraded(messages.Degraded(demoted=demoted)))

    def _call(self, job):
        """A call takes effect even if it is cancelled."""

        def end(_now):
            if self.name not in world.refused and job.keyword == "acquire":
                world.target = self.name
            status = 2 if self.name in world.refused else int(world.target != self.name)
            self.acquisitions.take_results([(job.ident, status)], {})

        world = self.world
        assert job.cancels or self.router.state is State.MASTER, "only a master runs a command"
        if not job.cancels:
            self.vrrp.wake("call", world.now + CALL_TIME, end)


class Cloud(Cluster):
    machine_type = AcquiringMachine

    def __init__(self, *arguments, **options):
        super().__init__(*arguments, **options)
        self.target, self.refused = "", set()

    def give(self, name, event):
        machine = self.machines[name]
        if isinstance(event, (Startup, Resume)):
            machine.start_acquisitions()
        before = machine.router
        super().give(name, event)
        if machine.router.state is not before.state:
            machine.acquisitions.on_moved(machine, before, resumed=isinstance(event, Resume))
        elif isinstance(event, AdvertReceived) and before.state is State.MASTER:
            machine.acquisitions.on_rival(name)
