# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""One director: the agent's Checker, Tracker and Routers, with a model of their parent and of a second director."""

from __future__ import annotations

import contextlib
import functools
import json
import logging
from types import SimpleNamespace
from unittest import mock

from lvs_agent.checker_process import checker as checker_module
from lvs_agent.checker_process import drain_file, ha_suspend
from lvs_agent.checker_process.host_io import Host as CheckerHost
from lvs_agent.checker_process.quorums import report_quorums
from lvs_agent.checks import runner_io
from lvs_agent.ipc import messages
from lvs_agent.memory import Memory
from lvs_agent.plan import checks as plan_checks
from lvs_agent.plan import runnable
from lvs_agent.plan import vrrp as plan_vrrp
from lvs_agent.tracker_process.child import Tracker
from lvs_agent.vrrp.router import State
from lvs_agent.vrrp_process import routers

from . import cases, host
from .cases import INTERVAL, VIP

RIVAL_PRIORITY = 100
TRANSFER_TIME = 3.0
"""Seconds in which the peer link delivers the connections for a failback."""
_RIVAL_ADVERT = SimpleNamespace(
    advert=SimpleNamespace(priority=RIVAL_PRIORITY, interval=100 * INTERVAL), source=bytes((192, 0, 2, 2)), notes=()
)
_UNUSED = (
    "KernelView",
    "StaticObjects",
    "AdvertSockets",
    "Refresh",
    "Sysctls",
    "Repairs",
)


@contextlib.contextmanager
def simulated_host():
    """Replace the agent's access to the host by the models. Only names in the agent's modules change."""
    patches = (
        mock.patch.multiple(routers, VirtualRouter=host.Router, **dict.fromkeys(_UNUSED, host.Unused)),
        mock.patch.multiple(checker_module, rename=host.ignore, realtime=host.Unused()),
        mock.patch.multiple(checker_module, default_user=lambda _document: None),
        mock.patch.object(checker_module.Checker, "_sync_settings", host.ignore),
        mock.patch.object(checker_module, "MethodChanges", host.Unused),
        mock.patch.object(runnable, "without_unrunnable_scripts", lambda document, _log: document),
        mock.patch.object(drain_file, "write", host.ignore),
        mock.patch.object(ha_suspend, "Presence", host.Presence),
        mock.patch.dict(runner_io.TASKS, dict.fromkeys(runner_io.TASKS, host.Attempts)),
    )
    with contextlib.ExitStack() as stack:
        for patch in patches:
            stack.enter_context(patch)
        stack.callback(logging.disable, logging.root.manager.disable)
        logging.disable(logging.CRITICAL)
        yield


@functools.lru_cache(maxsize=128)
def _plan_vrrp(features, edits):
    return plan_vrrp.plan(cases.read_document(features, edits))


@functools.lru_cache(maxsize=128)
def _plan_checks(features, edits):
    return plan_checks.plan(cases.read_document(features, edits))


