# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What can happen to a cluster. Each function gets the run, a director and a number that chooses a service or another
director. It causes the fault, yields, and ends the fault.
"""

import signal

from ansible_collections.lvs.cluster.plugins.module_utils.failure_kind import FailureKind

from ..directors.kernel import BACK, FRONT
from .sites import PING_NODE, POOL_NAME, SCRIPT

CHILDREN = ("vrrp", "peers", "checker", "tracker")
HEALTH_FAULTS = (FailureKind.REFUSED, FailureKind.BAD_RESPONSE, FailureKind.SILENT)
UNPLUGGED_FOR = (0.1, 0.5, 3.0)


def _hold(members, *added):
    members.update(added)
    yield
    members.difference_update(added)


def _find_other(run, director, target):
    others = [each for each in run.cluster.directors if each is not director]
    return others[target % len(others)]


# servers


def lose_path(run, director, target):
    service = run.find_service(target)
    yield from _hold(director.lost_servers, service.server, service.spare)


def lose_back_end(_run, director, _target):
    yield from _hold(director.isolated, BACK)


def kill_server(run, _director, target):
    yield from _hold(run.cluster.dead_servers, run.find_service(target).server)


def replace_server(run, _director, _target):
    """The server of the DNS pool dies, and DNS then lists another."""
    service = run.find_service(-1)
    run.cluster.dead_servers.add(service.server)
    yield
    run.cluster.dns[POOL_NAME] = [service.spare]


def follow_vip(run, _director, target):
    service = run.find_service(target)
    run.cluster.fails_with_vip[service.server] = service.vip
    yield
    run.cluster.fails_with_vip.pop(service.server, None)


# the kernel


def refuse_service(run, director, target):
    director.refuse_service(run.find_service(target).name)
    yield
    director.refused_services.discard(run.find_service(target).name)


def remove_ipvs(_run, director, _target):
    director.remove_ipvs()
    yield
    director.has_ipvs = True


def stop_forwarding(_run, director, _target):
    director.forwards = False
    yield
    director.forwards = True


def flush_snat(_run, director, _target):
    yield from _hold(director.lost_tables, "lvs_snat")


def break_nft(_run, director, _target):
    director.nft_error = "nft: not found"
    yield
    director.nft_error = ""


# what is tracked


def fail_script(_run, director, _target):
    yield from _hold(director.failing_scripts, SCRIPT)


def fail_health(_run, director, target):
    """The application refuses connections, gives errors, or hangs."""
    yield from _hold(director.health_faults, HEALTH_FAULTS[target % len(HEALTH_FAULTS)])


def fail_all_health(run, _director, target):
    """Something fails that all hosts share."""
    yield from _do_on_all(run, fail_health, target)


def demote(_run, director, _target):
    """Its check of a role fails, as that of a replica does."""
    director.is_replica = True
    yield
    director.is_replica = False


def _do_on_all(run, fault, target):
    faults = [fault(run, director, target) for director in run.cluster.directors]
    for steps in faults:
        next(steps)
    yield
    for steps in faults:
        next(steps, None)


def lose_ping_node(_run, director, _target):
    yield from _hold(director.lost_servers, PING_NODE)


def unplug(_run, director, _target):
    director.unplug(FRONT)
    yield
    director.plug(FRONT)


def replug(run, director, target):
    """Its links lose their carrier for a moment or for longer, and then have it but pass nothing."""
    director.unplug(FRONT)
    run.cluster.clock.call_later(UNPLUGGED_FOR[target % len(UNPLUGGED_FOR)], director.plug, FRONT)
    yield from isolate(run, director, target)


# the units of `run`


def kill_unit(_run, director, _target):
    director.kill_units()
    yield


def break_unit(_run, director, target):
    """It dies, and then does not start, or dies soon after each start."""
    director.kill_units()
    yield from _hold(director.unit_faults, ("broken", "crashing")[target % 2])


def break_all_units(run, _director, target):
    yield from _do_on_all(run, break_unit, target)


def slow_unit(run, _director, _target):
    yield from _do_on_all(run, lambda _run, director, _target: _hold(director.unit_faults, "slow"), 0)


# the network


def cut_link(run, director, target):
    other = _find_other(run, director, target)
    yield from _hold(run.cluster.blocked_calls, (director, other), (other, director))


def block_port(run, director, _target):
    """The link works in one direction only."""
    yield from _hold(run.cluster.blocked_calls, *((other, director) for other in run.cluster.directors))


def drop_adverts(_run, director, _target):
    """Its firewall drops VRRP, and nothing else."""
    yield from _hold(director.dropped, "adverts")


def drop_all_adverts(run, _director, target):
    yield from _do_on_all(run, drop_adverts, target)


def isolate(_run, director, _target):
    yield from _hold(director.isolated, FRONT, BACK)


# processes


def cut_power(run, director, _target):
    director.cut_power()
    yield
    run.start(director)


def stop(run, director, _target):
    director.stop()
    yield
    run.start(director)


def pause(_run, director, _target):
    director.set_paused(True)
    yield
    director.set_paused(False)


def kill_child(_run, director, target):
    director.kill(CHILDREN[target % len(CHILDREN)])
    yield


def freeze_child(_run, director, target):
    director.kill(CHILDREN[target % len(CHILDREN)], signal.SIGSTOP)
    yield


def restart(_run, director, _target):
    director.send_request("restart")
    yield


# the operator


def add_service(run, director, _target):
    """A rolling change: the other directors follow at its end."""
    yield from _roll_out(run, director, "service")


def rename(run, director, _target):
    yield from _roll_out(run, director, "names")


def start_with_service(run, director, _target):
    """As add_service, by a stop and a start."""
    director.stop()
    run.edit(director, "service")
    run.start(director)
    yield
    _reload(run, run.cluster.directors, "service")


def _roll_out(run, director, edit):
    _reload(run, [director], edit)
    yield
    _reload(run, run.cluster.directors, edit)


def _reload(run, directors, edit):
    for director in directors:
        run.edit(director, edit)
        director.send_request("reload")


def drain(run, director, target):
    service = run.find_service(target)
    director.send_request("drain", server=service.server, floor=0)
    run.drained.add(service.name)
    yield
    if all(each.is_running for each in run.cluster.directors):
        run.drained.discard(service.name)
    for each in run.cluster.directors:
        each.send_request("undrain", server=service.server)


def standby(run, director, _target):
    run.request_move(director, "standby")
    yield
    director.send_request("end")


def takeover(run, director, _target):
    run.request_move(director, "takeover")
    yield
    director.send_request("end")


_COMMON = {
    lose_path: 10,
    lose_back_end: 3,
    refuse_service: 3,
    **dict.fromkeys((kill_server, cut_link, block_port, cut_power, kill_child, start_with_service, standby), 2),
    **dict.fromkeys(
        (follow_vip, remove_ipvs, break_nft, unplug, replug, isolate, stop, pause, freeze_child, restart), 1
    ),
    **dict.fromkeys((add_service, rename, drain, takeover, drop_adverts, drop_all_adverts), 1),
}
_BY_FEATURE = {
    fail_script: "script",
    replace_server: "dns",
    lose_ping_node: "ping_node",
    flush_snat: "snat",
    fail_health: "health",
    fail_all_health: "health",
    demote: "role",
    **dict.fromkeys((kill_unit, break_unit, break_all_units, slow_unit), "run"),
}
KINDS = {kind.__name__: kind for kind in (*_COMMON, *_BY_FEATURE, stop_forwarding)}
LOSING_ADVERTS = ("drop_adverts", "drop_all_adverts")
MOMENTARY = {"kill_unit", "kill_child", "freeze_child", "restart"}
HARMLESS = {
    "kill_server",
    "replace_server",
    "cut_link",
    "block_port",
    "break_nft",
    "restart",
    "kill_child",
    "rename",
    "drain",
}
"""They make no director better than another."""


def weigh_kinds(site):
    """Return how likely each fault is that has an effect on this site, by name."""
    weights = dict(_COMMON)
    for kind, feature in _BY_FEATURE.items():
        if feature in (*site.features, site.layout):
            weights[kind] = 5
    if "nat" in site.layout:
        weights[stop_forwarding] = 2
    return {kind.__name__: weight for kind, weight in weights.items()}
