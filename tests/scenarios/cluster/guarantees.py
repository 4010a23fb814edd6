# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a schedule and checks the guarantees, by what the clients get."""

from __future__ import annotations

import functools
import tempfile
from dataclasses import dataclass
from pathlib import Path
from unittest import mock

from lvs_agent.peers.ability import Health
from lvs_agent.peers.yielding import HOLD_DOWN
from lvs_agent.peers_process import status
from lvs_agent.vrrp import acquisition
from lvs_agent.vrrp.planned import BRIEF, STANDBY, TAKEOVER
from lvs_agent.vrrp.router import State

from . import faults
from .acquiring import SHORT_TIMES, Cloud
from .checker import DELAY_LOOP, DETECTION_TIME, POOLS
from .ledgers import LedgerCluster, unsynced_files
from .machine import SHARED_MAC, VIP
from .world import CLIENTS, STEP, BrokenGuaranteeError, Cluster, simulated_sockets

SERVICE_BOUND = 10.0
"""Seconds after a fault began or ended in which all clients are served again, even if faults last."""
YIELD_BOUND = 20.0
"""Seconds in which a director that cannot forward has yielded; with nopreempt that takes its next offer."""
TRIAL_BOUND = 3.0
"""Seconds for the trial and the handover, once the better director no longer counts as flapping."""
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
    if schedule.feature == "acquire":
        with mock.patch.multiple(acquisition, **SHORT_TIMES):
            state = _run_faults(Cloud(schedule.seed, schedule.directors, **options), schedule)
        _check_provider(state.world)
    elif schedule.feature == "ledger":
        with tempfile.TemporaryDirectory() as folder, unsynced_files():
            state = _run_faults(LedgerCluster(schedule.seed, schedule.directors, Path(folder), **options), schedule)
        _check_ledgers(state.world)
    else:
        world = Cluster(schedule.seed, schedule.directors, **options)
        world.floor = schedule.feature == "floor"
        state = _run_faults(world, schedule)
    return state


def _run_faults(world, schedule) -> Run:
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
    for name, machine in world.machines.items():
        report = machine.peers.comparison.report
        if report is not None and Health.FLAPPING in report.services.values():
            world.back_end.flapped_at[name] = world.now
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
        _check_floor(world)


def _check_holders(world):
    """One director has the address, and each master its route. A planned switch has two holders for a moment."""
    kernels = {name: each.kernel for name, each in world.machines.items() if world.is_reachable(name)}
    holders = [name for name, kernel in kernels.items() if kernel.has_address]
    settled = [name for name in holders if world.now >= (world.routers[name].settle_at or 0.0)]
    settled = [name for name in settled if world.routers[name].farewells != BRIEF]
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
    """A director in standby is not master while a backup has a higher priority, also with nopreempt."""
    routers = {name: world.routers[name] for name in world.machines if world.is_reachable(name)}
    able = [name for name, router in routers.items() if router.state is State.BACKUP and router.priority > STANDBY]
    for name, router in routers.items():
        if able and world.standbys[name] and not world.machines[name].parent.stopped:
            _require(router.state is not State.MASTER, f"standby: {name} is master at {world.now:.1f}")


def _check_floor(world):
    """Without the link too, a master that reaches no server of its tracked service yields to a backup that does."""
    machines = [each for name, each in world.machines.items() if world.is_reachable(name)]
    if not world.floor or any(each.parent.stopped or each.router.planned == TAKEOVER for each in machines):
        return
    back_end = world.back_end
    able = any(80 in back_end.list_served(each.name) and each.router.priority > STANDBY for each in machines)
    for each in machines:
        is_cut = all(back_end.is_cut(each.name, server) for server in POOLS[80])
        is_wrong = able and is_cut and each.router.state is State.MASTER
        _require(not is_wrong, f"floor: {each.name} is master at {world.now:.1f}")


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
    return is_ready and world.now - world.back_end.flapped_at[machine.name] > TRIAL_BOUND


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


def _check_provider(world):
    """In the end the provider sends to the master, and no director reports a problem."""
    masters = [name for name, router in world.routers.items() if router.state is State.MASTER]
    _require(masters == [world.target], f"provider: it sends to {world.target}, not to {masters}")
    codes = [problem.code for each in world.machines.values() for problem in each.acquisitions.list_problems()]
    _require(not codes, f"provider: {codes} remain")


def _check_ledgers(world):
    """In the end all have the same drains and weights. A last command wins if its director knew the earlier ones."""
    first, *others = world.read_settings().values()
    _require(all(other == first for other in others), f"ledger: {world.read_settings()}")
    for key, (setting, knew_all) in {key: rest for key, *rest in world.commands}.items():
        _require(first.get(key) == setting or not knew_all, f"ledger: {key} is {first.get(key)}, not {setting}")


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
