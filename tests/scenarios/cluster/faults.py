# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What can happen to a director. Each function begins a fault, and returns what ends it, or None."""

from __future__ import annotations

import math

from ansible_collections.lvs.cluster.plugins.module_utils.drain import ledger, ledger_io

from lvs_agent.fault_cause import Cause, CauseKind
from lvs_agent.peers_process.directors import INTERRUPTION
from lvs_agent.vrrp.events import FaultCleared, FaultRaised
from lvs_agent.vrrp.router import State

from .checker import POOLS, SERVERS
from .machine import KEY, NFT_SECONDS
from .world import BrokenGuaranteeError

SPLIT_DURATION = 5.0
"""Seconds after a fault of the segment in which two masters, and two groups of directors, find each other."""
RETRY_INTERVAL = 0.1
REBOOT_DELAY = 1.8


def power_cut(world, name, _other):
    world.kill(name)
    return lambda: world.boot(name)


def stop(world, name, other):
    if not world.nodes[name].paused:
        world.machines[name].stop()
    return power_cut(world, name, other)


def restart(world, name, _other):
    machine = world.machines[name]
    machine.stop_peers()
    machine.parent.wake("restart", world.now + 0.4, lambda _now: (machine.start_peers(), machine.start_vrrp()))


def cable(world, name, _other):
    def plug(*, up):
        world.nodes[name].linked = up
        if name in world.machines:
            world.machines[name].vrrp.run(
                lambda: world.give(name, (FaultCleared if up else FaultRaised)(Cause(CauseKind.INTERFACE_DOWN, "eth0")))
            )

    plug(up=False)
    return lambda: plug(up=True)


def _add(world, group, *members, splits=False):
    def end():
        group.difference_update(members)
        if splits:
            world.split_until = world.now + SPLIT_DURATION

    group.update(members)
    return end


def partition(world, name, _other):
    def end():
        heal()
        if world.now - began < INTERRUPTION and name in world.machines:
            lacking = world.connections.keys() - world.machines[name].kernel.connections
            world.missed.update((name, number) for number in lacking)

    began, heal = world.now, _add(world, world.cut_off, name, splits=True)
    return end


def one_way_loss(world, name, _other):
    return _add(world, world.deaf, name, splits=True)


def no_flooding(world, _name, _other):
    return _add(world, world.unflooded, *world.nodes)


def no_flooding_to_one(world, name, _other):
    return _add(world, world.unflooded, name)


def link_cut(world, name, _other):
    return _add(world, world.cut_links, *(frozenset((name, each)) for each in world.nodes))


def one_link_cut(world, name, other):
    return _add(world, world.cut_links, frozenset((name, other)))


def loss(world, _name, _other):
    def end():
        world.loss, world.split_until = 0.0, world.now + SPLIT_DURATION

    world.loss = 0.3
    return end


def delay(world, _name, _other):
    world.delay = 0.1
    return lambda: setattr(world, "delay", 0.001)


def _stop_process(process):
    process.stopped = True
    return process.resume


def stuck_peers(world, name, _other):
    return _stop_process(world.machines[name].peers.loop)


def stuck_parent(world, name, _other):
    return _stop_process(world.machines[name].parent)


def stuck_vrrp(world, name, _other):
    process = world.machines[name].vrrp
    resume = _stop_process(process)
    world.pause(name)
    return lambda: process.alive and (world.resume(name), resume())


def stopped_vrrp(world, name, other):
    """Unlike `stuck_vrrp`, the parent can kill it."""
    machine, end = world.machines[name], stuck_vrrp(world, name, other)
    process = machine.vrrp
    machine.parent.run(lambda: machine.watch_vrrp(process))
    unwatch = _add(world, world.watched, process)
    return lambda: (unwatch(), end())


def pause(world, name, other):
    ends = [fault(world, name, other) for fault in (stuck_vrrp, stuck_parent, stuck_peers)]
    return lambda: [end() for end in ends]


def freeze(world, name, other):
    """A paused virtual machine: what arrives meanwhile is lost."""
    ends = [fault(world, name, other) for fault in (partition, pause)]
    return lambda: [end() for end in ends]


def no_ipvs(world, name, _other):
    machine = world.machines[name]
    machine.set_ipvs(present=False)
    return lambda: machine.set_ipvs(present=True)


def reload(world, name, _other):
    def apply():
        if not machine.reload_vrrp():
            raise BrokenGuaranteeError(f"reload: it changes the state of {name} at {world.now:.1f}")

    machine = world.machines[name]
    machine.parent.run(lambda: machine.vrrp.run(apply))


def killed_peers(world, name, _other):
    world.machines[name].start_peers()


def dead_peers(world, name, _other):
    machine = world.machines[name]
    machine.kill_peers()
    return lambda: machine.parent.alive and machine.start_peers()


def killed_vrrp(world, name, _other):
    world.machines[name].start_vrrp()


def no_nft(world, name, _other):
    kernel = world.machines[name].kernel
    kernel.nft_error = "nft: No such file or directory"
    return lambda: setattr(kernel, "nft_error", "")


