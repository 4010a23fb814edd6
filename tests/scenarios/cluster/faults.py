# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What can happen to a director. Each function begins a fault, and returns what ends it, or None."""

from __future__ import annotations

import signal

from ansible_collections.lvs.cluster.plugins.module_utils.drain import ledger, ledger_io

from lvs_agent.peers_process.directors import INTERRUPTION

from ..directors.kernel import FRONT
from .site import KEY, MISSING_KEY, OTHER_KEY, PING_NODES, POOLS, ROUTE_SOURCES, SERVERS
from .world import NFT_SECONDS, WIRE_DELAY, BrokenGuaranteeError

SPLIT_DURATION = 5.0
"""Seconds after a fault of the segment in which two masters, and two groups of directors, find each other."""
RETRY_INTERVAL = 0.1
REBOOT_DELAY = 1.8
STOP_TIMEOUT = 5.0
"""Seconds after which a host that shuts down no longer waits for the agent."""
RELOAD_TIME = 0.0005


def _when(world, condition, call):
    if condition():
        call()
    else:
        world.clock.call_later(RETRY_INTERVAL, _when, world, condition, call)


def _join(*ends):
    return lambda: [end() for end in ends]


def _add(group, *members):
    group.update(members)
    return lambda: group.difference_update(members)


def _set(owner, attribute, value, usual):
    setattr(owner, attribute, value)
    return lambda: setattr(owner, attribute, usual)


def _allow_split(world):
    return lambda: setattr(world, "split_until", world.now + SPLIT_DURATION)


def _boot(machine):
    if not machine.is_powered:
        machine.start()


def power_cut(world, name, _other):
    world.nodes[name].cut_power()
    return lambda: _boot(world.nodes[name])


def stop(world, name, _other):
    """The host shuts down."""

    def power_off():
        if machine.kernel is kernel:
            machine.cut_power()

    machine = world.nodes[name]
    kernel, parent, deadline = machine.kernel, machine.find_process("parent"), world.now + STOP_TIMEOUT
    machine.stop()
    _when(world, lambda: parent is None or not parent.is_alive or world.now > deadline, power_off)
    return lambda: _when(world, lambda: machine.kernel is not kernel, lambda: _boot(machine))


def restart(world, name, _other):
    world.nodes[name].send_request("restart")


def cable(world, name, _other):
    world.nodes[name].unplug()
    return world.nodes[name].plug


def partition(world, name, _other):
    def note_missed():
        if world.now - began < INTERRUPTION and machine.is_powered:
            world.missed.update((name, number) for number in world.connections.keys() - machine.kernel.connections)

    began, machine = world.now, world.nodes[name]
    return _join(_set(machine, "is_cut_off", True, False), _allow_split(world), note_missed)


def one_way_loss(world, name, _other):
    return _join(_add(world.nodes[name].deaf, FRONT), _allow_split(world))


def no_flooding(world, _name, other):
    return _join(*(no_flooding_to_one(world, name, other) for name in world.nodes))


def no_flooding_to_one(world, name, _other):
    return _set(world.nodes[name], "is_flooded", False, True)


def link_cut(world, name, _other):
    return _join(*(one_link_cut(world, name, other) for other in world.nodes))


def one_link_cut(world, name, other):
    pair = world.nodes[name], world.nodes.get(other)
    return _add(world.blocked_calls, pair, pair[::-1])


def loss(world, _name, _other):
    return _join(_set(world, "loss", 0.3, 0.0), _allow_split(world))


def delay(world, _name, _other):
    return _set(world, "delay", 0.1, WIRE_DELAY)


def _hang(machine, *names):
    return _join(*(each.hang() for each in machine.processes.values() if each.is_alive and each.name in names))


def stuck_peers(world, name, _other):
    return _hang(world.nodes[name], "peers")


def stuck_parent(world, name, _other):
    return _hang(world.nodes[name], "parent")


def stuck_vrrp(world, name, _other):
    return _hang(world.nodes[name], "vrrp")


def stopped_vrrp(world, name, _other):
    """Unlike `stuck_vrrp`, the parent can kill it."""
    process = world.nodes[name].find_process("vrrp")
    world.nodes[name].kill("vrrp", signal.SIGSTOP)
    return lambda: process and process.send_signal(signal.SIGCONT)


def pause(world, name, _other):
    return _hang(world.nodes[name], "parent", "vrrp", "checker", "peers", "tracker")


def freeze(world, name, other):
    """A paused virtual machine: what arrives meanwhile is lost."""
    return _join(partition(world, name, other), pause(world, name, other))


def no_ipvs(world, name, _other):
    """The bounds count from when the checker notices it. A new one does so at once, and any at a reload."""
    machine = world.nodes[name]
    machine.remove_ipvs()
    machine.kill("checker")
    return _join(lambda: setattr(machine, "has_ipvs", True), machine.edit_file)


def reload(world, name, _other):
    """It replaces the address that the route needs. Guarantee 6: it moves nothing."""

    def check():
        if before not in (machine.state, "INIT"):
            raise BrokenGuaranteeError(f"reload: it changes the state of {name} at {world.now:.1f}")

    machine = world.nodes[name]
    before = machine.state
    machine.edit_file(route_source=next(each for each in ROUTE_SOURCES if each != machine.site.route_source))
    world.clock.call_later(RELOAD_TIME, check)


def killed_peers(world, name, _other):
    world.nodes[name].kill("peers")


