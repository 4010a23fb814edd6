# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a schedule and checks the guarantees, by what the clients get."""

from __future__ import annotations

import functools
import math
from collections import Counter
from dataclasses import dataclass, field

from lvs_agent.peers.partition_filter import BRIEF_DELAY, DELAY
from lvs_agent.peers.yielding import HOLD_DOWN
from lvs_agent.vrrp.planned import LOWEST_PRIORITY

from ..directors.files import VIP
from . import faults
from .site import DELAY_LOOP, DETECTION_TIME, MISSING_KEY, POOLS, TIMEOUT, find_priority
from .world import SHARED_MAC, STEP, BrokenGuaranteeError, World

SERVICE_BOUND = 10.0
"""Seconds after a fault began or ended in which all clients are served again, even if faults last."""
YIELD_BOUND = 20.0
"""Seconds in which a director that cannot forward has yielded; with nopreempt that takes its next offer."""
TRIAL_BOUND = 3.0
"""Seconds for the trial and the handover, once the better director no longer counts as flapping."""
CONVERGENCE_BOUND = 15.0
"""Seconds after the last fault ended in which the cluster is as configured."""
_SITE_FIELDS = ("shared", "preempt", "pings", "advert_int", "linked", "services", "feature")


@dataclass
class Run:
    world: World
    changed_at: float = 0.0
    longest_outage: float = 0.0
    yielding: set = field(default_factory=set)
    yield_counts: Counter = field(default_factory=Counter)
    stuck_at: dict = field(default_factory=dict)
    """By director: when the results of its checks last could not reach its peers process."""
    had_two_holders: bool = False
    """At the previous look."""


def run(schedule, **options) -> Run:
    """Raises BrokenGuaranteeError. The options are those of a World."""
    site = {word: getattr(schedule, word) for word in _SITE_FIELDS}
    with World(schedule.seed, schedule.directors, **site, **options) as world:
        state = _run_faults(world, schedule)
        if schedule.feature == "acquire":
            _check_provider(world)
        if schedule.feature == "ledger":
            _check_ledgers(world)
    return state


def _run_faults(world, schedule) -> Run:
    state, active = Run(world), set()

    def begin(fault):
        identity = (fault.kind, fault.director)
        if fault.director in world.machines and identity not in active:
            active.add(identity)
            world.note(f"{identity} begins")
            state.changed_at = world.now
            undo = faults.BY_NAME[fault.kind](world, fault.director, fault.other) or tuple
            world.at(world.now + fault.duration, lambda: end(identity, undo))

    def end(identity, undo):
        active.remove(identity)
        world.note(f"{identity} ends")
        state.changed_at = world.now
        undo()
        world.check_answers()

    for fault in schedule.faults:
        world.at(fault.at, functools.partial(begin, fault))
    until = max((fault.at + fault.duration for fault in schedule.faults), default=0.0) + CONVERGENCE_BOUND
    while world.now < until + _find_hold_down(state):
        world.run(STEP)
        world.check_answers()
        if schedule.services:
            _check_yields(state)
        _check_service(state)
        if schedule.keeps_connections:
            world.use_connections()
            _require(not world.lost, f"connections: reset by {world.lost[:1]}")
    _check_convergence(world)
    return state


def _find_hold_down(state):
    """The seconds that a director may still yield after its back end is repaired."""
    count = max(state.yield_counts.values(), default=0)
    return count and DELAY_LOOP + HOLD_DOWN * 2 ** (count - 1)


def find_violation(schedule) -> str:
    try:
        run(schedule, quiet=True)
    except BrokenGuaranteeError as error:
        return str(error)
    return ""


def _require(condition, message):
    if not condition:
        raise BrokenGuaranteeError(message)


def _find_unserved(world):
    """The MAC addresses that the gateway has or may get by ARP, and with which a client is not answered."""
    macs = {world.neighbour} | {each.mac for each in world.list_reachable() if each.holds(VIP)}
    return sorted(str(mac) for mac in macs if not world.are_all_answered(mac))