def slow_nft(world, name, _other):
    kernel = world.machines[name].kernel
    kernel.nft_seconds = 3.5
    return lambda: setattr(kernel, "nft_seconds", NFT_SECONDS)


def flushed_rules(world, name, _other):
    world.machines[name].kernel.cells = None


def _reload(world, name, values, value, usual):
    def apply(value):
        values[name] = value
        if name in world.machines:
            world.machines[name].reload()

    apply(value)
    return lambda: apply(usual)


def other_key(world, name, _other):
    return _reload(world, name, world.keys, b"new key", KEY)


def missing_key(world, name, _other):
    world.kill(name)
    end = _reload(world, name, world.keys, b"", KEY)
    world.boot(name)
    return end


def other_weight(world, name, _other):
    return _reload(world, name, world.weights, 3, 1)


def lost_ping_node(world, name, _other):
    world.reached[name] = 1
    return lambda: world.reached.update({name: 2})


def dead_back_end(world, name, _other):
    return _add(world, world.back_end.cut, *(("all", name, server) for server in SERVERS))


def unreachable_pool(world, name, other):
    port = sorted(POOLS)[other in ("d2", "d4")]
    return _add(world, world.back_end.cut, *(("pool", name, server) for server in POOLS[port]))


def no_forwarding(world, name, _other):
    return _add(world, world.back_end.not_forwarding, name)


def dead_servers(world, name, _other):
    return _add(world, world.back_end.dead, *((("all", name), server) for server in SERVERS))


def dead_server(world, name, _other):
    return _add(world, world.back_end.dead, (("one", name), world.random.choice(SERVERS)))


def flapping_server(world, _name, _other):
    """The only server of its service."""
    world.back_end.flapping[SERVERS[-1]] = world.random.uniform(0.4, 6.0)
    return world.back_end.flapping.clear


def _request(world, name, kind, seconds=3600):
    def end():
        """If the VRRP process ends before the parent has its answer, the command fails (parent/relay.py) and is given
        again.
        """
        machine = world.machines.get(name)
        if machine is None:
            world.at(world.now + RETRY_INTERVAL, end)
            return
        process, answers = machine.vrrp, []

        def ask():
            machine.standby.ask(2, "end", [name], 0)
            machine.parent.soon(lambda: process.alive and answers.append("ok"))

        process.run(ask)

        def await_answer():
            if not answers:
                world.at(world.now + RETRY_INTERVAL, await_answer if process.alive else end)

        await_answer()

    machine = world.machines[name]
    machine.vrrp.run(lambda: machine.standby.ask(1, kind, [name], seconds))
    return end


def standby(world, name, _other):
    return _request(world, name, "standby")


def maintenance(world, name, other):
    """A standby without a time limit, and a reboot if it lasts long enough."""

    def reboot():
        if world.machines.get(name) is machine and world.standbys[name] and machine.router.state is State.BACKUP:
            stop(world, name, other)()

    machine = world.machines[name]
    world.at(world.now + REBOOT_DELAY, reboot)
    return _request(world, name, "standby", math.inf)


def takeover(world, name, _other):
    return _request(world, name, "takeover")


def refused_calls(world, name, _other):
    """The provider's API refuses this director."""
    return _add(world, world.refused, name)


def _command(world, name, key, setting, **fields):
    machine = world.machines.get(name)
    if machine is not None:
        ledgers = (ledger_io.read(str(world.folder / each)) for each in world.nodes)
        own = machine.keeper.ledger
        knows_all = all(ledger.join([own, other]).records == own.records for other in ledgers)
        if machine.command(server=key[1], **fields)["ok"]:
            world.commands.append((key, setting, knows_all))


def drain(world, name, other):
    """The undrain is given on the other director."""
    key = ("drain", world.random.choice(SERVERS[:2]))
    _command(world, name, key, "uncut", command="drain", floor=0)
    return lambda: _command(world, other, key, None, command="undrain")


def weight(world, name, _other):
    value = world.random.choice((None, 2, 5))
    _command(world, name, ("weight", SERVERS[0]), value, command="weight", weight=value)


def killed_checker(world, name, _other):
    world.machines[name].start_checker()


RETURNS = (power_cut, stop, cable, partition, pause, standby, maintenance, takeover, restart)
"""One of these at a time loses no connection that another director has."""
LINK = (link_cut, one_link_cut, other_key, missing_key, stuck_peers, dead_peers, killed_peers, stuck_parent)
PROCESSES = (stuck_vrrp, stopped_vrrp, killed_vrrp, freeze, no_ipvs, reload)
OTHERS = (*PROCESSES, one_way_loss, loss, delay, lost_ping_node, slow_nft)
SHARES = (no_flooding, no_flooding_to_one, no_nft, flushed_rules, other_weight)
BACK_END = (dead_back_end, unreachable_pool, no_forwarding, dead_servers, dead_server, flapping_server)
LEDGER = (drain, drain, weight, killed_checker)
BY_NAME = {fault.__name__: fault for fault in (*RETURNS, *LINK, *OTHERS, *SHARES, *BACK_END, *LEDGER, refused_calls)}
