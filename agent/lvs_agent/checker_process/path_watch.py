# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the DR and TUN servers that pass their checks, and that clients cannot connect to, as after a loss of the VIP.

A stuck client alone may be a scanner, and a handshake of this director that fails may have met an allow-list. So a
server counts as broken only if both happen, no other client gets through, and another server does better with both.
Nothing is sent until a client is stuck. A broken server has no clients, so only handshakes show its repair.

A *trial* is one round of handshakes at the VIP, with the servers in doubt and with a few others for comparison.
"""

from __future__ import annotations

import logging
from collections.abc import Iterable, Mapping, Sequence
from functools import partial
from typing import TYPE_CHECKING, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.facts import Clients

from ..ipvs.table import Forward, ServiceKey
from ..measure import clients
from ..plan.checks import destination_in
from ..pool.piles import list_unfinishing

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model

    from ..ipvs.table import Destination
    from ..worker_io import Worker
    from .checker import Checker
    from .counted import Counted

log = logging.getLogger("checker")

WITNESSES = 2
"""The number of other servers that get a handshake for comparison."""
MAX_ASKED = 30
"""The most servers in doubt that get one at a time."""
_Broken = Mapping[ServiceKey, frozenset[str]]


class _Trial(NamedTuple):
    """The handshakes for one kernel service. sample: the connections before them. accepted: by server."""

    counted: Counted
    doubted: frozenset[str]
    sample: clients.Sample
    accepted: Mapping[str, bool]


class PathWatch:
    """Makes the handshakes, and judges by them."""

    def __init__(self, checker: Checker) -> None:
        self._checker = checker
        self._worker: Worker | None = None
        self._running: set[ServiceKey] = set()
        self._ended: list[_Trial] = []
        self._due: list[_Trial] = []
        """Those that had ended before the present sample."""

    def has_failed_handshakes(self) -> bool:
        """Return whether handshakes that have failed await the next look."""
        return any(False in trial.accepted.values() for trial in self._ended)

    def begin_look(self, services: Sequence[Counted]) -> bool:
        """Take the trials that have ended, and return whether `find_broken` needs a sample of the connections."""
        has_failures = self.has_failed_handshakes()
        self._due, self._ended = self._ended, []
        idle = (counted for counted in self._select_testable(services) if counted.key not in self._running)
        return has_failures or any(map(_list_suspects, idle))

    def _select_testable(self, services: Sequence[Counted]) -> Sequence[Counted]:
        """Return these services, or none if IPVS is in another network namespace than the handshakes."""
        return () if self._checker.document.net_namespace_ipvs else services

    def find_broken(self, before: _Broken, services: Sequence[Counted], sample: clients.Sample) -> _Broken:
        """Return the broken paths after the trials that have ended, and begin the next trials."""
        services = self._select_testable(services)
        broken = {counted.key: before.get(counted.key, frozenset()) for counted in services}
        was_running = set(self._running)
        for trial in self._due:
            key = trial.counted.key
            self._running.discard(key)
            broken[key] = self._select_up(trial.counted, _judge_trial(trial, broken.get(key, frozenset()), sample))
        for counted in services:
            if counted.key in self._running:
                continue
            stuck = set() if counted.key in was_running else _list_stuck(counted, sample)
            if doubted := self._select_up(counted, broken[counted.key] | stuck):
                self._begin_trial(_Trial(counted, doubted, sample, accepted={}))
            else:
                broken[counted.key] = frozenset()
        return {key: names for key, names in broken.items() if names}

    def _select_up(self, counted: Counted, names: Iterable[str]) -> frozenset[str]:
        """Return those of these servers that pass their checks. A failed server is no longer held back as broken."""
        pool = self._checker.states.get(counted.service.name)
        states = pool.server_states if pool is not None else {}
        return frozenset(name for name in names if name in states and states[name].up)

    def _begin_trial(self, trial: _Trial) -> None:
        """Let the thread make handshakes with the servers in doubt, and with a few others for comparison."""
        from ..worker_io import Worker  # noqa: PLC0415 - most directors never need a thread

        service, key, servers = trial.counted.service, trial.counted.key, trial.counted.servers
        witnesses = [name for name in servers if name not in trial.doubted and _is_direct(trial.counted, name)]
        names = [*sorted(trial.doubted)[:MAX_ASKED], *witnesses[:WITNESSES]]
        asked = {name: destination_in(service, key, name) for name in names}
        self._worker = self._worker or Worker(self._checker.loop)
        work = partial(_ask_servers, key, asked, self._checker.document)
        try:
            self._worker.run(work, lambda accepted: self._ended.append(trial._replace(accepted=accepted)))
        except RuntimeError as error:
            log.warning("%s: the clients' path to its servers cannot be tested now: %s", service.name, error)
        else:
            self._running.add(key)


def _judge_trial(trial: _Trial, broken: frozenset[str], sample: clients.Sample) -> frozenset[str]:
    """Return the servers that are broken after a trial. broken: those that were so before it."""
    counted = trial.counted
    if not any(trial.accepted.values()):  # this director may have met an allow-list
        return frozenset()
    failed = frozenset(name for name in trial.doubted if trial.accepted.get(name) is False)
    serving = set()
    for name, new_connections in counted.group_clients(clients.list_new(trial.sample, sample)).items():
        if clients.judge_server(new_connections, destination_in(counted.service, counted.key, name)) is Clients.SERVED:
            serving.add(name)
    is_sticky = bool(counted.service.block.persistence_timeout)
    stuck_clients = {
        name: clients.count_stuck_clients(connections, is_sticky=is_sticky)
        for name, connections in counted.group_clients(sample.connections).items()
    }
    if serving:  # a scan leaves stuck clients everywhere, so another server has to show that it serves real ones
        troubled = {name for name, count in stuck_clients.items() if count > 0 and name not in serving}
    elif 0 in stuck_clients.values():  # no server can show that while wlc gives all clients to one that has returned
        troubled = {name for name, count in stuck_clients.items() if count >= clients.MIN_STUCK}
    else:
        troubled = set()
    return failed & (broken | troubled)


def _ask_servers(key: ServiceKey, servers: Mapping[str, Destination], document: model.Document) -> dict[str, bool]:
    """Return whether each server accepts a handshake. Runs in the thread, where the long import holds up no check."""
    try:
        from ..measure.handshakes_io import try_handshakes  # noqa: PLC0415

        return try_handshakes(key, servers, document)
    except Exception as error:  # noqa: BLE001 - the checker must outlive a test that it can do without
        log.warning("%s: the clients' path to its servers cannot be tested: %s", key, error)
        return {}


def _is_direct(counted: Counted, name: str) -> bool:
    """Return whether a server has DR or TUN. With NAT, clients and checks use the same address of the server."""
    return counted.service.destinations[name].forward is not Forward.MASQ


def _list_stuck(counted: Counted, sample: clients.Sample) -> set[str]:
    """Return the suspects on which a client is stuck in its handshake."""
    suspects = _list_suspects(counted)
    groups = counted.group_clients(sample.connections) if suspects else {}
    return {name for name in suspects if clients.count_stuck_clients(groups[name])}


def _list_suspects(counted: Counted) -> set[str]:
    """Return the DR and TUN servers that hardly end a connection, by their counters."""
    names = list_unfinishing(counted.servers) if counted.key.port else ()
    return {name for name in names if _is_direct(counted, name)}
