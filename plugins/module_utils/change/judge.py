# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whether a director serves worse after a change than before it; pure.

It compares the state before and after the change, and not with an ideal state. A real server that was down before may
stay down, and real servers that answered ARP for the virtual address before may continue to do so.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from typing import Any, NamedTuple

from ..problems.catalogue import look_up
from ..problems.declaration import FOREVER, Source
from ..problems.finding import Finding, drop_covered, make_finding
from ..segment.frames import SHARED_MAC
from ..service_key import ServerKey, ServiceKey
from . import acceptance

NOBODY: frozenset[str] = frozenset()
SELF = "this host"
FAULT = "FAULT"
HOLD_NAME = "lvs_cluster_hold"
"""The name of the track_file that keeps an instance in FAULT during a hold."""
RIVALS, ABANDONED = "two-masters", "no-holder"
"""The codes of the complaints about an address with two holders, and with none."""


class RouterKey(NamedTuple):
    """Identifies a virtual router on a segment. family: 4 or 6."""

    interface: str
    family: int
    vrid: int

    def __str__(self) -> str:
        return f"{self.interface}/{self.family}/{self.vrid}"


@dataclass(frozen=True)
class View:
    """The state of a director and its network segment at one time.

    engine: the running engine, or ''. deaths: how often it or one of its child processes has died. stuck: its parts
    that do not work. instances: the VRRP state by name, if the engine reports it.
    holders: the MAC addresses that answer for a virtual address, and SELF for this host, by `address interface`.
    adverts: the source addresses that send adverts for a virtual router. up: the real
    servers that accept connections, by virtual service. local: the services for which this host is a real server.
    reached: whether a service responds. scripts: whether each tracked script succeeds, once that is known.
    checks: the same for each vrrp_track_check. waiting: the servers that are up but get no connections, because the
    other pool of their virtual server does, by the agent's name of the virtual server. The port 0 stands for that of
    the service.
    """

    engine: str = ""
    deaths: int = 0
    stuck: tuple[Finding, ...] = ()
    instances: Mapping[str, str] = field(default_factory=dict)
    holders: Mapping[str, frozenset[str]] = field(default_factory=dict)
    adverts: Mapping[RouterKey, frozenset[str]] = field(default_factory=dict)
    up: Mapping[ServiceKey, frozenset[str]] = field(default_factory=dict)
    local: frozenset[ServiceKey] = frozenset()
    reached: Mapping[ServiceKey, bool] = field(default_factory=dict)
    scripts: Mapping[str, bool] = field(default_factory=dict)
    checks: Mapping[str, bool] = field(default_factory=dict)
    waiting: Mapping[str, frozenset[str]] = field(default_factory=dict)
    faults: Mapping[str, str] = field(default_factory=dict)
    """The interface and the reasons of each instance in FAULT, if the engine reports any besides a hold."""
    problems: tuple[Finding, ...] | None = None
    """The agent's list of problems. None if there is no complete one."""
    failing: Mapping[ServiceKey, Mapping[str, str]] = field(default_factory=dict)
    """The servers that fail a new check in the guard's own trial, with the result. The engine may still use them."""
    is_trying: bool = False
    """That trial still runs."""
    reasons: Mapping[str, str] = field(default_factory=dict)
    """Why the agent has taken servers out, by `ADDRESS:PORT`, or `ADDRESS` for the port 0."""


