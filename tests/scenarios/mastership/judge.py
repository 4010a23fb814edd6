# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares a run with the peer link to the same run with plain VRRP. docs/failover.md has the guarantees.

Each rule yields its violations, whose first word names the rule.
"""

from ..directors.files import VIP
from . import faults
from .runs import APPLICATION, WARM_UP, Run

FAILOVER_WAIT = 5.0
"""Seconds by which the link may delay a failover."""
SETTLING_TIME = 20.0
"""Seconds after a fault in which checks, lookups and the comparison with the kernel notice it, and the VIP moves."""
FUTILE_MOVES = 6
"""The most moves that a fault which follows the VIP may add."""
ROLE_DELAY = 2.0
"""Seconds in which a check of a role fails twice, also in a process that has just started."""
_FAILING_OPEN = {"fail_health", "fail_all_health", "standby", "cut_link", "restart", *faults.LOSING_ADVERTS}
"""Faults that put no director into FAULT, and stop none."""
_PARTING = {"isolate", "unplug", "replug", "pause", "freeze_child", *faults.LOSING_ADVERTS}
"""Faults that silence a host on which the units go on running."""


def find_violation(schedule):
    """Return the first violation, or ''."""
    linked = Run(schedule).record()
    return compare(linked, Run(schedule, linked).record())


def compare(linked, plain):
    if "run" in linked.site.features:  # a demotion makes the two runs part for good, so each is judged by itself
        return next((violation for run in (linked, plain) for violation in _check_units(run)), "")
    of_masters = (_check_roles, _check_masters, _check_fail_open, _check_moves, _check_failovers, _check_holders)
    for rule in (*of_masters, _check_services, _check_status, _check_repair, _check_lost_adverts):
        for violation in rule(linked, plain):
            return violation
    return ""


def _find_stretches(samples, limit):
    """samples: (time, whether something is wrong). Yield the start of each stretch that is wrong for over `limit` s."""
    since = None
    for time, is_wrong in samples:
        since = (time if since is None else since) if is_wrong else None
        if since is not None and time - since > limit:
            yield since
            since = None


def _check_roles(linked, plain):
    """No offer, lease, takeover or copy of an advert puts the VIP on a replica."""
    for run in (linked, plain):
        for director in run.cluster.directors:
            samples = ((sample.time, director.name in sample.replicas) for sample in run.samples)
            for since in _find_stretches(samples, ROLE_DELAY):
                yield f"replica: {director} has the VIP from {since:.1f}, although its check of a role fails"


def _check_units(run):
    """They run on one host, which has the VIP; and they serve in the end if a host is able."""
    hosts, drawn = run.cluster.directors, run.schedule.faults
    is_parted = any(fault.kind in _PARTING for fault in drawn)
    yield from (text for host in hosts for text in host.unit_violations if not (is_parted and text.startswith("twice")))
    if len(run.holders[VIP]) > 1:
        yield f"split: {run.holders[VIP]} hold the VIP"
    able = [host for host in hosts if host.name in run.problems and _is_able(host)]
    able = [host for host in able if not (host.lost_servers and "quorum_of" in run.site.features)]
    if able and APPLICATION not in run.samples[-1].served:
        yield f"idle: {able} could serve, and nobody does"
    if APPLICATION not in run.samples[-1].served and run.problems and not any(run.problems.values()):
        yield "green: no director has a problem, and the units do not serve"
    allowed = 2 * len(run.events) + FUTILE_MOVES * len(hosts) // 2
    if len(moves := run.list_moves(VIP)) > allowed:
        yield f"circles: the VIP moves {len(moves)} times"


def _is_able(host):
    return not (
        host.unit_faults - {"slow"} or host.health_faults or host.failing_scripts or host.is_replica or host.isolated
    )


def _check_masters(linked, plain):
    """With the link, another director may be master, so its failure may need a failover that plain VRRP does not.

    A sync group leaves a NAT gateway on a master that has lost that network, so gateways count only by their services.
    """
    for address in {service.vip: None for service in linked.site.list_services()}:
        samples, last_event = [], WARM_UP
        for ours, theirs in zip(linked.samples, plain.samples):
            before, last_event = last_event, max(at for at in linked.events if at <= ours.time)
            is_wrong = ours.receivers[address] is None and theirs.receivers[address] is not None
            samples.append((ours.time, is_wrong and last_event == before))
        for since in _find_stretches(samples, FAILOVER_WAIT):
            yield f"masterless: from {since:.1f}, only plain VRRP has a master for {address}"


def _check_fail_open(linked, plain):
    """Both runs have the check of health, so only a rule without a comparison shows that it fails open."""
    kinds = {fault.kind for fault in linked.schedule.faults}
    if kinds <= _FAILING_OPEN:
        for sample in (*linked.samples, *plain.samples):
            if sample.receivers[VIP] is None:
                yield f"closed: no director has the VIP at {sample.time:.1f}, although all checks fail open"


def _check_lost_adverts(linked, _plain):
    """A working link on the VIP's network leaves one master, and the directors say what they depend on."""
    site, drawn = linked.site, linked.schedule.faults
    lasting = {fault.kind for fault in drawn if fault.duration is None}
    is_carried = "back_link" not in site.features and site.layout not in ("nat", "nat_one_gateway")
    if not is_carried or lasting.isdisjoint(faults.LOSING_ADVERTS) or linked.unlinked:
        return
    if len(linked.holders[VIP]) > 1:
        yield f"unhealed: {linked.holders[VIP]} hold the VIP, although the link works on its network"
    is_lost = all("adverts" in director.dropped for director in linked.cluster.directors)
    if is_lost and not any(linked.problems.values()):
        yield "green: no director has a problem, and no advert passes"


