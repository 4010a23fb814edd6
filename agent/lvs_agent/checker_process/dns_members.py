# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""One DNS pool in the checker: its members, what they add to the plan and the table, and their status. Pure."""

from __future__ import annotations

import math
from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import replace
from ipaddress import ip_address
from typing import TYPE_CHECKING, Callable

from ..dns_pool.members import JOIN_WAIT, Members, Observation, Standing
from ..ipvs.table import Destination, Entry, Forward
from ..plan import dns_pools as plan_pools
from ..plan.checks import server_name
from ..pool.state import table_entries
from ..problem import Finding, make_finding
from .records import list_checks

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
    from ansible_collections.lvs.cluster.plugins.module_utils.status_types import DnsPool

    from ..dns_pool.records import Listing, Source
    from ..ipvs.stats import ServiceStats
    from ..plan.checkers import CheckKey
    from ..plan.checks import Service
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
        self._static = plan_pools.list_static_names(block)
        self.set_members(members)

    def set_members(self, members: Members) -> None:
        """Replace the members, and compute what follows from them."""
        self.members = members
        self.expanded = plan_pools.add_members(self.block, members)
        servers = {member.server: plan_pools.make_server(self.settings, member.server) for member in members}
        self._names = {listing: plan_pools.name_server(self.block, server) for listing, server in servers.items()}
        self._draining = {
            member.server: plan_pools.plan_idle_destination(self.block, servers[member.server])
            for member in members
            if member.draining is not None and self._names[member.server] not in self._static
        }

    @property
    def has_draining(self) -> bool:
        """Whether connections have to be counted."""
        return bool(self._draining)

    def _place(self, destination: Destination, service_port: int) -> Destination:
        """As plan.checks.destination_in."""
        if self.block.group is not None and destination.forward is not Forward.MASQ:
            return replace(destination, port=service_port)
        return destination

    def complete_entry(self, entry: Entry) -> Entry:
        """Add the draining members to a wanted service, and sort it, so that no history decides its order."""
        destinations = {destination.key: destination for destination in entry.destinations}
        for destination in self._draining.values():
            placed = self._place(destination, entry.service.key.port)
            destinations.setdefault(placed.key, placed)
        order = sorted(destinations, key=lambda key: (ip_address(key[0]).packed, key[1]))
        return Entry(entry.service, tuple(destinations[key] for key in order))

    def count_connections(self, services: Iterable[ServiceStats] | None) -> None:
        """Take the kernel's counters for the services of this pool; None if they are unknown."""
        self.connections = {} if services is None else dict.fromkeys(self._draining, 0)
        for service in services or ():
            counts = {row.destination.key: row.active + row.inactive + row.persistent for row in service.destinations}
            for server, destination in self._draining.items():
                self.connections[server] += counts.get(self._place(destination, service.service.key.port).key, 0)

    def observe(
        self, service: Service, state: State, drained: Collection[str], has_result: Callable[[CheckKey], bool]
    ) -> Observation:
        """Describe the members by the state of their pool. drained: the servers that an operator has drained."""
        weights = {entry.server: entry.weight for entry in table_entries(service.pool, state) if not entry.sorry}
        serving = {name for name, weight in weights.items() if weight and name not in drained}
        standings = {}
        for listing, name in self._names.items():
            server = service.pool.by_key.get(name)
            if server is None:
                standings[listing] = Standing(connections=self.connections.get(listing))
            elif name in self._static:
                standings[listing] = Standing(up=state.server_states[name].up, has_result=True, connections=0)
            else:
                server_state = state.server_states[name]
                counts = (server_state.up or name in state.held) and not server.backup
                standings[listing] = Standing(
                    up=server_state.up,
                    has_result=all(map(has_result, list_checks(server))),
                    in_table=name in weights,
                    serves=name in serving,
                    share=server_state.weight(server) if counts else 0,
                    connections=self.connections.get(listing),
                )
        static_serve = any(state.server_states[name].up for name in serving & self._static)
        has_quorum = state.quorum_up and not state.backup_in
        spare = state.sum - max(1, service.pool.quorum - service.pool.hysteresis) if has_quorum else None
        return Observation(standings, static_serve, spare)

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


def _list_phases(members: Members) -> Mapping[tuple[str, int], str]:
    phases = {}
    for member in members:
        if member.removed is None:
            phase = "is listed in DNS"
        else:
            phase = "is no longer listed in DNS" if member.is_in_pool else "drains"
        phases[member.server.address, member.server.port] = phase
    return phases
