# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a schedule with the short form or with the usual file, and records what clients and the operator see."""

from typing import NamedTuple

from . import boundary, faults
from .clients import Clients
from .networks import FloatingIp, LoadBalancer
from .schedule import CALM_TIME
from .sites import FLOATING

CLIENTS_START, WARM_UP = 9.0, 20.0
SETTLING_TIME = 15.0
"""A run ends so many seconds after the last fault."""
HEALTHY_TIME = 100.0
"""The length of a run without faults, after the warm-up."""
LOOK_INTERVAL = 5.0
"""Seconds between two looks at the status."""


class Look(NamedTuple):
    """What `status` says on all directors together."""

    time: float
    problems: frozenset
    """(severity, code)."""


class Run:
    """edit_file: changes each file of the short form. delay: seconds by which clients and faults come later."""

    def __init__(self, schedule, *, is_usual=False, edit_file=str, delay=0.0):
        self.schedule, self.site, self._is_usual = schedule, schedule.site, is_usual
        self._delay, self._settled_at = delay, WARM_UP + delay
        site, numbers = self.site, range(1, self.site.directors + 1)
        texts = [site.write_usual_file(n) if is_usual else edit_file(site.write_short_form(n)) for n in numbers]
        self.network = (FloatingIp if site.kind == FLOATING else LoadBalancer)(texts, schedule.seed, site)
        self.applications = list(self.network.applications.values())
        """With a floating IP, the first is that of the master when the site was last calm."""
        self.clients, self.looks = Clients(self.network), []
        self.fault_times = [
            (self._settled_at + each.at, self._settled_at + each.at + each.duration) for each in schedule.faults
        ]
        self.end = max(
            (end + SETTLING_TIME for _begin, end in self.fault_times), default=self._settled_at + HEALTHY_TIME
        )

    def record(self):
        with boundary.replace_host(), self.network as network:
            self._prepare()
            network.run(self._settled_at)
            while network.now < self.end:
                if not self._is_usual:
                    self._look()
                network.run(min(LOOK_INTERVAL, self.end - network.now + 0.001))
        return self

    # for the faults

    def find_host(self, application):
        """Return the director that runs an application, or None."""
        return next((host for host in self.network.directors if host.application is application), None)

    def request(self, command, **fields):
        """Give the master a command, which keepalived would not have."""
        master = self.network.find_receiver()
        if master is not None and not self._is_usual:
            master.send_request(command, **fields)

    def _prepare(self):
        network, clock = self.network, self.network.clock
        for index, host in enumerate(network.directors):
            host.host_files = boundary.HostFiles(host) if self.site.kind != FLOATING else {}
            clock.call_later(index * host.random.uniform(0.5, 2), host.start)
        for application in self.applications:
            application.withholds_refusals = "redispatch" in network.directors[0].text
        clock.call_later(CLIENTS_START + self._delay, self.clients.start)
        for fault in self.schedule.faults:
            clock.call_later(self._settled_at + fault.at, self._begin, fault)

    def _begin(self, fault):
        network = self.network
        earlier_ends = [each.at + each.duration for each in self.schedule.faults if each.at < fault.at]
        if self.site.kind == FLOATING and all(end + CALM_TIME <= fault.at for end in earlier_ends):
            master = network.find_receiver()
            self.applications.sort(key=lambda each: master is None or each is not master.application)
        application = self.applications[fault.host]
        steps = faults.KINDS[fault.kind](self, application, fault.level)
        network.note(f"BEGINS on {application}: {fault}")
        next(steps)
        network.clock.call_later(fault.duration, network.note, f"ENDS {fault}")
        network.clock.call_later(fault.duration, next, steps, None)

    def _look(self):
        time, problems = self.network.now, set()
        for host in self.network.directors:
            if host.is_running:
                problems.update((each["severity"], each["code"]) for each in host.read_status()["problems"])
        if not self.looks or problems != self.looks[-1].problems:
            self.network.note(f"STATUS {sorted(problems)}")
        self.looks.append(Look(time, frozenset(problems)))
