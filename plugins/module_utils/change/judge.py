# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whether a director serves worse after a change than before it; pure.

It compares the state before and after the change, and not with an ideal state. A real server that was down before may
stay down, and real servers that answered ARP for the virtual address before may continue to do so. A new fault
does not count either if it is in a part that the change leaves untouched.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import replace
from typing import TYPE_CHECKING

from ..problems.catalogue import look_up
from ..problems.declaration import FOREVER, Source
from ..problems.finding import Finding, drop_covered, make_finding
from ..segment.frames import SHARED_MAC
from . import acceptance
from .untouched import Untouched
from .views import FAULT, NOBODY, SELF, ExpectedState, View

if TYPE_CHECKING:
    from ..service_key import ServiceKey

RIVALS, ABANDONED = "two-masters", "no-holder"
"""The codes of the complaints about an address with two holders, and with none."""
_OF_ROUTERS = ("vrrp-fault", "tracker-down", "acquire-failed", "unit-failed", ABANDONED)
"""What a change cannot cause if it leaves the routers untouched. It can cause two masters, by a masked password."""
RETRY = (
    "correct the configuration; if the fault has another cause, run the play again:"
    " a fault that exists before a change does not revert it"
)


def complaints(before: View, started: View, after: View, expected: ExpectedState) -> tuple[Finding, ...]:
    """Everything that is worse in `after` than in `before`. started: the first view after the change."""
    return tuple(complaint for complaint, _names in _list_regressions(before, started, after, expected))


def suggest_remedies(before: View, after: View, expected: ExpectedState) -> list[str]:
    """Say how to proceed after a revert, with the value that accepts everything that can be accepted."""
    names = [name for _complaint, names in _list_regressions(before, after, after, expected) for name in names]
    if not names:
        return [RETRY]
    return [f"correct the configuration or repair the servers; {acceptance.format_remedy(names, expected.accepted)}"]


def _list_regressions(
    before: View, started: View, after: View, expected: ExpectedState
) -> Iterator[tuple[Finding, list[str]]]:
    """List what the change may have caused and the operator has not accepted, with the names that would accept it."""
    untouched = expected.untouched
    if expected.held or (not untouched.routers and _list_own(before) != _list_own(after)):
        untouched = Untouched()  # routes and source addresses move with a VIP
    unrelated = set(_OF_ROUTERS) if untouched.routers else set()
    if expected.from_dns and untouched.pools.issuperset(expected.from_dns):
        unrelated.add("dns-failed")
    for complaint in (
        *_engine(before, started, after, expected),
        *_routers(before, after, expected),
        *_scripts(before, after),
    ):
        names = _name_blocks(complaint)
        if complaint.code not in unrelated and not acceptance.is_accepted(names, expected.accepted):
            yield complaint, names
    yield from _services(before, after, replace(expected, untouched=untouched))


def _list_own(view: View) -> set[str]:
    return {place for place, who in view.holders.items() if SELF in who}


def _name_blocks(complaint: Finding) -> list[str]:
    """Return the names that accept a FAULT or a failed tracker. Both can be intended, as on a standby database."""
    if complaint.code == "vrrp-fault":
        return [f"vrrp_instance {complaint.subject}"]
    if complaint.code == "tracker-down":
        kind, _space, name = complaint.subject.partition(" ")
        return [f"vrrp_script {name}" if kind == "script" else f"vrrp_track_check {name}"]
    return []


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
        yield make_finding("no-engine", "", f"the engine {expected.engine} is not running")
    elif after.deaths > started.deaths:
        yield make_finding("process-died", "", f"the engine {expected.engine} died and was started again")
    yield from after.stuck
    if not expected.was_confirmed:
        yield from drop_covered(_list_new_problems(before, after), after.stuck)