@dataclass(frozen=True)
class ExpectedState:
    """The parts of a View that the new configuration is responsible for. View describes the format of the keys.

    direct: the probes of services whose real servers use DR or TUN and therefore answer the client without the
    director. held: the instances that are kept in FAULT on purpose; their sync groups follow them.
    pools: the agent's name of the virtual server, for each service with backup servers.
    removed: the servers that only the previous configuration has.
    replaces: for a new service, the one whose place it takes. That is among the probes too.
    accepted: the value of lvs_accept_regressions.
    is_protected: that of lvs_protect_services.
    from_dns: the services with a dns_pool, whose servers may come and go during a change; each with its sorry server.
    was_confirmed: the revision has run before, so it may return with the problems that the agent listed then.
    """

    engine: str = ""
    addresses: tuple[str, ...] = ()
    routers: tuple[RouterKey, ...] = ()
    interfaces: tuple[str, ...] = ()
    servers: Mapping[ServiceKey, frozenset[str]] = field(default_factory=dict)
    probes: tuple[ServiceKey, ...] = ()
    advert_int: float = 1.0
    direct: tuple[ServiceKey, ...] = ()
    held: tuple[str, ...] = ()
    pools: Mapping[ServiceKey, str] = field(default_factory=dict)
    removed: Mapping[ServiceKey, frozenset[str]] = field(default_factory=dict)
    accepted: tuple[str, ...] = ()
    replaces: Mapping[ServiceKey, ServiceKey] = field(default_factory=dict)
    was_confirmed: bool = False
    from_dns: Mapping[ServiceKey, frozenset[str]] = field(default_factory=dict)
    is_protected: bool = False

    @classmethod
    def of(cls, data: Mapping[str, Any]) -> ExpectedState:
        """The value from a JSON document."""
        return cls(
            engine=str(data.get("engine", "")),
            addresses=tuple(data.get("addresses", ())),
            routers=tuple(RouterKey(*router) for router in data.get("routers", ())),
            interfaces=tuple(data.get("interfaces", ())),
            servers={ServiceKey.parse(name): frozenset(servers) for name, servers in data.get("servers", {}).items()},
            probes=tuple(map(ServiceKey.parse, data.get("probes", ()))),
            advert_int=data.get("advert_int", 1.0),
            direct=tuple(map(ServiceKey.parse, data.get("direct", ()))),
            removed={ServiceKey.parse(name): frozenset(servers) for name, servers in data.get("removed", {}).items()},
            replaces={ServiceKey.parse(new): ServiceKey.parse(old) for new, old in data.get("replaces", {}).items()},
            is_protected=bool(data.get("is_protected")),
            was_confirmed=bool(data.get("was_confirmed")),
            from_dns={ServiceKey.parse(name): frozenset(sorry) for name, sorry in data.get("from_dns", {}).items()},
            accepted=tuple(data.get("accepted", ())),
            pools={ServiceKey.parse(name): pool for name, pool in data.get("pools", {}).items()},
        )

    def as_json(self) -> dict[str, object]:
        """The JSON document that `of` reads."""
        return {
            "engine": self.engine,
            "addresses": list(self.addresses),
            "routers": [list(router) for router in self.routers],
            "interfaces": list(self.interfaces),
            "servers": {str(key): sorted(servers) for key, servers in self.servers.items()},
            "probes": list(map(str, self.probes)),
            "advert_int": self.advert_int,
            "direct": list(map(str, self.direct)),
            "removed": {str(key): sorted(servers) for key, servers in self.removed.items()},
            "replaces": {str(new): str(old) for new, old in self.replaces.items()},
            "is_protected": self.is_protected,
            "was_confirmed": self.was_confirmed,
            "from_dns": {str(key): sorted(sorry) for key, sorry in self.from_dns.items()},
            "accepted": list(self.accepted),
            "pools": {str(key): pool for key, pool in self.pools.items()},
        }


def complaints(before: View, started: View, after: View, expected: ExpectedState) -> tuple[Finding, ...]:
    """Everything that is worse in `after` than in `before`. started: the first view after the change."""
    basic = [*_engine(before, started, after, expected), *_routers(before, after, expected), *_scripts(before, after)]
    return (*basic, *(complaint for complaint, _names in _services(before, after, expected)))


def suggest_remedies(before: View, after: View, expected: ExpectedState) -> list[str]:
    """Say how to proceed if services have become worse, with the value that accepts all of that."""
    names = [name for _complaint, names in _services(before, after, expected) for name in names]
    if not names:
        return []
    return [f"correct the configuration or repair the servers; {acceptance.format_remedy(names, expected.accepted)}"]


def describe_results(results: Mapping[str, str]) -> str:
    """Format the first different results of failed checks, each with one of its servers."""
    servers: dict[str, str] = {}
    for server, result in sorted(results.items()):
        servers.setdefault(result, server)
    return "; ".join([f"{server}: {result}" for result, server in servers.items()][:3])


def find_patience(complaint: Finding, expected: ExpectedState) -> float:
    """Return the seconds for which a complaint may last before the change is reverted."""
    declared = look_up(complaint.code)
    patience = FOREVER if declared.patience is None else declared.patience
    if declared.ends_with_election:
        return min(patience, 3 * expected.advert_int + 1.0)
    return patience


def describe_instance(view: View, name: str) -> str:
    """Format the state of a virtual router with the reasons of a FAULT."""
    return f"{view.instances[name]} {view.faults.get(name, '')}".rstrip()


def _engine(before: View, started: View, after: View, expected: ExpectedState) -> Iterator[Finding]:
    if after.engine != expected.engine:
        yield make_finding("no-engine", "", f"the engine {expected.engine} does not run")
    elif after.deaths > started.deaths:
        yield make_finding("process-died", "", f"the engine {expected.engine} died and was started again")
    yield from after.stuck
    if not expected.was_confirmed:
        yield from drop_covered(_list_new_problems(before, after), after.stuck)