def _check_services(linked, plain):
    """A service that only some files have is not compared, nor one whose drain the link spreads."""
    for name in (*(service.name for service in linked.site.list_services()), APPLICATION):
        since = WARM_UP
        for ours, theirs in zip(linked.samples, plain.samples):
            if name not in theirs.served - theirs.excused - ours.served or _may_stay(linked, plain, ours, theirs):
                since = ours.time
            elif ours.time - max(since, *(at for at in linked.events if at <= ours.time)) > SETTLING_TIME:
                yield f"unserved: from {since:.1f} to {ours.time:.1f}, only plain VRRP serves {name}"


def _may_stay(linked, plain, ours, theirs):
    """The exception for files that prefer no director: a failover has elected another, which is not known to be worse."""
    if {"nopreempt", "equal"}.isdisjoint(linked.site.features) or None in ours.receivers.values():
        return False
    has_failed_over = any(move.time <= ours.time for address in ours.receivers for move in plain.list_moves(address))
    has_lost_node = any(fault.kind == "lose_ping_node" for fault in linked.schedule.faults)
    return (has_failed_over or has_lost_node) and bool(ours.served - theirs.served or linked.unlinked)


def _check_failovers(linked, plain):
    for address in linked.site.list_addresses():
        for move in plain.list_moves(address):
            if not _is_failover(plain, address, move) or _may_go_unnoticed(plain, move):
                continue
            if any(_is_useless(linked, plain, address, move, delay) for delay in (0, FAILOVER_WAIT)):
                continue
            ours, theirs = (_list_receivers(run, address, move.time) for run in (linked, plain))
            if theirs == {move.destination} and ours <= {move.source, None} and not _is_needed(linked, plain, move):
                yield f"late: only plain VRRP moves {address} from {move.source} at {move.time:.1f}"


def _is_needed(linked, plain, move):
    """The exception for a master in standby: it stays while its successor would serve less."""
    stands_by = any((each.kind, f"d{each.director}") == ("standby", move.source) for each in linked.schedule.faults)
    pairs = zip(linked.samples, plain.samples)
    return stands_by and any(ours.served > theirs.served for ours, theirs in pairs if theirs.time == move.time)


