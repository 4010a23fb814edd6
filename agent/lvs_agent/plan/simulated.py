# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Computes a virtual server's table after real servers are drained, fail, are added or change weights. Pure.

It uses the real pool code, including quorum, backup servers, sorry server, floor and inhibit_on_failure.
"""

from __future__ import annotations

import random
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace
from functools import cache
from ipaddress import ip_network
from socket import AF_INET, AF_INET6, IPPROTO_UDP
from typing import NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.network import format_endpoint

from ..ipvs import table as ipvs
from ..pool import state as pool_state
from ..simulate import outcome, servers
from .checks import Service, destination_in, entries_of, server_name
from .requested import mark_drained

_EVERYWHERE: dict[int, str] = {AF_INET: "0.0.0.0/0", AF_INET6: "2000::/3"}
_FIRST_PORT, _PORTS = 32768, 28232
"""Linux's default range of client ports."""
_HASHING = ("sh", "mh")
_CHECKED = frozenset({""})
"""A placeholder check for a hypothetical server."""


class Event(NamedTuple):
    """One event: drain, fail, add or weight. port: None for all ports of the address; weight: the new one; text: as the
    user wrote it.
    """

    kind: str
    address: str
    port: int | None = None
    weight: int = 1
    text: str = ""

    def names(self, destination: ipvs.Destination) -> bool:
        """Whether the event concerns this server."""
        return self.address == destination.address and self.port in (None, destination.port)


@dataclass(frozen=True)
class ServiceChange:
    """One virtual server before and after the events that concern it. notes: limits of the figures."""

    service: Service
    before: outcome.Table
    after: outcome.Table
    events: tuple[Event, ...]
    notes: tuple[str, ...]

    @property
    def kernel(self) -> ipvs.Service:
        """The first of its kernel services; those of a group behave the same."""
        return self.service.services[0]


class _Simulation:
    """Applies events to one virtual server."""

    def __init__(self, service: Service) -> None:
        self.service = service
        self.failed: list[str] = []
        self.drained: set[str] = set()
        self.notes: list[str] = []

    def apply_event(self, event: Event) -> bool:
        """Apply one event; False if it does not concern this virtual server."""
        if event.kind == "add":
            before, self.service = self.service, _with_server(self.service, event)
            return self.service is not before
        keys = [key for key in self.service.real_servers if event.names(self.service.destinations[key])]
        if event.kind == "drain":
            self.drained.update(keys)
        elif event.kind == "weight":
            self.service = _with_weights(self.service, dict.fromkeys(keys, event.weight))
        else:
            self._fail(keys)
        return bool(keys)

    def _fail(self, names: Iterable[str]) -> None:
        for key in names:
            if self.service.pool.by_key[key].checks:
                self.failed.append(key)
            else:
                server = format_server(self.service.destinations[key])
                self.notes.append(f"{server} has no check, so it stays in the table and its clients get no response")

    def after(self, before: pool_state.State) -> pool_state.State:
        """The pool after all events."""
        drained = {self.service.destinations[key].key for key in self.drained}
        self.service = mark_drained(self.service, lambda address, port: (address, port) in drained)
        state, _effects = pool_state.initial_state(self.service.pool, {}, had_quorum=before.quorum_up)
        by_key = self.service.pool.by_key
        down = [pool_state.Verdict(key, check, up=False) for key in self.failed for check in by_key[key].checks]
        return pool_state.step(self.service.pool, state, down)[0]


def change(service: Service, events: Sequence[Event]) -> ServiceChange | None:
    """The virtual server before and after these events; None if none of them concerns it."""
    if not service.services:
        return None
    key = service.services[0].key
    service = replace(service, destinations={name: destination_in(service, key, name) for name in service.destinations})
    before, _effects = pool_state.initial_state(service.pool, {})
    simulation = _Simulation(service)
    applied = tuple([event for event in events if simulation.apply_event(event)])
    if events and not applied:
        return None
    after = simulation.after(before)
    if after.backup_in and not before.backup_in:
        simulation.notes.append("the backup servers take over: all clients go to them")
    if after.sorry_in and not before.sorry_in:
        simulation.notes.append("the quorum is lost: all clients go to the sorry server")
    current = servers.update_list((), _desired_servers(service, before, ()))
    desired_table = servers.update_list(current, _desired_servers(simulation.service, after, simulation.drained))
    return ServiceChange(
        service,
        outcome.Table(current, _build_service(service, drained=False)),
        outcome.Table(desired_table, _build_service(service, drained=bool(simulation.drained))),
        applied,
        (*simulation.notes, *_notes(service, desired_table)),
    )


