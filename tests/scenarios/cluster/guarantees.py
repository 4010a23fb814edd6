# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a schedule and checks the guarantees, by what the clients get."""

from __future__ import annotations

import functools
from dataclasses import dataclass

from lvs_agent.peers.ability import Health
from lvs_agent.peers.yielding import HOLD_DOWN
from lvs_agent.peers_process import status
from lvs_agent.vrrp.planned import STANDBY, TAKEOVER
from lvs_agent.vrrp.router import State

from . import faults
from .checker import DELAY_LOOP, DETECTION_TIME
from .machine import SHARED_MAC, VIP
from .world import CLIENTS, STEP, BrokenGuaranteeError, Cluster, simulated_sockets

SERVICE_BOUND = 10.0
"""Seconds after a fault began or ended in which all clients are served again, even if faults last."""
YIELD_BOUND = 20.0
"""Seconds in which a director that cannot forward has yielded; with nopreempt that takes its next offer."""
CONVERGENCE_BOUND = 15.0
"""Seconds after the last fault ended in which the cluster is as configured."""


@dataclass
class Run:
    world: Cluster
    changed_at: float = 0.0
    longest_outage: float = 0.0


def run(schedule) -> Run:
    """Raises BrokenGuaranteeError."""
    with simulated_sockets():
        return run_simulated(schedule)


def run_simulated(schedule) -> Run:
    """As `run`, inside `simulated_sockets`."""
    options = {
        word: getattr(schedule, word) for word in ("shared", "preempt", "pings", "advert_int", "linked", "services")
    }
    world = Cluster(schedule.seed, schedule.directors, **options)
    state, active = Run(world), set()

    def begin(fault):
        identity = (fault.kind, fault.director)
        if fault.director in world.machines and identity not in active:
            active.add(identity)
            state.changed_at = world.now
            undo = faults.BY_NAME[fault.kind](world, fault.director, fault.other) or tuple
            world.at(world.now + fault.duration, lambda: end(identity, undo))

    def end(identity, undo):
        active.remove(identity)
        state.changed_at = world.now
        undo()
        world.check_answers()

    for name in world.nodes:
        world.boot(name)
    for fault in schedule.faults:
        world.at(fault.at, functools.partial(begin, fault))
    until = max((fault.at + fault.duration for fault in schedule.faults), default=0.0) + CONVERGENCE_BOUND
    while world.now < until + _find_hold_down(world):
        world.run(world.now + STEP)
        world.check_answers()
        _check_service(state)
        if schedule.keeps_connections:
            world.use_connections()
            _require(not world.lost, f"connections: reset by {world.lost[:1]}")
    _check_convergence(world)
    return state


def _find_hold_down(world):
    """The seconds that a director may still yield after its back end is repaired."""
    count = max(map(len, world.back_end.yielded_at.values()))
    return count and DELAY_LOOP + HOLD_DOWN * 2 ** (count - 1)


def find_violation(schedule) -> str:
    try:
        run(schedule)
    except BrokenGuaranteeError as error:
        return str(error)
    return ""


def _require(condition, message):
    if not condition:
        raise BrokenGuaranteeError(message)


def _find_unserved(world):
    """The MAC addresses that the gateway has or may get by ARP, and with which a client is not answered."""
    holders = [
        each.kernel for name, each in world.machines.items() if world.is_reachable(name) and each.kernel.has_address
    ]
    macs = {world.neighbour} | {kernel.mac for kernel in holders}
    return sorted(str(mac) for mac in macs if not world.are_all_answered(mac))


def _check_service(state):
    """Wherever plain VRRP would serve, and where the parent can replace a stopped VRRP process."""
    world = state.world
    stuck = any(
        world.nodes[name].paused and (machine.parent.stopped or machine.vrrp not in world.watched)
        for name, machine in world.machines.items()
    )
    if world.loss or world.deaf or stuck or not any(map(world.is_reachable, world.machines)):
        state.changed_at = world.now
        return
    elapsed = world.now - max(state.changed_at, world.back_end.released_at)
    if elapsed > state.longest_outage and (unserved := _find_unserved(world)):
        state.longest_outage = elapsed
        _require(elapsed < SERVICE_BOUND, f"service: clients of {unserved} are not answered at {world.now:.1f}")
    if elapsed >= SERVICE_BOUND:
        _check_holders(world)
        _check_status(world)
    if world.services and elapsed >= DETECTION_TIME + SERVICE_BOUND:
        _check_comparison(world)
    if elapsed >= YIELD_BOUND:
        _check_ability(world)
        _check_standby(world)


