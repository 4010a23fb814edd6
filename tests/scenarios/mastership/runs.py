# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a schedule with the peer link or without, and records what clients and the operator see."""

import itertools
import math
from typing import NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.failure_kind import FailureKind

from lvs_agent.checks.outcome import Outcome

from ..directors.cluster import Cluster
from ..directors.files import VIP
from ..directors.servers import RESPONSE_TIME
from . import faults
from .sites import HEALTH_PORT, LAYOUTS, PING_NODE, POOL_NAME, ROLE_PORT
from .units import UnitHost

APPLICATION = "the application"
WARM_UP = 20.0
STEP = 0.25
"""Seconds between two samples."""
QUIET_TIME = 30.0
"""A run ends so many seconds after the last fault and the last move."""
REPAIR_TIME = 3.0
"""Seconds more after a move. If it did not help, the next one follows a pause as long as QUIET_TIME."""
MAX_SETTLING_TIME = 240.0


class Host(UnitHost):
    """A director with an application of its own."""

    def __init__(self, cluster, number, text):
        super().__init__(cluster, number, text)
        self.health_faults, self.is_replica = set(), False

    def run_check(self, check):
        if check.endpoint.port == ROLE_PORT:
            return RESPONSE_TIME, Outcome(not self.is_replica, "role", kind=FailureKind.BAD_RESPONSE)
        if check.endpoint.port != HEALTH_PORT:
            return super().run_check(check)
        kind = next((kind for kind in faults.HEALTH_FAULTS if kind in self.health_faults), None)
        if self.confined and not self.has_started:
            kind = FailureKind.REFUSED
        seconds = check.endpoint.timeout if kind is FailureKind.SILENT else RESPONSE_TIME
        return seconds, Outcome(True, "healthy") if kind is None else Outcome(False, "unhealthy", kind=kind)

    @property
    def serves_application(self):
        is_stopped = bool(self.confined) and not self.has_started
        return not (self.failing_scripts or self.health_faults or self.is_replica or is_stopped)


class HostCluster(Cluster):
    director_type = Host


class Sample(NamedTuple):
    time: float
    receivers: dict
    """By virtual address: the name of the director that gets its packets, or None."""
    served: frozenset
    """Also APPLICATION, if the tracked script and checks pass on the director with the VIP."""
    excused: frozenset
    """The services that are drained, or whose director has lost the ping node, which stands for the clients."""
    replicas: frozenset
    """The directors that have the VIP although their check of a role fails, and whose agent could know that."""


class Move(NamedTuple):
    time: float
    source: str
    destination: str