def _check_yields(state):
    """A failure of the servers, whenever each director notices it, is no reason to yield."""
    world = state.world
    for machine in world.directors:
        if not (machine.forwards and machine.has_ipvs):
            machine.troubled_at = world.now
        if machine.is_stuck("parent", "checker"):
            state.stuck_at[machine] = world.now
        if machine.peek("peers", "problems") is None:
            continue
        yields = "serves-less" in machine.list_codes("peers")
        if yields and machine not in state.yielding:
            state.yielding.add(machine)
            state.yield_counts[machine] += 1
            excused_at = max(machine.troubled_at + TIMEOUT, state.stuck_at.get(machine, -math.inf))
            is_needed = world.now - STEP <= excused_at + 1.0
            _require(is_needed, f"needless: {machine} yields at {world.now:.1f} without a fault of its own")
        elif not yields and machine in state.yielding:
            state.yielding.remove(machine)
            state.changed_at = world.now  # for the clients, that is the end of its fault


def _is_vrrp_lost(machine):
    process = machine.find_process("vrrp")
    return (process and process.hangs) or (machine.is_stuck("vrrp") and machine.is_stuck("parent"))


def _check_service(state):
    """Wherever plain VRRP would serve, and where the parent can replace a stopped VRRP process."""
    world = state.world
    if world.is_lossy or any(map(_is_vrrp_lost, world.machines.values())) or not world.list_reachable():
        state.changed_at = world.now
        return
    elapsed = world.now - state.changed_at
    if elapsed > state.longest_outage and (unserved := _find_unserved(world)):
        state.longest_outage = elapsed
        _require(elapsed < SERVICE_BOUND, f"service: clients of {unserved} are not answered at {world.now:.1f}")
    if elapsed >= SERVICE_BOUND:
        _check_holders(state)
        _check_status(world)
    if world.site.services and elapsed >= DETECTION_TIME + SERVICE_BOUND:
        _check_comparison(world)
    if elapsed >= YIELD_BOUND:
        _check_ability(world)
        _check_standby(world)
        _check_floor(world)


def _check_holders(state):
    """One director has the address, and each master its route. A planned switch has two holders for a moment."""
    world = state.world
    holders = [each for each in world.list_reachable() if each.holds(VIP)]
    has_one = len(holders) == 1 or (holders and not state.had_two_holders)
    _require(has_one or world.site.shared, f"holders: {holders} at {world.now:.1f}")
    state.had_two_holders = len(holders) > 1
    for each in world.list_reachable():
        is_right = bool(each.kernel.routes) is (each.state == "MASTER")
        _require(is_right, f"kernel: the route of {each} is wrong at {world.now:.1f}")


def _has_takeover(machines):
    return any(each.asked == "takeover" for each in machines)


def _check_ability(world):
    """No client goes to a director without ip_vs while another could serve it, unless the operator wants that."""
    machines = world.list_reachable()
    unable = {each.name for each in machines if not (each.has_ipvs or each.is_stuck("parent"))}
    if unable and any(each.has_ipvs and not each.asked for each in machines) and not _has_takeover(machines):
        wrong = sorted(world.find_serving() & unable)
        _require(not wrong, f"ability: {wrong} cannot forward at {world.now:.1f}")


def _has_priority(machine):
    return machine.instance["effective_priority"] > LOWEST_PRIORITY


def _check_standby(world):
    """A director in standby is not master while a backup that could serve has a higher priority, also with nopreempt."""
    machines = world.list_reachable()
    for machine in machines:
        if machine.asked == "standby" and machine.state == "MASTER" and not machine.is_stuck("parent"):
            backups = [each for each in machines if each.state == "BACKUP" and _has_priority(each)]
            able = [each for each in backups if "serves-less" not in each.list_codes("peers") or each.list_servable()]
            _require(not able, f"standby: {machine} is master at {world.now:.1f}")


def _check_floor(world):
    """Without the link too, a master that reaches no server of its tracked service yields to a backup that does."""
    machines = world.list_reachable()
    if world.site.feature != "floor" or any(each.is_stuck("parent") for each in machines) or _has_takeover(machines):
        return
    able = any(80 in each.list_servable() and _has_priority(each) for each in machines)
    for each in machines:
        is_wrong = able and not any(map(each.reaches, POOLS[80])) and each.state == "MASTER"
        _require(not is_wrong, f"floor: {each} is master at {world.now:.1f}")