def _check_holders(world):
    """One director has the address, and each master its route. A planned takeover has two holders for a moment."""
    kernels = {name: each.kernel for name, each in world.machines.items() if world.is_reachable(name)}
    holders = [name for name, kernel in kernels.items() if kernel.has_address]
    settled = [name for name in holders if world.now >= (world.routers[name].settle_at or 0.0)]
    _require(world.shared or (holders and len(settled) <= 1), f"holders: {holders} at {world.now:.1f}")
    for name, kernel in kernels.items():
        is_master = world.routers[name].state is State.MASTER
        _require(kernel.has_route is is_master, f"kernel: the route of {name} is wrong at {world.now:.1f}")


def _check_ability(world):
    """No client goes to a director without ip_vs while another could serve it, unless the operator wants that."""
    machines = [each for name, each in world.machines.items() if world.is_reachable(name)]
    unable = {each.name for each in machines if not (each.kernel.has_ipvs or each.parent.stopped)}
    if not unable or not any(each.kernel.has_ipvs and not each.is_requested(each.name) for each in machines):
        return
    if not any(each.router.planned == TAKEOVER for each in machines):
        answering = {name for cell in CLIENTS for name in world.find_answering(cell, world.neighbour)}
        _require(not answering & unable, f"ability: {sorted(answering & unable)} cannot forward at {world.now:.1f}")


def _check_standby(world):
    """A director in standby is not master while a backup could preempt it."""
    routers = {name: world.routers[name] for name in world.machines if world.is_reachable(name)}
    able = [name for name, router in routers.items() if router.state is State.BACKUP and router.priority > STANDBY]
    for name, router in routers.items():
        if world.preempt and able and world.standbys[name] and not world.machines[name].parent.stopped:
            _require(router.state is not State.MASTER, f"standby: {name} is master at {world.now:.1f}")


def _check_comparison(world):
    """No client goes to a director while a linked one could serve more, and a director that yields says so."""
    machines = [each for name, each in world.machines.items() if world.is_reachable(name)]
    stuck = any(each.parent.stopped or each.peers.loop.stopped or not each.peers.loop.alive for each in machines)
    if stuck or world.back_end.flapping or any(each.router.planned == TAKEOVER for each in machines):
        return
    answering = {name for cell in CLIENTS for name in world.find_answering(cell, world.neighbour)}
    for machine in machines:
        is_silent = machine.last_resort.decision.instances and not list(machine.peers.comparison.list_problems())
        _require(not is_silent, f"status: {machine.name} yields and is clean at {world.now:.1f}")
        if machine.name in answering:
            better = [each.name for each in machines if _is_better(world, each, machine.name)]
            _require(not better, f"comparison: {machine.name} has clients, not {better}, at {world.now:.1f}")


def _is_better(world, machine, name):
    is_linked = world.linked and world.is_link_open(name, machine.name) and world.keys[name] == world.keys[machine.name]
    serves_more = world.back_end.list_served(name) < world.back_end.list_served(machine.name)
    if not (is_linked and world.keys[name] and serves_more):
        return False
    is_ready = machine.kernel.has_ipvs and not machine.is_requested(machine.name) and not machine.peers.reach.gives_way
    return is_ready and Health.FLAPPING not in machine.peers.comparison.report.services.values()


def _check_status(world):
    """A director that does not take its part, or lacks a link, says so."""
    for name, machine in world.machines.items():
        loop = machine.peers.loop
        if not loop.alive or loop.stopped or machine.router.state is State.FAULT or machine.parent.stopped:
            continue
        report = status.report(machine.peers)
        for other, director in report["directors"].items():
            linked = world.is_link_open(name, other) and world.keys[name] == world.keys[other]
            _require(linked or director["trouble"], f"status: {name} is silent about {other} at {world.now:.1f}")
        if world.shared and not machine.kernel.accepted:
            share = report["shares"][VIP]
            shown = share["trouble"] or share["drained"] or machine.shared.status() or report["waits_for"]
            shown = shown or machine.last_resort.list_problems() or list(machine.peers.comparison.list_problems())
            silent = any(director["trouble"] for director in report["directors"].values())
            _require(shown or silent, f"status: {name} accepts nobody and is clean at {world.now:.1f}")


def _check_convergence(world):
    states = {name: (router.state.value, router.priority) for name, router in world.routers.items()}
    masters = [name for name, (state, _priority) in states.items() if state == "MASTER"]
    _require(masters == ["d1"] if world.preempt else len(masters) == 1, f"convergence: {states}")
    _require(
        all(states[name][1] == node.settings.priority for name, node in world.nodes.items()), f"convergence: {states}"
    )
    _require(world.neighbour == (SHARED_MAC if world.shared else masters[0]), f"convergence: ARP has {world.neighbour}")
    _require(not _find_unserved(world), "convergence: clients are not answered")
    for name, machine in world.machines.items():
        kernel = machine.kernel
        right = (
            kernel.accepted and not machine.shared.status() if world.shared else kernel.has_address is (name in masters)
        )
        _require(right, f"convergence: {name} does not have its part")
        _require(not kernel.filters, f"convergence: {name} keeps a packet filter")