def _list_new_problems(before: View, after: View) -> Iterator[Finding]:
    """List the agent's problems that came with the change, and that are declared to revert it."""
    if before.problems is None:
        return  # nothing shows that they are new
    known = {(problem.code, problem.subject) for problem in before.problems}
    # A backup cannot know what the kernel will refuse it as master.
    switched = {name for name, state in before.instances.items() if after.instances.get(name) != state}
    for problem in after.problems or ():
        declared = look_up(problem.code)
        if declared.patience is None or Source.GUARD in declared.sources:
            continue  # the second kind is observed for both engines, with regard to holds and elections
        if (problem.code, problem.subject) not in known and problem.subject not in switched:
            yield problem


def _routers(before: View, after: View, expected: ExpectedState) -> Iterator[Finding]:
    # A director without an engine served nothing, so a FAULT of its first start is no regression.
    for name, state in after.instances.items() if before.engine else ():
        if state != FAULT or before.instances.get(name) == FAULT:
            continue
        # During a hold, only a FAULT with a reason of its own counts.
        reasons = after.faults.get(name, "")
        if reasons or not expected.held:
            yield make_finding("vrrp-fault", name, f"vrrp_instance {name} is in FAULT state {reasons}".rstrip())
    for address in expected.addresses:
        for place, now in sorted(after.holders.items()):
            # Each interface is compared separately, because a host can answer on one interface for an address of
            # another.
            if place.split()[0] == address and _rivals(now) and not _rivals(before.holders.get(place, NOBODY)):
                who = " and ".join(sorted(now))
                yield make_finding(RIVALS, place, f"{place} has two holders: {who}")
        if holders(before, address) and not holders(after, address):
            yield make_finding(ABANDONED, address, f"nobody holds {address} any more")
    for router in () if expected.held else expected.routers:
        was, now = before.adverts.get(router, NOBODY), after.adverts.get(router, NOBODY)
        if len(now) > 1 and len(was) <= 1:
            text = f"virtual router {router} has two masters: {' and '.join(sorted(now))}"
            yield make_finding("adverts-changed", str(router), text)
        elif was and not now:
            yield make_finding("adverts-changed", str(router), f"nobody advertises virtual router {router} any more")


def _scripts(before: View, after: View) -> Iterator[Finding]:
    """A script or check with a weight causes no FAULT, so they are compared by themselves."""
    for name, succeeds in after.scripts.items():
        if not succeeds and before.scripts.get(name):
            yield make_finding("tracker-down", f"script {name}", f"vrrp_script {name} fails, it succeeded before")
    for name, succeeds in after.checks.items():
        if not succeeds and before.checks.get(name):
            yield make_finding("tracker-down", f"check {name}", f"vrrp_track_check {name} fails, it succeeded before")


def _rivals(who: frozenset[str]) -> bool:
    """Whether there are several holders. Directors that share the address by active_active are one."""
    return len({SELF if each.startswith(SHARED_MAC) else each for each in who}) > 1


def holders(view: View, address: str) -> frozenset[str]:
    """The hosts that answer for an address on any interface."""
    return NOBODY.union(*(who for place, who in view.holders.items() if place.split()[0] == address))


def _services(before: View, after: View, expected: ExpectedState) -> Iterator[tuple[Finding, list[str]]]:
    """List the regressions of services that the operator has not accepted, each with the names that would accept it."""
    found = [loss for service in expected.servers for loss in _find_lost_servers(before, after, expected, service)]
    found += [(complaint, [complaint.subject]) for complaint in _find_silent_services(before, after, expected)]
    for new, old in expected.replaces.items():
        fault = _compare_replacement(before, after, expected, new)
        names = acceptance.name_replacement(str(new), str(old), is_protected=expected.is_protected)
        if fault and not acceptance.is_accepted(names, expected.accepted):
            text = f"{old} worked, and {new}, which replaces it, {fault}"
            found.append((make_finding("service-lost", str(new), text), [str(new)]))
    for complaint, names in found:
        if not acceptance.is_accepted([complaint.subject], expected.accepted):
            yield complaint, names


