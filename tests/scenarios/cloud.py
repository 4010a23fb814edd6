# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Simulated directors, and a provider whose API sends the VIP to one of them."""

from __future__ import annotations

import math

from .directors import files
from .directors.files import VIP
from .directors.instant import InstantCluster, InstantDirector
from .directors.servers import Scripts

ONLY_ACQUIRE = '@lvs_agent acquire "/bin/true /acquire"'
COMMANDS = f'{ONLY_ACQUIRE}\n@lvs_agent verify "/bin/true /verify"'
CALL_TIME = 0.2
FAULTS = ("denied", "hang", "lost", "lie", "slow")
"""How the API fails for a director: an error; no response; a command that survives SIGKILL; success without an
effect; an effect that comes seconds after the call, even if the command is terminated."""
SERVICE = files.service(80, [files.R1])


def write_instance(priority, lines=COMMANDS, name="V", vrid=80):
    return (
        f"vrrp_instance {name} {{\ninterface eth0\nvirtual_router_id {vrid}\npriority {priority}\n{lines}\n"
        f"virtual_ipaddress {{\n192.0.2.{vrid}\n}}\n}}\n"
    )


class Director(InstantDirector):
    def __init__(self, *arguments):
        super().__init__(*arguments)
        self.fault, self.jobs = "", []
        self.random.seed(0)  # all directors check at the same moments

    def run_script(self, job):
        def respond():
            if job.keyword == "verify":
                return int(cloud.target != self.name)
            if not fault:
                cloud.target = self.name
            return 0

        if job.keyword not in ("acquire", "verify"):
            return super().run_script(job)
        cloud, fault = self.cluster, self.fault
        assert not self.list_running(), "two commands run at a time"
        self.jobs.append((cloud.now, job))
        if job.keyword == "acquire":
            assert self.holds(VIP), "only a master acquires"
            if fault == "slow":
                cloud.clock.call_later(4.0, setattr, cloud, "target", self.name)
        status = {"denied": 2, "lost": None}.get(fault, respond)
        return math.inf if fault == "hang" else CALL_TIME, status, "token=s3cret"

    def list_running(self):
        helpers = [each for each in self.find_process("vrrp").descriptors if isinstance(each, Scripts)]
        return [job for helper in helpers for job in helper.running.values() if job.keyword in ("acquire", "verify")]

    def ask(self, kind, seconds=600, **fields):
        return self.send_request(kind, seconds=seconds, **fields)

    def list_codes(self):
        return [problem.code for problem in self.find_problems("vrrp", "acquire")]

    def list_runs(self, since=0.0):
        return [job.keyword for time, job in self.jobs if time >= since]


class Cloud(InstantCluster):
    """`target` is the director to which the provider sends the VIP."""

    director_type = Director

    def __init__(self, *texts, linked=False):
        super().__init__(*texts)
        self.target = ""
        for number, director in enumerate(self.directors, 1):
            if linked:
                others = [other for other in range(1, len(texts) + 1) if other != number]
                director.text = files.global_defs(others, syncs=False) + director.text
            director.start()

    @property
    def takeovers(self):
        return [(arrival.time, arrival.director.name) for arrival in self.list_arrivals()]

    def run(self, seconds):
        """Return the directors that have the VIP afterwards."""
        super().run(seconds)
        return [director.name for director in self.list_holders()]

    def serves(self, seconds):
        """Return the director that serves after so many seconds, or "" if the provider does not send to the master."""
        return self.target if self.run(seconds) == [self.target] else ""