def _check_comparison(world):
    """No client goes to a director while a linked one could serve more, and a director that yields says so."""
    machines = world.list_reachable()
    if (
        any(each.is_stuck("parent", "peers") for each in machines)
        or world.dead_servers.flapping
        or _has_takeover(machines)
    ):
        return
    serving = world.find_serving()
    for machine in machines:
        if {"yields", "serves-less"}.intersection(machine.instance["priority_reasons"]):
            is_shown = "serves-less" in machine.list_codes("peers")
            _require(is_shown, f"status: {machine} yields and is clean at {world.now:.1f}")
        if machine.name in serving:
            better = [each for each in machines if _is_better(world, each, machine)]
            _require(not better, f"comparison: {machine} has clients, not {better}, at {world.now:.1f}")


def _is_better(world, machine, other):
    is_linked = world.is_link_open(other, machine) and machine.site.key != MISSING_KEY
    if not (is_linked and other.list_servable() < machine.list_servable()):
        return False
    is_ready = machine.has_ipvs and not machine.asked and not machine.peek("peers")["gives_way"]
    return is_ready and world.now - machine.flapped_at > TRIAL_BOUND


def _check_status(world):
    """A director that does not take its part, or lacks a link, says so."""
    for machine in world.machines.values():
        report = machine.peek("peers")
        if report is None or machine.is_stuck("parent", "peers") or machine.unplugged:
            continue
        for other in world.directors:
            if other is not machine and not world.is_link_open(machine, other):
                trouble = report["directors"][other.addresses["eth0"]]["trouble"]
                _require(trouble, f"status: {machine} is silent about {other} at {world.now:.1f}")
        if world.site.shared and not machine.accepted and machine.state != "FAULT":
            share = report["shares"][VIP]
            shown = share["trouble"] or share["drained"] or machine.peek("vrrp")["fallback"] or report["waits_for"]
            shown = shown or "last-resort" in machine.list_codes("vrrp") or "serves-less" in machine.list_codes("peers")
            silent = any(director["trouble"] for director in report["directors"].values())
            _require(shown or silent, f"status: {machine} accepts nobody and is clean at {world.now:.1f}")


def _check_provider(world):
    """In the end the provider sends to the master, and no director reports a problem."""
    masters = world.list_masters()
    _require(masters == [world.target], f"provider: it sends to {world.target}, not to {masters}")
    codes = [code for each in world.directors for code in each.list_codes("vrrp")]
    _require(not codes, f"provider: {codes} remain")


def _check_ledgers(world):
    """In the end all have the same drains and weights. A last command wins if its director knew the earlier ones."""
    first, *others = world.read_settings().values()
    _require(all(other == first for other in others), f"ledger: {world.read_settings()}")
    for key, (setting, knew_all) in {key: rest for key, *rest in world.commands}.items():
        _require(first.get(key) == setting or not knew_all, f"ledger: {key} is {first.get(key)}, not {setting}")


def _check_convergence(world):
    states = {each: (each.state, each.instance["effective_priority"]) for each in world.directors}
    masters, site = world.list_masters(), world.site
    _require(masters == ["d1"] if site.preempt else len(masters) == 1, f"convergence: {states}")
    _require(all(states[each][1] == find_priority(each.number) for each in states), f"convergence: {states}")
    _require(world.neighbour == (SHARED_MAC if site.shared else masters[0]), f"convergence: ARP has {world.neighbour}")
    _require(not _find_unserved(world), "convergence: clients are not answered")
    for name, machine in world.nodes.items():
        if site.shared:
            has_part = machine.accepted and not machine.peek("vrrp")["fallback"]
        else:
            has_part = machine.holds(VIP) is (name in masters)
        _require(has_part, f"convergence: {name} does not have its part")
        delays = [getattr(rules, "delay", None) for rules, _since in machine.kernel.filters.values()]
        _require(delays == _list_delays(site, name in masters), f"convergence: {name} has the packet filters {delays}")


def _list_delays(site, is_master):
    """Of the guard that a director keeps without any fault."""
    if site.shared or not site.linked:
        return []
    if not is_master:
        return [DELAY]
    return [BRIEF_DELAY] if site.advert_int < 1 else []