def _with_server(service: Service, event: Event) -> Service:
    """Add a server, forwarded like the others. Unchanged if it exists or its address is of another family."""
    key = service.services[0].key
    model = next(iter(service.destinations.values()))
    port = event.port or (key.port if model.forward is not ipvs.Forward.MASQ else model.port)
    new = replace(model, address=event.address, port=port, weight=event.weight, upper=0, lower=0)
    if new.family != key.family or any(each.key == new.key for each in service.destinations.values()):
        return service
    name = server_name(service.block, event.address, port)
    pool = replace(
        service.pool, servers=(*service.pool.servers, pool_state.Server(name, event.weight, checks=_CHECKED))
    )
    template = next(iter(service.real_servers.values()))
    return replace(
        service,
        pool=pool,
        destinations={**service.destinations, name: new},
        real_servers={**service.real_servers, name: template},
    )


def _with_weights(service: Service, weights: dict[str, int]) -> Service:
    changed = (replace(each, weight=weights.get(str(each.key), each.weight)) for each in service.pool.servers)
    return replace(service, pool=replace(service.pool, servers=tuple(changed)))


def _desired_servers(service: Service, state: pool_state.State, drained: Iterable[str]) -> list[servers.DesiredServer]:
    place = service.services[0]
    out = {service.destinations[key].key for key in drained}
    family = 6 if place.key.family == AF_INET6 else 4
    entry = next(each for each in entries_of(service, state) if each.service == place)
    return [
        servers.DesiredServer(
            format_server(each), servers.fold(each.address, family), each.port, 0 if each.key in out else each.weight
        )
        for each in entry.destinations
    ]


def format_server(destination: ipvs.Destination) -> str:
    """A server as text: 10.0.0.1:80."""
    return format_endpoint(destination.address, destination.port)


def _build_service(service: Service, *, drained: bool) -> servers.Service:
    """The service for the simulation. With drains or backup servers, the agent sets the fallback of sh and mh."""
    kernel = service.services[0]
    flags = kernel.flags if kernel.scheduler in _HASHING else 0
    return servers.Service(
        port=bool(flags & ipvs.F_SCHED2),
        fallback=drained or bool(service.block.backup_real_servers) or bool(flags & ipvs.F_SCHED1),
        active=kernel.key.protocol != IPPROTO_UDP,
        address=servers.fold(kernel.key.address) if kernel.key.address else None,
    )


def _notes(service: Service, after: Iterable[servers.ScheduledServer]) -> Iterable[str]:
    if service.services[0].timeout:
        yield "persistence_timeout: the results are for clients whose timeout has expired; others keep their server"
    scheduler, weights = service.services[0].scheduler, {server.weight for server in after} - {0}
    if scheduler in ("wlc", "sed", "nq") and len(weights) > 1:
        yield (
            f"{scheduler}: these shares hold only if all connections stay open. Beside keep-alive clients, a server"
            " with a small weight may get no request; lvs_sched wrr gives each server its share"
        )
    if any(each.upper for each in service.destinations.values()):
        yield "uthreshold: not counted; the results are for servers below it"


def clients(kernel: ipvs.Service, count: int, network: str | None = None) -> tuple[servers.Client, ...]:
    """Make clients with random addresses, the same ones at every call. network: their source network, ignored if it is
    of the other family.
    """
    family = kernel.key.family
    network_of_clients = ip_network(_EVERYWHERE[family])
    origin = network_of_clients if network is None else ip_network(network, strict=False)
    if origin.version != network_of_clients.version:
        origin = network_of_clients
    first, bits = int(origin.network_address), origin.max_prefixlen - origin.prefixlen
    return _draw_clients(first, bits, count, has_destinations=not kernel.key.address)


@cache
def _draw_clients(first: int, bits: int, count: int, *, has_destinations: bool) -> tuple[servers.Client, ...]:
    draw = random.Random(0).getrandbits  # noqa: S311 - no secret, and the same ones each time
    return tuple(
        servers.Client(
            servers.folded(first + draw(bits)), _FIRST_PORT + draw(32) % _PORTS, draw(32) if has_destinations else 0
        )
        for _number in range(count)
    )