class Director:
    """`seen` has what clients and scripts have seen, as (time, subject, what)."""

    lookups = host.Unused

    def __init__(self, features):
        self.features, self.edits = features, frozenset()
        self.clock, self.ipvs = host.Clock(), host.Ipvs(self._on_table_changed)
        self.faults, self.boosted, self.drains, self.overrides = {}, set(), (), {}
        self.addresses, self.weights, self.seen = set(), {}, []
        self.checker = self.tracker = self.vrrp = None
        self._loops, self._reports, self._tracked_checks = {}, {}, None
        self.memories = {}
        self.has_rival = True
        self._outside = host.Loop(self)

    @property
    def document(self):
        return cases.read_document(self.features, self.edits)

    def plan_checks(self):
        return _plan_checks(self.features, self.edits)

    # what is seen

    def read_servers(self):
        """Return the servers in the status, by address."""
        (service,) = json.loads(self.checker.status())["services"]
        return {server["name"][1:].partition("]")[0]: server for server in service["servers"]}

    def record(self, subject, what):
        self.seen.append((self.clock.now, subject, what))

    def probe(self, subject):
        """Return the fault that a check or script meets. A blip fails one attempt."""
        fault = self.faults.get(subject)
        if fault == "blip":
            del self.faults[subject]
        return fault

    def _on_table_changed(self):
        before, self.weights = self.weights, self.ipvs.read_weights()
        for address in {**before, **self.weights}:
            if address not in self.weights:
                self.record(f"table {address}", "removed")
            elif address not in before or bool(before[address]) is not bool(self.weights[address]):
                self.record(f"table {address}", "serves" if self.weights[address] else "idle")

    def set_address(self, address, *, present):
        if present is (address in self.addresses):
            return
        self.addresses ^= {address}
        if address == VIP:
            self.record("VIP", "added" if present else "removed")
            if self.checker.presence is not None:
                self.checker.presence.update()

    # the parent

    def start(self):
        """Start all processes, or replace them as `lvs-agent restart` does."""
        self._tracked_checks = None
        for name in ("checker", "tracker", "vrrp"):
            self.start_process(name)

    def start_process(self, name):
        if name in self._loops:
            self._loops[name].kill()
        loop = self._loops[name] = host.Loop(self)
        if name == "checker":
            self._start_checker(loop)
        elif name == "tracker" and self.document.vrrp_track_checks:
            self._start_tracker(loop)
        elif name == "vrrp" and self.document.vrrp_instances:
            self._start_vrrp(loop)

    def _open_memory(self, name):
        return Memory(self.memories.get(name, ""), functools.partial(self.memories.__setitem__, name))

    def _start_checker(self, loop):
        report = self.checker.handover() if self.checker else {}
        memories = self._open_memory("checker"), self._open_memory("history")
        parts = CheckerHost(
            host.ignore, lambda: self.ipvs, self.lookups, host.Scripts(loop), *memories, loop.now, lambda: 0.5
        )
        checker = self.checker = checker_module.Checker(loop, self.document, parts, self.plan_checks())
        checker.drains.drains, checker.weights.overrides = self.drains, self.overrides
        self.prepare_checker(checker)
        checker.start(report)

    def prepare_checker(self, checker):
        """For subclasses: called before a checker starts."""

    def _start_tracker(self, loop):
        carried = {name: state == "up" for name, state in self._reports.get("tracker", {}).items()}
        self.tracker = Tracker(
            loop, functools.partial(self._on_message, "tracker"), carried, self._open_memory("tracker")
        )
        self.tracker.configure(self.document)

    def _start_vrrp(self, loop):
        is_first, scripts = self.vrrp is None, host.Scripts(loop)
        self.vrrp = routers.Routers(
            loop,
            functools.partial(self._on_message, "vrrp"),
            host.make_vrrp_host(scripts, self._open_memory("vrrp"), loop),
        )
        self.vrrp.netlink, scripts.on_results = self, self.vrrp.tracking.ended
        if self._tracked_checks is not None:
            self.vrrp.tracking.on_checks(self._tracked_checks)
        self.vrrp.start(_plan_vrrp(self.features, self.edits), self._reports.get("vrrp", {}))
        self.vrrp.begin(handed=not is_first)
        if is_first:
            self._outside.call_later(1.005, self._send_rival_adverts)

    def edit(self, name):
        """Make this edit or take it back, and reload."""
        self.edits ^= {name}
        self.checker.reload(self.document)
        if self.tracker:
            self.tracker.configure(self.document)
        if self.vrrp:
            self.vrrp.reload(_plan_vrrp(self.features, self.edits))

    def _on_message(self, sender, message):
        if isinstance(message, messages.States):
            self._reports[sender] = message.states
        elif isinstance(message, messages.TrackedChecks):
            self._outside.call_later(host.LATENCY, lambda: self._pass_on_checks(message))
        elif isinstance(message, messages.AskQuorums):
            quorums = report_quorums(message.services, self.checker.plan.services, self.checker.states)
            self._loops[sender].call_later(host.LATENCY, lambda: self.tracker.on_quorums(quorums))
        elif isinstance(message, messages.Returning):
            self._loops[sender].call_later(TRANSFER_TIME, lambda: self.vrrp.returning.returned(switch=True))

    def _pass_on_checks(self, message):
        self._tracked_checks = message
        self.vrrp.tracking.on_checks(message)

    def _send_rival_adverts(self):
        """The other director is healthy, and master unless this one advertises a higher priority."""
        self._outside.call_later(INTERVAL, self._send_rival_adverts)
        if not self.has_rival:
            return
        for router in self.vrrp.routers.values():
            if router.router.state is not State.MASTER or router.router.priority < RIVAL_PRIORITY:
                self.vrrp._on_advert(router, _RIVAL_ADVERT, self.clock.now)

    # the operator

    def is_drained(self, address):
        return any(drain.address == address for drain in self.drains)

    def toggle_drain(self, address):
        words = ("undrain" if self.is_drained(address) else "drain", address, None, None, 0)
        self.checker.drains.handle_request(words, self.checker.plan.services, self.checker.states)
        self.drains = self.checker.drains.drains

    def toggle_weight(self, address):
        weight = None if (address, None) in self.overrides else 3
        self.checker.weights.handle_request(
            ("weight", (address, None), weight, False), self.checker.plan.services.values()
        )
        self.overrides = self.checker.weights.overrides
