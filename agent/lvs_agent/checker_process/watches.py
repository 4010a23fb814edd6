# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The one observer of the servers: it times each look, gives what it reads to the rules, and acts on their results.

The rules are in observations.py, counted.py, path_watch.py and pile_watch.py. The looks have different intervals
because their costs differ. The kernel's counters are cheap, and say which servers are worth a closer look. Only then is
its list of connections read, once for all rules. A backup schedules no connections, so it sees no new ones.

A *look* is one periodic reading. The *rest* after it grows with its cost, so that a large table takes little CPU time.
"""

from __future__ import annotations

import contextlib
import itertools
import logging
from collections.abc import Iterable, Iterator, Mapping
from socket import IPPROTO_TCP
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective

from .. import slices
from ..ipvs.connections import MAX_QUICK_LINES
from ..measure import clients
from ..plan.checks import FALLBACK_SCHEDULERS, destination_in
from ..pool.errors import Errors, follow_errors
from .counted import Counted, count_clients, end_odd_pauses
from .observations import is_hurt_by_false_alarms, may_be_reset, read_servers
from .path_watch import PathWatch
from .pile_watch import PileWatch

if TYPE_CHECKING:
    from ..ipvs.table import ServiceKey
    from ..plan.checks import Plan, Service
    from .checker import Checker
    from .resets_io import Resets

log = logging.getLogger("checker")

STALL_INTERVAL, ERROR_INTERVAL, CLIENT_INTERVAL = 0.25, 0.5, 1.0
"""The fewest seconds between two looks for stalls, for errors, and at the clients."""
REST_FACTOR = 50
"""After a reading of the checks, the counters or the list, the next one waits so many times as long as that took."""
MAX_URGENT_REST = 2.0
"""Seconds. With many checks or connections, that wait would delay a verdict or the return of a server by minutes."""


class Watches:
    """Keeps `Checker.observed` up to date, and has the table written when that changes."""

    def __init__(self, checker: Checker, resets: Resets) -> None:
        self._checker, self._resets, self._loop = checker, resets, checker.loop
        self._observed, self._tasks = checker.observed, checker.runner.context.tasks
        self._paths, self.piles = PathWatch(checker), PileWatch()
        self._may_stall: list[Service] = []
        self._error_timeouts: dict[str, float] = {}
        self._plan_of_timeouts: Plan | None = None
        self._counted: dict[ServiceKey, Counted] = {}
        """The kernel's counters at the last look."""
        self._examined: dict[ServiceKey, Counted] = {}
        """The same at the last look that judged the paths, so that the clients of skipped looks still count."""
        self._has_pauses = False
        self._counting_times = [0.0, 0.0]
        """How long the last two looks took. They do the same work, so a single long one only had to wait."""
        self._sampled_at = self._sampling_time = 0.0
        checker.checks.on_loaded = self._follow_checks
        self._plan_look_at_clients()

    def start(self) -> None:
        """Begin to look for errors, once the checker has started."""
        self._loop.wake((self, "errors"), self._loop.now() + ERROR_INTERVAL, self._look_for_errors)

    def _follow_checks(self, services: Iterable[Service]) -> None:
        """Take the services whose checks run from now on, and begin anew to look for their stalled servers.

        Only some services need that: those that hash their clients, and those that must tell a dead server from a
        director that is cut off, because they would move or reset clients.
        """
        self._may_stall = [service for service in services if is_hurt_by_false_alarms(service)]
        self._observed.keep_stalls([service.name for service in self._may_stall])
        self._observed.avoided = {
            service.name: self._observed.find_avoided(service, read_servers(service.pool.servers, self._tasks))
            for service in self._may_stall
        }
        due = self._loop.now() + STALL_INTERVAL if self._may_stall else None
        self._loop.wake((self, "stalls"), due, self._look_for_stalls)

    def _look_for_stalls(self, _now: float) -> None:
        """Update the servers that get no new clients while their check is overdue, and apply what has changed."""
        began, changed = self._loop.now(), []
        for service in self._may_stall:
            servers = list(read_servers(service.pool.servers, self._tasks))
            self._observed.follow_stalls(service.name, servers, began)
            avoided = self._observed.find_avoided(service, servers)
            if avoided != self._observed.avoided[service.name]:
                self._observed.avoided[service.name] = avoided
                changed.append(service.name)
                names = ", ".join(sorted(avoided)) or "none"
                log.info("%s: servers that get no new clients while their check is overdue: %s", service.name, names)
        rest = max(STALL_INTERVAL, _find_rest(self._loop.now() - began, is_urgent=True))
        self._loop.wake((self, "stalls"), self._loop.now() + rest, self._look_for_stalls)
        if changed:
            self._checker.writer.write_services(changed)

    def _look_for_errors(self, now: float) -> None:
        """Update the servers that give errors, and write the services in which another set of them is overdue."""
        plan, before = self._checker.plan, self._observed.errors
        if plan is not self._plan_of_timeouts:  # after a reload
            timeouts = {name: effective.bad_response_timeout(service.block) for name, service in plan.services.items()}
            self._error_timeouts = {name: timeout for name, timeout in timeouts.items() if timeout}
            self._plan_of_timeouts = plan
        by_service = {name: self._follow_errors(plan.services[name], now) for name in self._error_timeouts}
        after = self._observed.errors = {name: errors for name, errors in by_service.items() if errors.since}
        if after != before:
            self._checker.send_inheritance()
        changed = {service for service, _server in _list_overdue(before) ^ _list_overdue(after)}
        if to_write := sorted(name for name in changed if name in plan.services):
            self._checker.writer.write_services(to_write)
        self._loop.wake((self, "errors"), self._loop.now() + ERROR_INTERVAL, self._look_for_errors)

    def _follow_errors(self, service: Service, now: float) -> Errors:
        """Return the errors of a service, and reset the clients of the servers that have just become overdue.

        All directors count the time, but only one with clients acts: a backup's false alarm loses no copied connection.
        With a hash the server stays in the table, because it would return in another place, and the directors would
        then choose differently. Its clients are only reset, again and again.
        """
        before = self._observed.errors.get(service.name, Errors())
        down = self._list_replaceable(service, before)
        errors = follow_errors(before, down, self._error_timeouts[service.name], now)
        if not errors.since or not self._checker.is_serving():
            return errors._replace(overdue=frozenset())
        newly_overdue = errors.overdue - before.overdue
        if newly_overdue:
            self._reset_clients(service, newly_overdue)
        if service.block.lvs_sched in FALLBACK_SCHEDULERS:  # a hash: none stays overdue, and their time begins again
            return Errors({**errors.since, **dict.fromkeys(newly_overdue, now)})
        return errors

    def _list_replaceable(self, service: Service, before: Errors) -> dict[str, bool]:
        """Return the failed servers whose clients another server could take, and whether each gives errors.

        A server that has left the file or DNS counts only if its errors began before. Otherwise it is being stopped.
        """
        states, by_key = self._checker.states[service.name].server_states, service.pool.by_key
        suspects = [by_key[key] for key, state in states.items() if state.failed]
        suspects += [server for name, server in service.leaving.items() if name in before.since]
        with_weight = (server for server in suspects if server.full_weight)
        down = [server for server in read_servers(with_weight, self._tasks) if server.is_down()]
        if not down:
            return {}
        decisions = self._checker.writer.decide_servers(service, as_master=True)
        serving = (by_key[key] for key, state in states.items() if state.up and decisions[key].weight)
        if not any(server.has_just_passed() for server in read_servers(serving, self._tasks)):
            return {}
        return {server.name: server.gives_errors() for server in down if may_be_reset(server.name, decisions)}

    def _reset_clients(self, service: Service, names: frozenset[str]) -> None:
        """Reset the clients of those of these servers that have some. The kernel's list of them takes long to read."""
        with_leaving = self._checker.writer.add_leaving(service)
        in_use = {}
        for stats in self._checker.table.read_stats({place.key for place in service.services}) or ():
            key = stats.service.key
            wanted = {destination_in(with_leaving, key, name).key for name in names}
            if rows := [row for row in stats.destinations if row.active and row.destination.key in wanted]:
                in_use[key] = [row.destination for row in rows]
        if in_use:
            servers = ", ".join(sorted(names))
            log.warning("%s: the clients of %s are moved, because it still gives errors", service.name, servers)
            self._resets.free_clients(service, in_use)

    def _plan_look_at_clients(self) -> None:
        """Plan the next look at the clients. It runs in slices between other work, and then calls this again."""

        def begin(_now: float) -> None:
            slices.work(self._loop, (self, "clients"), self._look_at_clients(), self._plan_look_at_clients)

        rest = _find_rest(min(self._counting_times), is_urgent=self._has_pauses or self._are_paths_urgent())
        self._loop.wake((self, "clients"), self._loop.now() + max(CLIENT_INTERVAL, rest), begin)

    def _are_paths_urgent(self) -> bool:
        """Return whether a verdict on a path, or the return of a server, awaits the next look."""
        return self._paths.has_failed_handshakes() or bool(self._observed.broken_paths)

    def _look_at_clients(self) -> Iterator[bool]:
        """Read the counters, and end the checks' long pauses where those look odd. Then judge paths and piles.

        That needs the list of connections, so it is skipped during the rest after the last reading.
        """
        began = self._loop.now()
        services = self._count_clients()
        self._has_pauses = end_odd_pauses(self._tasks, services)
        now = self._loop.now()
        self._counting_times = [self._counting_times[-1], now - began]
        if now >= self._sampled_at + _find_rest(self._sampling_time, is_urgent=self._are_paths_urgent()):
            yield from self._judge_paths_and_piles(services, now)
            self._sampled_at, self._sampling_time = self._loop.now(), self._loop.now() - now

    def _count_clients(self) -> list[Counted]:
        """Read the counters of the TCP services that have redispatch and several servers."""
        watched = {}
        for service in self._checker.plan.services.values():
            if service.block.redispatch and len(service.real_servers) > 1:
                watched.update({place.key: service for place in service.services if place.key.protocol == IPPROTO_TCP})
        before, self._counted = self._counted, {}
        if not watched:
            return []
        for stats in self._checker.table.read_stats(watched) or ():
            key = stats.service.key
            self._counted[key] = count_clients(watched[key], stats, before.get(key))
        return list(self._counted.values())

    def _judge_paths_and_piles(self, services: list[Counted], now: float) -> Iterator[bool]:
        """Pass one sample of the connections to both rules. It is empty if the counters show no suspect."""
        pile_suspects = self.piles.list_suspects(services, now)
        since_examined = self._count_since_examined(services)
        paths_need_sample = self._paths.begin_look(since_examined)
        connections = []
        if paths_need_sample or pile_suspects:
            with contextlib.suppress(OSError, ValueError):  # a part of the list is a sample too
                for connection in itertools.islice(self._checker.table.list_connections(), MAX_QUICK_LINES):
                    connections.append(connection)
                    yield False  # the loop may do other work here
        sample = clients.take_sample(connections)
        self._follow_paths(self._paths.find_broken(self._observed.broken_paths, since_examined, sample))
        if pile_suspects is not None:
            self.piles.examine(pile_suspects, sample)

    def _count_since_examined(self, services: list[Counted]) -> list[Counted]:
        """Return the turnover since the paths were last judged. The count goes on while the kernel's totals lag."""
        before, self._examined = self._examined, {}
        turnovers = []
        for counted in services:
            start = counted.complete(before.get(counted.key))
            since_start = counted.count_since(start)
            self._examined[counted.key] = start if since_start.awaits_totals() else since_start
            turnovers.append(since_start)
        return turnovers

    def _follow_paths(self, broken: Mapping[ServiceKey, frozenset[str]]) -> None:
        """Take the broken paths, and log and apply what has changed."""
        before, self._observed.broken_paths = self._observed.broken_paths, broken
        changed = [key for key in {**before, **broken} if before.get(key) != broken.get(key)]
        for key in changed:
            old, new = before.get(key, frozenset()), broken.get(key, frozenset())
            for name in sorted(new - old):
                log.warning("%s: clients cannot connect to %s although its checks pass, so it gets none", key, name)
            for name in sorted(old - new):
                log.info("%s: the clients' path to %s no longer counts as broken", key, name)
            self._checker.send_inheritance()
            services = self._checker.plan.services
            self._checker.writer.write_services([name for name, service in services.items() if key in service.keys])


def _list_overdue(errors: Mapping[str, Errors]) -> set[tuple[str, str]]:
    """Return the service and the name of each server whose time to finish is over."""
    return {(service, server) for service in errors for server in errors[service].overdue}


def _find_rest(duration: float, *, is_urgent: bool) -> float:
    """Return the seconds to wait after a reading that took so long."""
    return min(REST_FACTOR * duration, MAX_URGENT_REST) if is_urgent else REST_FACTOR * duration
