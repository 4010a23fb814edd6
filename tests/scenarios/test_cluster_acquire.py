# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The cluster simulator's schedules with `acquire`, and with an API that refuses some directors for a time.

The guarantees hold, and in the end the provider sends to the master. The times of a demotion are shortened, so that it
ends within the bound for convergence. ACQUIRE_SEEDS sets the number of seeds.
"""

from __future__ import annotations

import functools
import os
import random
from dataclasses import replace
from unittest import mock

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import Script

from lvs_agent.memory import Memory
from lvs_agent.plan.acquisition import Commands
from lvs_agent.vrrp import acquisition
from lvs_agent.vrrp.events import AdvertReceived, PriorityChanged, Resume, Startup
from lvs_agent.vrrp.router import State
from lvs_agent.vrrp_process.acquisitions import Acquisitions, Ports

from .cluster import faults, guarantees, schedule
from .cluster import world as cluster_world
from .cluster.machine import Machine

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
        if self not in self.acquisitions.demoted and self.router.state is State.BACKUP:
            self.returning.hold(name)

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


class Cloud(cluster_world.Cluster):
    def __init__(self, *arguments, **options):
        super().__init__(*arguments, **options)
        self.target, self.refused = "", set()

    def give(self, name, event):
        machine = self.machines[name]
        if isinstance(event, (Startup, Resume)):
            machine.start_acquisitions()
        before = machine.router.state
        super().give(name, event)
        if machine.router.state is not before:
            machine.acquisitions.on_moved(machine, before, resumed=isinstance(event, Resume))
        elif isinstance(event, AdvertReceived) and before is State.MASTER:
            machine.acquisitions.on_rival(name)


def refuse_calls(world, name, _other):
    world.refused.add(name)
    return lambda: world.refused.discard(name)


def draw(seed):
    rng, drawn = random.Random(seed), schedule.draw(seed)
    names = rng.sample(["d1", "d2"], rng.randint(1, 2))
    refusals = [schedule.Fault(rng.uniform(0, 10), rng.uniform(5, 15), "refuse_calls", name) for name in names]
    kept = [fault for fault in drawn.faults if faults.BY_NAME[fault.kind] not in faults.SHARES]
    return replace(drawn, faults=(*kept, *refusals), shared=False, keeps_connections=False)


@pytest.mark.parametrize("seed", range(int(os.environ.get("ACQUIRE_SEEDS", "20"))))
def test_the_guarantees_hold_and_the_provider_follows(seed, monkeypatch):
    monkeypatch.setattr(cluster_world, "Machine", AcquiringMachine)
    monkeypatch.setattr(guarantees, "Cluster", Cloud)
    monkeypatch.setitem(faults.BY_NAME, "refuse_calls", refuse_calls)
    with mock.patch.multiple(acquisition, **SHORT_TIMES):
        world = guarantees.run(draw(seed)).world
    assert [name for name, router in world.routers.items() if router.state is State.MASTER] == [world.target]
    assert [problem for each in world.machines.values() for problem in each.acquisitions.list_problems()] == []