def _list_new_problems(before: View, after: View) -> Iterator[Finding]:
    """List the agent's problems that came with the change, and that are declared to revert it."""
    if before.problems is None:
        return  # nothing shows that they are new
    # A backup cannot know what the kernel will refuse it as master.
    switched = {name for name, state in before.instances.items() if after.instances.get(name) != state}
    for problem in drop_covered(after.problems or (), before.problems):
        declared = look_up(problem.code)
        if declared.patience is None or Source.GUARD in declared.sources:
            continue  # the second kind is observed for both engines, with regard to holds and elections
        if problem.subject not in switched:
            yield problem


def _routers(before: View, after: View, expected: ExpectedState) -> Iterator[Finding]:
    # A director without an engine served nothing, so a FAULT of its first start is no regression.
    if before.engine:
        for name, state in after.instances.items():
            if state != FAULT or before.instances.get(name) == FAULT or name in after.replicas:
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
    if expected.held:
        return
    for router in expected.routers:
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
            yield make_finding("tracker-down", f"script {name}", f"vrrp_script {name} fails, but it succeeded before")
    for name, succeeds in after.checks.items():
        if not succeeds and before.checks.get(name):
            yield make_finding(
                "tracker-down", f"check {name}", f"vrrp_track_check {name} fails, but it succeeded before"
            )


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
    if service in expected.untouched.services and not failing:
        return
    may_leave = _list_unrelated_losses(before, after, expected, service)
    if service in expected.from_dns:
        in_table = before.up.get(service, NOBODY) | after.up.get(service, NOBODY)
        from_dns = in_table - servers - expected.from_dns[service]
        servers |= from_dns
        may_leave |= from_dns
    may_leave = may_leave.difference(failing)
    had = before.up.get(service, NOBODY) & servers
    have = (after.up.get(service, NOBODY) & servers).difference(failing)
    waiting = after.waiting.get(expected.pools.get(service, ""), NOBODY).difference(failing)
    if failing and not have and not waiting:  # also if failing servers have replaced the working ones
        had |= before.up.get(service, NOBODY) & expected.removed.get(service, NOBODY)
    if had and not have and not (failing and waiting):
        text = f"{service} has no server any more; before the change it had {_format_servers(had)}"
        yield make_finding("no-server", str(service), text + _explain_loss(after, service, servers)), [str(service)]
        return
    lost = frozenset(
        server
        for server in had - have - may_leave
        if not _is_among(server, waiting) and not acceptance.is_accepted([server], expected.accepted)
    )
    if lost:
        text = f"{service} lost {_format_servers(lost)}{_explain_loss(after, service, lost)}"
        yield make_finding("server-lost", str(service), text), sorted(lost)


def _list_unrelated_losses(before: View, after: View, expected: ExpectedState, service: ServiceKey) -> frozenset[str]:
    """Return the servers that may leave the table for a reason other than the change."""
    unrelated = set(expected.untouched.servers.get(service, NOBODY))
    if service in expected.untouched.servers:  # otherwise the change may have cut the path of both checks
        unrelated |= after.dead.get(service, NOBODY)
    for server in expected.servers[service]:
        if _is_among(server, before.flapping) or after.reasons.get(server) == "drained":
            unrelated.add(server)
    return frozenset(unrelated)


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
        if probe in expected.untouched.services:
            continue
        has_it = SELF in holders(after, address)
        moved = (SELF in holders(before, address)) != has_it
        # The director that holds the address of a DR service cannot connect to the service itself, because the real
        # server has the same address. With NAT, it could before the change.
        if has_it and probe in expected.direct:
            continue
        if before.reached.get(probe) and not after.reached.get(probe) and not moved:
            yield make_finding("service-lost", str(probe), f"{address} {probe.port} no longer responds")


def _is_among(server: str, servers: frozenset[str]) -> bool:
    """Return whether a server of the table is one of the agent's, where the port 0 stands for that of the service."""
    return server in servers or f"{server.rpartition(':')[0]}:0" in servers


def _format_servers(servers: frozenset[str]) -> str:
    first = sorted(servers)[:5]
    return ", ".join(first) + (f" and {len(servers) - len(first)} more" if len(servers) > len(first) else "")