class Run:
    """The run without the link gets the other as `linked`: it lasts as long, and has only the requests that succeeded."""

    def __init__(self, schedule, linked=None):
        self.schedule, self.site, self._linked = schedule, schedule.site, linked
        texts = [self.site.write(n + 1, linked=linked is None) for n in range(self.site.directors)]
        self.cluster = HostCluster(*texts, seed=schedule.seed, started=False, quiet=True)
        self.samples, self.drained = [], set()
        self.events = [WARM_UP]
        """When faults begin and end."""
        self.responses = []
        """To each standby and takeover."""
        self.problems, self.holders, self.unlinked = {}, {}, []
        """At the end: the codes by director, the reachable holders by address, and running pairs without any link."""
        self.loses_connections = False
        """Whether a failback after the end did, although a link in one direction was not reported."""
        self._services = self.site.list_services()
        self._edits = {director: set() for director in self.cluster.directors}

    def record(self):
        with self.cluster as cluster:
            self._prepare()
            cluster.run(WARM_UP)
            while not self._has_ended():
                self._take_sample()
                cluster.run(STEP)
            self._examine_end()
        return self

    def list_moves(self, address):
        moves, last = [], None
        for sample in self.samples:
            receiver = sample.receivers[address] or last
            if last not in (None, receiver):
                moves.append(Move(sample.time, last, receiver))
            last = receiver
        return moves

    # for the faults

    def find_service(self, target):
        return self.site.list_services()[target % self.site.services]

    def edit(self, director, edit):
        self._edits[director].add(edit)
        number = self.cluster.directors.index(director) + 1
        director.text = self.site.write(number, linked=self._linked is None, edits=self._edits[director])

    def start(self, director, tries=20):
        """Start the agent as soon as it has stopped."""
        if director.find_process("parent") is None and not director.is_paused:
            director.start()
        elif tries:
            self.cluster.clock.call_later(0.5, self.start, director, tries - 1)

    def request_move(self, director, command):
        is_wanted = self._linked is None or any(each["ok"] for each in self._linked.responses[len(self.responses)])
        self.responses.append(director.send_request(command, seconds=3600) if is_wanted else [])

    def _prepare(self):
        cluster = self.cluster
        for index, director in enumerate(cluster.directors):  # so that their checks and lookups are out of step
            cluster.clock.call_later(index * director.random.uniform(0, 3), director.start)
        cluster.dns[POOL_NAME] = [self.find_service(-1).server]
        for service in self.site.list_services(extra=1):
            if gateway := LAYOUTS[self.site.layout].gateways[service.vip]:
                cluster.gateways.update({service.server: gateway, service.spare: gateway})
        for fault in self.schedule.faults:
            steps = faults.KINDS[fault.kind](self, cluster.directors[fault.director - 1], fault.target)
            self._plan_step(fault.at, steps, f"BEGINS {fault}")
            if fault.duration is not None:
                self._plan_step(fault.at + fault.duration, steps, f"ENDS {fault}")

    def _plan_step(self, at, steps, text):
        self.events.append(WARM_UP + at)
        self.cluster.clock.call_later(WARM_UP + at, self.cluster.note, text)
        self.cluster.clock.call_later(WARM_UP + at, next, steps, None)

    def _has_ended(self):
        if self._linked is not None:
            return len(self.samples) == len(self._linked.samples)
        last_fault, arrivals = max(self.events), self.cluster.arrivals
        last_move = arrivals[-1].time if arrivals else 0.0
        end = max(last_fault + QUIET_TIME, last_move + QUIET_TIME + REPAIR_TIME)
        if "run" in self.site.features and self.samples and APPLICATION not in self.samples[-1].served:
            end = math.inf  # a host that has failed before keeps the VIP for longer
        return self.cluster.now > min(end, last_fault + MAX_SETTLING_TIME)

    def _take_sample(self):
        cluster = self.cluster
        receivers = {each: getattr(cluster.find_receiver(each), "name", None) for each in self.site.list_addresses()}
        served, excused = set(cluster.list_served()), set(self.drained)
        has_application = not {"script", "health", "role", "run"}.isdisjoint(self.site.features)
        for director in cluster.directors:
            names = [service.name for service in self._services if receivers[service.vip] == director.name]
            if receivers[VIP] == director.name and has_application and director.serves_application:
                served.add(APPLICATION)
            if PING_NODE in director.lost_servers and names:
                excused.update(names, [APPLICATION])
        replicas = frozenset(each.name for each in cluster.list_holders() if each.is_replica and _is_awake(each))
        sample = Sample(cluster.now, receivers, frozenset(served), frozenset(excused), replicas)
        if not self.samples or sample[1:] != self.samples[-1][1:]:
            cluster.note(f"CLIENTS reach {receivers} and get {sorted(sample.served)}")
        self.samples.append(sample)

    def _examine_end(self):
        cluster, interface = self.cluster, self.site.link_interface
        running = [each for each in cluster.directors if each.is_running and not each.is_paused]
        for address in self.site.list_addresses():
            self.holders[address] = [each.name for each in running if each.holds(address) and not each.isolated]
        for one, other in itertools.permutations(running, 2):
            if not cluster.can_connect(one, other, interface) and not cluster.can_connect(other, one, interface):
                self.unlinked.append((one.name, other.name))
        self.problems = {director.name: director.list_problems() for director in running}
        cluster.note(f"PROBLEMS {self.problems}")
        is_promised = self._linked is None and "no_sync" not in self.site.features and not any(self.problems.values())
        if is_promised and cluster.blocked_calls and cluster.find_receiver():
            self._try_failback(cluster.find_receiver())

    def _try_failback(self, master):
        cluster = self.cluster
        cluster.note(f"TRIAL of a failback to {master}")
        master.cut_power()
        cluster.run(6)
        connections = cluster.open_connections(3) if cluster.find_receiver() else set()
        cluster.run(2)
        master.start()
        deadline = cluster.now + 80
        cluster.run_until(lambda: master.holds(VIP) or cluster.now > deadline, step=STEP)
        self.loses_connections = master.holds(VIP) and not connections <= master.kernel.connections


def _is_awake(director):
    processes = [director.find_process(name) for name in ("parent", "tracker", "vrrp")]
    return all(process is not None and not process.is_stopped for process in processes)