def dead_peers(world, name, _other):
    machine = world.nodes[name]
    machine.blocked_starts["peers"] = []
    machine.kill("peers")
    return lambda: [end() for end in machine.blocked_starts.pop("peers")]


def killed_vrrp(world, name, _other):
    world.nodes[name].kill("vrrp")


def killed_checker(world, name, _other):
    world.nodes[name].kill("checker")


def no_nft(world, name, _other):
    return _set(world.nodes[name], "nft_error", "nft: No such file or directory", "")


def slow_nft(world, name, _other):
    return _set(world.nodes[name], "nft_seconds", 3.5, NFT_SECONDS)


def flushed_rules(world, name, _other):
    world.nodes[name].kernel.share_table = None


def _edit(machine, field, value, usual):
    machine.edit_file(**{field: value})
    return lambda: machine.edit_file(**{field: usual})


def other_key(world, name, _other):
    return _edit(world.nodes[name], "key", OTHER_KEY, KEY)


def missing_key(world, name, other):
    boot = power_cut(world, name, other)
    end = _edit(world.nodes[name], "key", MISSING_KEY, KEY)
    boot()
    return end


def other_weight(world, name, _other):
    return _edit(world.nodes[name], "weight", 3, 1)


def lost_ping_node(world, name, _other):
    return _add(world.nodes[name].lost_servers, PING_NODES[0])


def dead_back_end(world, name, _other):
    return _add(world.cut_paths, *(("all", name, server) for server in SERVERS))


def unreachable_pool(world, name, other):
    port = sorted(POOLS)[other in ("d2", "d4")]
    return _add(world.cut_paths, *(("pool", name, server) for server in POOLS[port]))


def no_forwarding(world, name, _other):
    return _set(world.nodes[name], "forwards", False, True)


def dead_servers(world, name, _other):
    return _add(world.dead_servers.causes, *((("all", name), server) for server in SERVERS))


def dead_server(world, name, _other):
    return _add(world.dead_servers.causes, (("one", name), world.random.choice(SERVERS)))


def flapping_server(world, _name, _other):
    """The only server of its service."""
    world.dead_servers.flapping[SERVERS[-1]] = world.random.uniform(0.4, 6.0)
    return world.dead_servers.flapping.clear


def _send(machine, command, on_end, **fields):
    """on_end gets whether the command has succeeded."""
    control, responses = machine.control, machine.send_request(command, **fields)
    _when(
        machine.cluster,
        lambda: responses or machine.control is not control,
        lambda: on_end(bool(responses) and responses[0]["ok"]),
    )


def _request(world, name, kind, seconds=3600):
    def end():
        """The operator repeats a command that fails."""
        _send(world.nodes[name], "end", lambda is_ok: is_ok or world.clock.call_later(RETRY_INTERVAL, end))

    world.nodes[name].send_request(kind, seconds=seconds)
    return end


def standby(world, name, _other):
    return _request(world, name, "standby")


def maintenance(world, name, other):
    """A standby without a time limit, and a reboot if it lasts long enough."""

    def reboot():
        if machine.kernel is kernel and machine.asked == "standby" and machine.state == "BACKUP":
            stop(world, name, other)()

    machine, kernel = world.nodes[name], world.nodes[name].kernel
    world.clock.call_later(REBOOT_DELAY, reboot)
    return _request(world, name, "standby", None)


def takeover(world, name, _other):
    return _request(world, name, "takeover")


def refused_calls(world, name, _other):
    """The provider's API refuses this director."""
    return _set(world.nodes[name], "is_refused", True, False)


def _command(world, name, key, setting, command, **fields):
    """A command that has to wait for a stuck process comes in no known order."""
    machine = world.machines.get(name)
    if machine is not None:
        own = ledger_io.read(machine.disk)
        knows_all = all(
            ledger.join([own, ledger_io.read(each.disk)]).records == own.records for each in world.directors
        )
        knows_all = knows_all and not machine.is_stuck("parent", "checker")
        entry = key, setting, knows_all
        _send(machine, command, lambda is_ok: is_ok and world.commands.append(entry), server=key[1], **fields)


def drain(world, name, other):
    """The undrain is given on the other director."""
    key = ("drain", world.random.choice(SERVERS[:2]))
    _command(world, name, key, "uncut", "drain", floor=0)
    return lambda: _command(world, other, key, None, "undrain")


def weight(world, name, _other):
    value = world.random.choice((None, 2, 5))
    _command(world, name, ("weight", SERVERS[0]), value, "weight", weight=value)


RETURNS = (power_cut, stop, cable, partition, pause, standby, maintenance, takeover, restart)
"""One of these at a time loses no connection that another director has."""
LINK = (link_cut, one_link_cut, other_key, missing_key, stuck_peers, dead_peers, killed_peers, stuck_parent)
PROCESSES = (stuck_vrrp, stopped_vrrp, killed_vrrp, freeze, no_ipvs, reload)
OTHERS = (*PROCESSES, one_way_loss, loss, delay, lost_ping_node, slow_nft)
SHARES = (no_flooding, no_flooding_to_one, no_nft, flushed_rules, other_weight)
BACK_END = (dead_back_end, unreachable_pool, no_forwarding, dead_servers, dead_server, flapping_server)
LEDGER = (drain, drain, weight, killed_checker)
BY_NAME = {fault.__name__: fault for fault in (*RETURNS, *LINK, *OTHERS, *SHARES, *BACK_END, *LEDGER, refused_calls)}