def _compare_replacement(before: View, after: View, expected: ExpectedState, new: ServiceKey) -> str:
    """Say how a new service is worse than the one that it replaces, or return ''.

    A backup's own connections go through its own table, so it can try the service before any client gets there.
    """
    old = expected.replaces[new]
    if not before.up.get(old):
        return ""
    if not after.up.get(new, NOBODY).difference(after.failing.get(new, {})):
        return f"has no server{_explain_loss(after, new, expected.servers[new])}"
    if new.address != old.address:
        is_unowned = holders(before, old.address) and not holders(after, new.address)
        return "is on an address that no host has" if is_unowned else ""
    changes_protocol = new.protocol != old.protocol and new.port == old.port
    if changes_protocol and before.reached.get(old) and not acceptance.is_accepted([str(old)], expected.accepted):
        return f"serves none of its {old.kind} clients"  # its servers may still pass a TCP_CHECK
    is_comparable = (new in expected.direct) == (old in expected.direct) and old not in before.local
    if is_comparable and before.reached.get(old) and after.reached.get(new) is False:
        return "accepts no connection"
    return ""


def _find_lost_servers(
    before: View, after: View, expected: ExpectedState, service: ServiceKey
) -> Iterator[tuple[Finding, list[str]]]:
    """Compare the servers of one service. The name of a server does not accept the loss of the whole service."""
    servers = expected.servers[service]
    failing = after.failing.get(service, {})
    may_leave = NOBODY
    if service in expected.from_dns:
        in_table = before.up.get(service, NOBODY) | after.up.get(service, NOBODY)
        from_dns = in_table - servers - expected.from_dns[service]
        servers, may_leave = servers | from_dns, from_dns.difference(failing)
    had = before.up.get(service, NOBODY) & servers
    have = (after.up.get(service, NOBODY) & servers).difference(failing)
    waiting = after.waiting.get(expected.pools.get(service, ""), NOBODY).difference(failing)
    if failing and not have and not waiting:  # also if failing servers have replaced the working ones
        had |= before.up.get(service, NOBODY) & expected.removed.get(service, NOBODY)
    if had and not have and not (failing and waiting):
        text = f"{service} has no server any more, it had {_format_servers(had)}"
        yield make_finding("no-server", str(service), text + _explain_loss(after, service, servers)), [str(service)]
        return
    lost = frozenset(
        server
        for server in had - have - may_leave
        if not _is_waiting(server, waiting) and not acceptance.is_accepted([server], expected.accepted)
    )
    if lost:
        text = f"{service} lost {_format_servers(lost)}{_explain_loss(after, service, lost)}"
        yield make_finding("server-lost", str(service), text), sorted(lost)


def _explain_loss(view: View, service: ServiceKey, servers: frozenset[str]) -> str:
    """Return the known results of these servers' checks in parentheses, or ''."""
    results = {}
    for server in servers:
        by_engine = view.reasons.get(server) or view.reasons.get(server.rpartition(":")[0].strip("[]"))
        if result := view.failing.get(service, {}).get(server, by_engine):
            results[server] = result
    return f" ({describe_results(results)})" if results else ""


def _find_silent_services(before: View, after: View, expected: ExpectedState) -> Iterator[Finding]:
    local = before.local | after.local
    for probe in expected.probes:
        address = probe.address
        # A director that is also a real server may have answered the probe itself.
        if probe in local or probe in expected.replaces.values():
            continue
        has_it = SELF in holders(after, address)
        moved = (SELF in holders(before, address)) != has_it
        # The director that holds the address of a DR service cannot connect to the service itself, because the real
        # server has the same address. With NAT, it could before the change.
        if has_it and probe in expected.direct:
            continue
        if before.reached.get(probe) and not after.reached.get(probe) and not moved:
            yield make_finding("service-lost", str(probe), f"{address} {probe.port} no longer responds")


def _is_waiting(server: str, waiting: frozenset[str]) -> bool:
    """Whether a server is out of the table only because the primary and the backup servers have changed places."""
    return server in waiting or f"{server.rpartition(':')[0]}:0" in waiting


def list_waiting(services: Iterable[Mapping[str, Any]]) -> dict[str, frozenset[str]]:
    """`View.waiting` from the services in the agent's status."""
    waiting: dict[str, frozenset[str]] = {}
    for service in services:
        if "backup_pool" in service:
            idle = (one for one in service["servers"] if one.get("backup", False) != service["backup_pool"]["in"])
            waiting[service["name"]] = frozenset(ServerKey.parse(one["name"]).endpoint for one in idle if one["alive"])
    return waiting


def _format_servers(servers: frozenset[str]) -> str:
    first = sorted(servers)[:5]
    return ", ".join(first) + (f" and {len(servers) - len(first)} more" if len(servers) > len(first) else "")
