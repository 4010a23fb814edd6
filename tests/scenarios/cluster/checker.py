# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The real servers, each director's path to them, and a checker process with the agent's scheduler and examiner."""

from __future__ import annotations

import functools
import math
from dataclasses import replace
from types import SimpleNamespace

from ansible_collections.lvs.cluster.plugins.module_utils import conf

from lvs_agent.checker_process.examiner import Examiner
from lvs_agent.checks.outcome import Outcome
from lvs_agent.checks.runner_io import Runner
from lvs_agent.checks.task import Task
from lvs_agent.plan import checks as plan_checks
from lvs_agent.plan.units import plan_units

POOLS = {80: ("10.0.0.1", "10.0.0.2"), 443: ("10.0.0.3",)}
SERVERS = tuple(server for servers in POOLS.values() for server in servers)
TRACKED_SERVICE = "[192.0.2.80]:tcp:80"
DELAY_LOOP, TIMEOUT = 3.0, 1.0
DETECTION_TIME = DELAY_LOOP + TIMEOUT + 1.0 + TIMEOUT
"""The longest time until the checks take an unreachable server out, with one retry after a second."""
_PASSED, _FAILED = Outcome(True, "connected"), Outcome(False, "failed")


@functools.cache
def make_plan():
    """Return the document, and the plans of the checker and of the comparison."""
    text = f"global_defs {{\n@lvs_agent peer 192.0.2.2\n@lvs_agent peer_key {'k' * 32}\n}}\n"
    text += "vrrp_instance V {\ninterface eth0\nvirtual_router_id 51\nvirtual_ipaddress {\n192.0.2.80\n}\n}\n"
    for port, servers in POOLS.items():
        text += f"virtual_server 192.0.2.80 {port} {{\nlvs_method NAT\nprotocol TCP\ndelay_loop {DELAY_LOOP}\n"
        text += "".join(f"real_server {server} {port} {{\nTCP_CHECK {{\n}}\n}}\n" for server in servers) + "}\n"
    document = conf.read(text, "simulated").document
    plan = plan_checks.plan(document)
    return document, plan, plan_units(document, plan.services)


class BackEnd:
    """What is true. Each set has one entry for each fault, with the fault's identity first."""

    def __init__(self, world):
        self.world, self.dead, self.cut, self.not_forwarding = world, set(), set(), set()
        self.flapping = {}
        """By server: the seconds for which it is up and down in turn."""
        self.troubled_at = dict.fromkeys(world.nodes, -math.inf)
        """By director: when a fault of its own last made a check fail, or kept it from forwarding."""
        self.yielded_at = {name: [] for name in world.nodes}
        self.flapped_at = dict.fromkeys(world.nodes, -math.inf)
        """By director: when it last reported a service as flapping."""
        self.released_at = -math.inf
        """When a director last ceased to yield. For the clients, that is the end of its fault."""

    def is_dead(self, server):
        period = self.flapping.get(server)
        return any(each == server for _fault, each in self.dead) or bool(period and self.world.now // period % 2)

    def is_cut(self, name, server):
        return not self.world.is_reachable(name) or any(each[1:] == (name, server) for each in self.cut)

    def list_served(self, name):
        """Return the ports whose clients this director could serve."""
        if name in self.not_forwarding:
            return set()
        usable = {server for server in SERVERS if not (self.is_dead(server) or self.is_cut(name, server))}
        return {port for port, servers in POOLS.items() if usable.intersection(servers)}


class Attempts(Task):
    """A dead server refuses at once, and one that is cut off times out."""

    __slots__ = ()

    def start(self, now):
        self.started, back_end, server = now, self.loop.world.back_end, self.check.endpoint.address
        if back_end.is_cut(self.loop.host, server):
            back_end.troubled_at[self.loop.host] = now
            self.loop.wake(self, now + TIMEOUT, lambda _now: self.end(_FAILED))
        else:
            outcome = _FAILED if back_end.is_dead(server) else _PASSED
            self.loop.wake(self, now + 0.002, lambda _now: self.end(outcome))

    def abandon(self):
        self.loop.cancel(self)


class Checker:
    """With the attributes of the agent's Checker that the examiner reads."""

    def __init__(self, machine, loop):
        self.loop, self._machine, self._back_end = loop, machine, machine.world.back_end
        self.document, self.plan, units = make_plan()
        self.units = replace(units, routers=dict.fromkeys(units.routers, machine.name))
        self.states, self.drains = plan_checks.starting_states(self.plan), SimpleNamespace(find_drained=lambda _one: ())
        self.runner = Runner(loop, lambda key, *_rest: self.examiner.update([key.service]), machine.world.random.random)
        self.table = SimpleNamespace(failures={}, access_error="")
        self.host = SimpleNamespace(find_lost_rules=lambda *_plan: frozenset())
        self.examiner = Examiner(self, machine.send, self._find_blocked)
        self.runner.load(self.plan.checks, lambda _key: None)
        self.examiner.configure()

    def _find_blocked(self, servers):
        if self._machine.name not in self._back_end.not_forwarding:
            return frozenset()
        self._back_end.troubled_at[self._machine.name] = self.loop.now()
        return servers

    def settled(self):
        return all(state.has_run for _key, state, _last in self.runner.results())