def _is_useless(linked, plain, address, move, delay):
    """The exception for a successor whose tracking fails too, so that the move would repair nothing.

    One that has just started finds that out only after the move.
    """
    sender = move.destination, int(address.rpartition(".")[2])
    priorities, shared = [], {APPLICATION, *(service.name for service in linked.site.list_services())}
    for advert in plain.cluster.adverts:
        if (advert.director.name, advert.vrid) == sender and advert.time <= move.time + delay:
            priorities.append(advert.priority)
    if not priorities or priorities[-1] >= plain.site.find_priority(int(move.destination[1:]), address):
        return False
    for ours, theirs in zip(linked.samples, plain.samples):
        is_worse = ours.receivers[address] is None or not ours.served >= theirs.served & shared
        if is_worse and move.time <= ours.time <= move.time + FAILOVER_WAIT:
            return False
    return True


def _may_go_unnoticed(run, move):
    """Whether a fault ends so soon that the tracked quorum depends on the moments of the checks, which the link shifts.

    One that follows the VIP ends at each move. The file's own tracking then moves the VIP for ever, in both runs.
    """
    if "quorum_of" in run.site.features and any(fault.kind == "follow_vip" for fault in run.schedule.faults):
        return True
    ends = (WARM_UP + fault.at + fault.duration for fault in run.schedule.faults if fault.duration is not None)
    return "quorum_of" in run.site.features and any(abs(end - move.time) < FAILOVER_WAIT for end in ends)


def _list_receivers(run, address, since):
    return {sample.receivers[address] for sample in run.samples if since <= sample.time <= since + FAILOVER_WAIT}


def _is_failover(run, address, move):
    """Whether the master fell silent or lowered its priority. Otherwise it is a failback, which the link may delay."""
    for fault in run.schedule.faults:
        if fault.kind == "takeover" and fault.duration and 0 <= move.time - WARM_UP - fault.at - fault.duration < 1.5:
            return False  # the end of a takeover hands back by priority 0
    vrid = int(address.rpartition(".")[2])
    adverts = [each for each in run.cluster.adverts if (each.director.name, each.vrid) == (move.source, vrid)]
    recent = [each.priority for each in adverts if move.time - 1.4 < each.time <= move.time]
    return not recent or recent[-1] < run.site.find_priority(int(move.source[1:]), address)


def _check_moves(linked, plain):
    drawn = linked.schedule.faults
    allowed = 2 * (len(linked.events) - 1) + FUTILE_MOVES * any(fault.kind == "follow_vip" for fault in drawn)
    equal_until = WARM_UP + min((fault.at for fault in drawn if fault.kind not in faults.HARMLESS), default=1e9)
    for address in linked.site.list_addresses():
        ours, theirs = linked.list_moves(address), plain.list_moves(address)
        if len(ours) > len(theirs) + allowed:
            yield f"restless: {address} moves {len(ours)} times, with plain VRRP {len(theirs)} times"
        if ours and ours[0].time < equal_until and "quorum_of" not in linked.site.features and not theirs:
            yield f"needless: {address} moves at {ours[0].time:.1f}, although no director is better than another"


def _check_holders(linked, plain):
    for address, holders in linked.holders.items():
        if len(holders) > max(1, len(plain.holders[address])):
            yield f"split: {holders} hold {address}"


def _check_status(linked, _plain):
    for one, other in linked.unlinked:
        if "director-silent" not in linked.problems[one]:
            yield f"green: {one} does not report that it has no link to {other}"
    if linked.loses_connections:
        yield "green: no director has a problem, and a failback loses connections"
    if linked.problems and not any(linked.problems.values()):
        for name in _list_unserved(linked):
            yield f"green: no director has a problem, and {name} is not served"


def _check_repair(linked, _plain):
    """A link that did nothing would pass the other rules."""
    drawn = linked.schedule.faults
    if any(each.kind == "follow_vip" for each in drawn):
        return  # the pause after its futile moves outlasts the run
    lasting = {
        (each.kind, each.director) for each in drawn if each.duration is None and each.kind not in faults.MOMENTARY
    }
    if len(lasting) == 1 and min(lasting)[0] == "lose_path" and linked.site.layout not in ("nat", "nat_one_gateway"):
        for name in _list_unserved(linked):
            yield f"unrepaired: only one director has lost its path, and {name} is not served"


def _list_unserved(run):
    last = run.samples[-1]
    return [service.name for service in run.site.list_services() if service.name not in last.served | last.excused]
