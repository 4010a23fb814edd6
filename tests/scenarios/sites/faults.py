# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What happens to a site. Each fault is a generator: it begins, yields, and ends when it is resumed.

It gets the run, the application that it is aimed at, and a level from 0 to 2.
"""

import math

from .clients import REQUEST_RATE
from .sites import BALANCED, FLOATING

CAPACITIES, ERROR_SHARES = (0.1, 0.3, 0.6), (0.8, 0.3, 0.05)
"""By level: the share of all requests that the site can serve, and the share that fails at random."""
RESTART_TIMES = (0.1, 1.0, 3.0)
CRASH_INTERVALS = (1.0, 3.0, 8.0)
TURN_TIME = 20.0
"""Seconds from one host to the next, in what is done to all in turn."""


def _trouble(applications, *troubles):
    for application in applications:
        for trouble in troubles:
            application.begin(trouble)
    yield
    for application in applications:
        for trouble in troubles:
            application.end(trouble)


def _in_turn(run, first, begin, seconds):
    """Run a fault for so many seconds on each host, one after the other."""
    for turn, application in enumerate(sorted(run.applications, key=lambda each: each is not first)):
        steps = begin(application)
        run.network.clock.call_later(turn * TURN_TIME, next, steps, None)
        run.network.clock.call_later(turn * TURN_TIME + seconds, next, steps, None)
    yield


# one host


def crash(_run, application, _level):
    return _trouble([application], "stopped")


def keep_crashing(run, application, level):
    """systemd restarts it at once each time."""
    is_over = False

    def restart():
        if not is_over:
            application.begin("stopped")
            run.network.clock.call_later(RESTART_TIMES[0], application.end, "stopped")
            run.network.clock.call_later(CRASH_INTERVALS[level], restart)

    restart()
    yield
    is_over = True


def hang(_run, application, _level):
    return _trouble([application], "hang")


def slow_down(_run, application, _level):
    return _trouble([application], "slow")


def fail_health_page(_run, application, _level):
    return _trouble([application], "sick")


def lose_backend(_run, application, _level):
    return _trouble([application], "no_backend")


def fail_all_pages(_run, application, _level):
    return _trouble([application], "sick", "no_backend")


def fail_at_random(_run, application, level):
    application.error_share = ERROR_SHARES[level]
    return _trouble([application], "flaky")


def cut_power(run, application, _level):
    host = run.find_host(application)
    if host is None:
        run.network.dead_servers.add(application.name)
    else:
        host.cut_power()
    application.begin("stopped")
    yield
    application.end("stopped")
    run.network.dead_servers.discard(application.name)
    if host is not None and host.find_process("parent") is None:
        host.start()


def stop_gently(run, application, level):
    """The operator drains the server, whose health page fails while it finishes its connections. Then it restarts."""
    run.request("drain", server=application.name)
    yield from _trouble([application], "sick")
    steps = _trouble([application], "stopped")
    next(steps)
    run.network.clock.call_later(RESTART_TIMES[level], next, steps, None)
    run.network.clock.call_later(RESTART_TIMES[level], lambda: run.request("undrain", server=application.name))


def lose_vip(run, application, _level):
    """The real server passes its checks, and drops the packets of clients."""
    run.network.broken_paths.add(application.name)
    yield
    run.network.broken_paths.discard(application.name)


def crash_director(run, _application, _level):
    director = run.network.find_receiver() or run.network.directors[0]
    director.cut_power()
    yield
    if director.find_process("parent") is None:
        director.start()


# all hosts


def fail_shared_backend(run, _application, _level):
    return _trouble(run.applications, "no_backend")


def slow_shared_backend(run, _application, _level):
    return _trouble(run.applications, "slow")


def fail_all_health_pages(run, _application, _level):
    return _trouble(run.applications, "sick")


def fail_all_at_random(run, _application, level):
    for application in run.applications:
        application.error_share = ERROR_SHARES[level]
    return _trouble(run.applications, "flaky")


def _overload(run, level, trouble):
    """More clients come than the site can serve. An idle host is well, so with a floating IP this follows the VIP."""
    serving = 1 if run.site.kind == FLOATING else len(run.applications)
    for application in run.applications:
        application.capacity = CAPACITIES[level] * REQUEST_RATE / serving
    yield from _trouble(run.applications, trouble)
    for application in run.applications:
        application.capacity = math.inf


def overload_with_502(run, _application, level):
    return _overload(run, level, "overload_502")


def overload_with_503(run, _application, level):
    return _overload(run, level, "overload_503")


def overload_slowly(run, _application, level):
    return _overload(run, level, "overload_slow")


def fill_up(run, _application, level):
    """The proxy is at its limit of connections. It serves those that it has, and accepts few others."""
    return _overload(run, level, "full")


def deploy(run, application, level):
    return _in_turn(run, application, lambda each: _trouble([each], "stopped"), RESTART_TIMES[level])


def show_maintenance_page(run, application, _level):
    return _in_turn(run, application, lambda each: _trouble([each], "maintenance"), TURN_TIME - 2)


_COMMON = {
    crash: 4,
    keep_crashing: 1,
    hang: 4,
    slow_down: 1,
    fail_health_page: 2,
    lose_backend: 2,
    fail_all_pages: 3,
    fail_at_random: 2,
    cut_power: 2,
    fail_shared_backend: 3,
    slow_shared_backend: 1,
    fail_all_health_pages: 2,
    fail_all_at_random: 2,
    overload_with_502: 2,
    overload_with_503: 2,
    overload_slowly: 1,
    fill_up: 3,
    deploy: 2,
    show_maintenance_page: 2,
}
_WEIGHTS = {FLOATING: _COMMON, BALANCED: {**_COMMON, stop_gently: 3, lose_vip: 1, crash_director: 2}}
WEIGHTS = {kind: {fault.__name__: weight for fault, weight in weights.items()} for kind, weights in _WEIGHTS.items()}
"""By the kind of site: how often each fault is drawn."""
KINDS = {fault.__name__: fault for fault in _WEIGHTS[BALANCED]}
BY_CHANCE = (
    "fail_at_random",
    "fail_all_at_random",
    "overload_with_502",
    "overload_with_503",
    "overload_slowly",
    "fill_up",
)
"""These hit a share of the requests."""
IN_TURN = ("deploy", "show_maintenance_page")
"""These end by themselves, after a turn for each host."""
