# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""One DNS pool in the checker: its members, what they add to the plan and the table, and their status. Pure."""

from __future__ import annotations

import math
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import replace
from typing import TYPE_CHECKING, Any, Callable

from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective
from ansible_collections.lvs.cluster.plugins.module_utils.failure_kind import FailureKind
from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import Finding, make_finding

from ..dns_pool import absences
from ..dns_pool.members import JOIN_WAIT, Members, MemberState, Observation, add_held, follow_selection
from ..ipvs.table import Destination, Forward
from ..plan import dns_pools as plan_pools
from ..plan.checks import server_name
from ..pool.decision import Circumstances, decide
from .records import list_checks

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
    from ansible_collections.lvs.cluster.plugins.module_utils.status_types import DnsPool

    from ..checks.task import Task
    from ..dns_pool.records import Listing, Selection, Source
    from ..ipvs.stats import ServiceStats
    from ..plan.checkers import CheckKey
    from ..plan.checks import Service
    from ..pool.drain import DrainState
    from ..pool.state import State


class FollowedPool:
    """block: the virtual server as the file has it."""

    def __init__(self, block: model.VirtualServer, pool: model.DnsPool, source: Source, members: Members) -> None:
        self.block, self.settings, self.source = block, pool, source
        self.error = ""
        """Why the last response was incomplete or not used."""
        self.refusal = ""
        """Which of its records were not accepted."""
        self.has_response = False
        self.responded_at = -math.inf
        """When its last lookup ended, by the loop's clock."""
        self.confirmed: float | None = None
        """When this process last had a complete response, in seconds since the epoch."""
        self.connections: dict[Listing, int] = {}
        """Those of the draining members, as last counted."""
        self.absences = absences.Absences()
        self.is_renamed = False
        """Its members are those of another DNS name, which get no hold time."""
        self.lingering: frozenset[Listing] = frozenset()
        """Those that were in the table when responses began to lack them. A failed check leaves them their connections
        as if they drained already, because a server that shuts down closes its port first."""
        self._static = plan_pools.list_static_names(block)
        self.set_members(members)

    def set_members(self, members: Members) -> None:
        """Replace the members, and compute what follows from them."""
        self.members = members
        servers = {member.server: plan_pools.make_server(self.settings, member.server) for member in members}
        self._names = {listing: plan_pools.name_server(self.block, server) for listing, server in servers.items()}
        self._draining = {
            member.server: plan_pools.plan_idle_destination(self.block, servers[member.server])
            for member in members
            if member.draining is not None and self._names[member.server] not in self._static
        }
        self._servers = servers
        self.lingering &= {member.server for member in members if member.is_in_pool}
        leaving = [servers[each.server] for each in members if not each.is_in_pool and each.server in self._draining]
        self.expanded = plan_pools.add_leaving(plan_pools.add_members(self.block, members), leaving)

    def weigh_response(
        self, selection: Selection, observe: Callable[[], Observation], now: float
    ) -> tuple[Members, str]:
        """Return the members after a response, and why it is incomplete or not used. now: by the wall clock."""
        source = self.source
        if not 0 < len(selection.servers) <= source.max_servers:
            return follow_selection(source, self.members, selection, now)
        present = {source.identify(server.address, server.port) for server in selection.servers}
        missing, room = {}, source.max_servers - len(present)
        for server in (member.server for member in self.members if member.removed is None):
            identity = source.identify(server.address, server.port)
            if identity in present:
                continue
            if server.name in selection.unknown_targets:
                room -= 1
            else:
                missing[identity] = server
        member_states = observe().member_states if missing or self._draining else {}
        failed = {key for key, one in missing.items() if member_states[one].has_result and not member_states[one].up}
        self.absences = absences.record_response(source, self.absences, present, missing, self.responded_at)
        held = absences.select_held(source, self.absences, missing, failed, 0 if self.is_renamed else room)
        self.absences = absences.forget_servers(self.absences, failed - held)
        self.is_renamed = False
        self.lingering = frozenset(one for one in missing.values() if member_states[one].in_table)
        serving = {server for server, state in member_states.items() if state.serves}
        return follow_selection(source, self.members, add_held(source, self.members, selection, held), now, serving)

    def release_dead(self, seen: Observation) -> bool:
        """End the lingering of dead servers, because the next response may never come. Return whether there was one."""
        dead = {server for server in self.lingering if not seen.member_states[server].in_table}
        self.lingering -= dead
        return bool(dead)

    @property
    def has_draining(self) -> bool:
        """Whether connections have to be counted."""
        return bool(self._draining)

    def _place(self, destination: Destination, service_port: int) -> Destination:
        """As plan.checks.destination_in."""
        if self.block.group is not None and destination.forward is not Forward.MASQ:
            return replace(destination, port=service_port)
        return destination

    def list_idle(self) -> dict[str, Destination]:
        """Return by name the members that keep their connections although DNS no longer lists them."""
        lingering = {one: plan_pools.plan_idle_destination(self.block, self._servers[one]) for one in self.lingering}
        return {self._names[listing]: destination for listing, destination in {**lingering, **self._draining}.items()}

    def count_connections(self, services: Iterable[ServiceStats] | None) -> None:
        """Take the kernel's counters for the services of this pool; None if they are unknown."""
        self.connections = {} if services is None else dict.fromkeys(self._draining, 0)
        for service in services or ():
            counts = {row.destination.key: row.active + row.inactive + row.persistent for row in service.destinations}
            for server, destination in self._draining.items():
                self.connections[server] += counts.get(self._place(destination, service.service.key.port).key, 0)

    def observe(
        self,
        service: Service,
        state: State,
        drains: Mapping[str, DrainState],
        has_result: Callable[[CheckKey], bool],
        tasks: Mapping[Any, Task[Any]],
    ) -> Observation:
        """Describe the members by the state of their pool."""
        decisions = decide(service.pool, state, circumstances=Circumstances(drains))
        serving = {name for name in service.real_servers if decisions[name].weight}
        member_states = {}
        for listing, name in self._names.items():
            server = service.pool.by_key.get(name)
            checked = server or service.leaving.get(name)
            is_dead = checked is not None and any(shows_death(service, tasks[key]) for key in checked.checks)
            if server is None:
                member_states[listing] = MemberState(connections=self.connections.get(listing), is_dead=is_dead)
            elif name in self._static:
                member_states[listing] = MemberState(up=state.server_states[name].up, has_result=True, connections=0)
            else:
                server_state = state.server_states[name]
                counts = (server_state.up or name in state.held) and not server.backup
                member_states[listing] = MemberState(
                    up=server_state.up,
                    has_result=all(map(has_result, list_checks(server))),
                    in_table=decisions[name].weight is not None or (listing in self.lingering and not is_dead),
                    is_dead=is_dead,
                    serves=name in serving,
                    share=server_state.weight(server) if counts else 0,
                    connections=self.connections.get(listing),
                )
        static_serve = any(state.server_states[name].up for name in serving & self._static)
        has_quorum = state.quorum_up and not state.backup_in
        spare = state.sum - max(1, service.pool.quorum - service.pool.hysteresis) if has_quorum else None
        return Observation(member_states, static_serve, spare)

    def describe_changes(self, before: Members) -> Iterator[tuple[str, str]]:
        """List each server whose phase differs from that in `before`, and the new phase in words."""
        old, new = _list_phases(before), _list_phases(self.members)
        for (address, port), phase in {**dict.fromkeys(old, "is gone"), **new}.items():
            if old.get((address, port)) != phase:
                yield server_name(self.block, address, port), phase

    def status(self, now: float) -> DnsPool:
        """Return the pool's part of the status."""
        result: DnsPool = {
            "name": self.settings.name,
            "type": self.source.query.type,
            "error": self.error,
            "age": None if self.confirmed is None else round(now - self.confirmed, 3),
            "servers": [],
            "kept": [],
            "draining": [],
        }
        for member in self.members:
            name = self._names[member.server]
            if name in self._static:
                continue
            if member.removed is None:
                result["servers"].append(name)
            elif member.is_in_pool:
                result["kept"].append(name)
            else:
                result["draining"].append({"name": name, "connections": self.connections.get(member.server)})
        return result

    def list_problems(self, service: str, now: float) -> Iterator[Finding]:
        """List what is wrong with the lookup and its records."""
        title = f"{service}: {self.source.query.type} {self.settings.name}"
        in_pool = [member for member in self.members if member.is_in_pool]
        if self.error and in_pool:
            yield make_finding("dns-failed", service, f"{title}: {self.error}; the last known servers stay")
        elif self.error:
            yield make_finding("dns-no-servers", service, f"{title}: {self.error}, and no earlier server is known")
        if self.refusal:
            yield make_finding("dns-record-refused", service, f"{title}: {self.refusal}")
        kept = [member for member in in_pool if member.removed is not None and now - member.removed > JOIN_WAIT]
        if kept:
            text = f"{title}: {len(kept)} removed servers still get clients, because too few of the listed ones can"
            yield make_finding("dns-servers-kept", service, text)


def shows_death(service: Service, task: Task[Any]) -> bool:
    """Whether a check has failed so that a draining server should lose its clients.

    A host that refuses the check may be finishing its TCP connections, and resets the others itself. UDP flows and
    persistent clients would stay with it.
    """
    last = task.last
    if task.state.up or last is None or last.outcome.ok:
        return False
    if effective.protocol(service.block) != "TCP" or any(place.timeout for place in service.services):
        return True
    return last.outcome.kind in (FailureKind.UNREACHABLE, FailureKind.SILENT)


def _list_phases(members: Members) -> Mapping[tuple[str, int], str]:
    phases = {}
    for member in members:
        if member.removed is None:
            phase = "is listed in DNS"
        else:
            phase = "is no longer listed in DNS" if member.is_in_pool else "drains"
        phases[member.server.address, member.server.port] = phase
    return phases
