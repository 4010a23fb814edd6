# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Directors that run the agent's Routers in virtual time, and a provider whose API sends the VIP to one of them."""

from __future__ import annotations

import functools
from types import SimpleNamespace

from ansible_collections.lvs.cluster.plugins.module_utils import conf

from lvs_agent.ipc import messages
from lvs_agent.memory import Memory
from lvs_agent.notify.scripts import NOT_STARTED, TIMED_OUT
from lvs_agent.plan import vrrp as plan_vrrp
from lvs_agent.vrrp_process import routers
from lvs_agent.vrrp_process.interface import Place

from .pools import host

COMMANDS = "@lvs_agent acquire /acquire\n@lvs_agent verify /verify"
CALL_TIME = 0.2
FAULTS = ("denied", "hang", "lost", "lie", "slow")
"""How the API fails for a director: an error; no response; a command that survives SIGKILL; success without an
effect; an effect that comes seconds after the call, even if the command is terminated."""
LINK = f"global_defs {{\n@lvs_agent peer 192.0.2.99\n@lvs_agent peer_key {'k' * 32}\n}}\n"


def write_instance(priority, lines=COMMANDS, name="V", vrid=80):
    return (
        f"vrrp_instance {name} {{\ninterface eth0\nvirtual_router_id {vrid}\npriority {priority}\n{lines}\n"
        f"virtual_ipaddress {{\n192.0.2.{vrid}\n}}\n}}\n"
    )


@functools.lru_cache(maxsize=64)
def _plan(text):
    reading = conf.read(text, "test.conf")
    assert [one.render() for one in reading.findings if one.level == conf.ERROR] == []
    return plan_vrrp.plan(reading.document)


class Router(host.Router):
    def read_place(self, *_arguments):
        return Place(2, bytes(6), self._director.source, there=True)

    def advertise(self, priority):
        self._director.cloud.send(self._director, self.plan.settings.vrid, priority)


class Scripts(host.Unused):
    """The helper process of one VRRP process."""

    pending = False

    def __init__(self, director, loop):
        self._director, self._loop, self._ended = director, loop, []
        self.running, self.outputs = {}, {}

    def start(self, job):
        if job.cancels in self.running:
            if self.running[job.cancels] != "lost":
                self._end_later(job.cancels, 0.01, lambda: TIMED_OUT)
        elif job.ident:
            assert set(self.running.values()) <= {"lost"}, "two commands run at a time"
            self._director.jobs.append((self._loop.now(), job))
            self.running[job.ident] = self._director.fault
            self._call(job, self._director.fault)

    def _call(self, job, fault):
        director, cloud = self._director, self._director.cloud

        def respond():
            if job.keyword == "verify":
                return int(cloud.target != director.name)
            if not fault:
                cloud.target = director.name
            return 0

        if job.keyword == "acquire":
            assert director.has_vip, "only a master acquires"
            if fault == "slow":
                cloud.loop.call_later(4.0, lambda: setattr(cloud, "target", director.name))
        if job.error:
            self._end_later(job.ident, 0.01, lambda: NOT_STARTED)
        elif fault == "hang":
            self._end_later(job.ident, job.timeout, lambda: TIMED_OUT)
        elif fault != "lost":
            self._end_later(job.ident, CALL_TIME, (lambda: 2) if fault == "denied" else respond)

    def _end_later(self, ident, seconds, find_status):
        def end(_now):
            del self.running[ident]
            self._ended, self.outputs = [(ident, find_status())], {ident: "token=s3cret"}
            self._director.vrrp._on_scripts()

        self._loop.wake(ident, self._loop.now() + seconds, end)

    def results(self):
        return self._ended


class Director:
    def __init__(self, cloud, number, text):
        self.cloud, self.clock, self.text = cloud, cloud.clock, text
        self.name, self.source = f"d{number}", bytes((192, 0, 2, number))
        self.fault, self.is_cut_off, self.jobs = "", False, []
        self.degraded = None
        self.vrrp, self.addresses, self.memory, self._states = None, set(), "", {}
        self._requests, self.answers = {}, []

    @property
    def has_vip(self):
        return "192.0.2.80" in self.addresses

    def set_address(self, address, *, present):
        if present and address == "192.0.2.80" and not self.has_vip:
            self.cloud.takeovers.append((self.clock.now, self.name))
        (self.addresses.add if present else self.addresses.discard)(address)

    def start(self):
        """Start the VRRP process, or replace it."""
        is_replacement = self.vrrp is not None
        if is_replacement:
            self.vrrp.loop.kill()
        loop, memory = host.Loop(self), Memory(self.memory, functools.partial(setattr, self, "memory"))
        self.vrrp = routers.Routers(loop, self._on_message, host.make_vrrp_host(Scripts(self, loop), memory, loop))
        self.vrrp.netlink = self
        self.vrrp.mastership.resume(self._requests if is_replacement else {})
        self.vrrp.start(_plan(self.text), self._states)
        self.vrrp.begin(handed=is_replacement)

    def cut_power(self):
        if self.vrrp:
            self.vrrp.loop.kill()
        self.vrrp, self.addresses, self.memory, self._states = None, set(), "", {}

    def reload(self, text):
        self.text = text
        self.vrrp.reload(_plan(text))

    def ask(self, kind, seconds=600):
        self.vrrp.mastership.ask(1, kind, [], seconds)

    def _on_message(self, message):
        if isinstance(message, messages.States):
            self._states = message.states
        elif isinstance(message, messages.MastershipRequests):
            self._requests = message.requests
        elif isinstance(message, messages.Answer):
            self.answers.append(message.document)
        elif isinstance(message, messages.Degraded):
            self.degraded = message
        elif isinstance(message, messages.Returning):
            self.vrrp.loop.call_later(1.0, lambda: self.vrrp.returning.returned(switch=True))

    def list_codes(self):
        return [problem.code for problem in self.vrrp.acquisitions.list_problems()]

    def list_runs(self, since=0.0):
        return [job.keyword for time, job in self.jobs if time >= since]

    def list_priorities(self):
        return [one.router.priority for one in self.vrrp.routers.values()]


class Cloud:
    """`target` is the director to which the provider sends the VIP."""

    def __init__(self, *texts):
        self.clock, self.target, self.takeovers = host.Clock(), "", []
        self.loop = host.Loop(self)
        self.directors = [Director(self, number, text) for number, text in enumerate(texts, 1)]
        for director in self.directors:
            director.start()

    def send(self, sender, vrid, priority):
        settings = (router.plan.settings for router in sender.vrrp.routers.values())
        interval = next((each.advert_int for each in settings if each.vrid == vrid), 1.0)
        advert = SimpleNamespace(priority=priority, interval=round(100 * interval))
        heard = SimpleNamespace(advert=advert, source=sender.source)

        def deliver():
            for other in self.directors:
                if other is not sender and other.vrrp and other.is_cut_off is sender.is_cut_off:
                    for router in list(other.vrrp.routers.values()):
                        if router.plan.settings.vrid == vrid:
                            other.vrrp._on_advert(router, heard, self.clock.now)

        self.loop.call_later(0.001, deliver)

    def run(self, seconds):
        """Return the directors that have the VIP afterwards."""
        self.clock.advance(seconds)
        return [director.name for director in self.directors if director.has_vip]

    def serves(self, seconds):
        """Return the director that serves after so many seconds, or "" if the provider does not send to the master."""
        return self.target if self.run(seconds) == [self.target] else ""
