# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Draws a history of a DNS pool from a seed, runs it on the real Checker, and judges what clients see.

checked   No server gets a client before it has passed a check, and none outside the networks ever does.
kept      A change in DNS cuts no connection, and never takes the last working servers away.
failure   A response that cannot be used changes nothing, and is a problem.
unseen    A restart or an unrelated reload changes nothing. A reboot without DNS gives the same servers.
follows   In the end exactly the listed servers are in the table.
alike     A director that starts then has the same table, in the same order.
"""

from __future__ import annotations

import random

from lvs_agent.dns_pool.records import FailedTarget, Response

from ..directors.instant import simulation
from .dns_director import ADDRESSES, FEATURES, MAX_SERVERS, OUTSIDE, STATIC, DnsDirector
from .properties import require

EVENTS = ("publish", "publish", "publish", "flap", "error", "fail", "drain", "weight", "close", "reboot")
DISTURBANCES = ("", "restart", "other", "check")


@simulation()
def run(seed):
    """Raises BrokenPropertyError."""
    rng = random.Random(seed)
    features = [feature for feature in FEATURES if rng.random() < 0.3]
    if "floor%" in features and "floor" in features:
        features.remove("floor")
    director = DnsDirector(tuple(features))
    _publish(director, rng)
    director.start()
    director.settle()
    for event in rng.choices(EVENTS, k=6):
        _run_event(director, event, rng)
        require(not director.unchecked and OUTSIDE not in director.weights, "checked", event, director.unchecked)
    _judge_end(director, rng)


def _publish(director, rng):
    """Let DNS list some servers in a random order. Return the primary and the backup servers."""
    addresses = rng.sample(ADDRESSES, rng.randint(1, MAX_SERVERS))
    count = rng.randint(1, len(addresses)) if "SRV" in director.features else len(addresses)
    director.publish(*addresses[:count], *[OUTSIDE] * rng.randint(0, 1), backups=addresses[count:])
    return addresses[:count], addresses[count:]


def _run_event(director, event, rng):
    director.connect()
    director.cut, director.outages = [], 0
    weights, address = director.weights, rng.choice(ADDRESSES)
    had_backups = _has_backups(director)
    if event in ("publish", "flap"):
        _publish(director, rng)
    elif event == "error":
        _break_response(director, rng)
    elif event == "fail" and director.faults.pop(address, None) is None:
        director.faults[address] = rng.choice(("fail", "hang"))
    elif event == "drain":
        director.toggle_drain(address)
    elif event == "weight":
        director.toggle_weight(address)
    elif event == "close":
        director.kernel.busy_servers.clear()
    elif event == "reboot":
        _reboot(director)
    director.clock.advance(rng.uniform(0, 4))
    _disturb(director, rng.choice(DISTURBANCES))
    if event == "flap":
        _publish(director, rng)
    director.settle()
    if event in ("publish", "flap"):
        _judge_change(director, uses_backups=had_backups)
    elif event == "error":
        require(director.weights == weights, "failure, table", weights, director.weights)
        require({"dns-failed", "dns-no-servers"} & set(director.list_problems()), "failure, problem")


def _has_backups(director):
    (state,) = director.checker.states.values()
    return state.backup_in or state.sorry_in


def _break_response(director, rng):
    records = director.response.records
    kind = rng.choice(("error", "empty", "outside", "many", "target"))
    targets = [record for record in records if record.target and record.address != OUTSIDE]
    if kind == "target" and targets and "dns-failed" not in director.list_problems():
        lost = rng.choice(targets)
        failed = (FailedTarget(lost.target, lost.priority, "timeout"),)
        director.response = Response(tuple(record for record in records if record != lost), failed)
    elif kind == "outside":
        director.publish(OUTSIDE)
    elif kind == "many":
        director.publish(*ADDRESSES)
    else:
        director.response = Response(error="SERVFAIL" if kind == "error" else "")


def _judge_change(director, *, uses_backups):
    """As with servers of the file, a backup pool or a sorry server that takes over or gives way cuts connections."""
    features = director.features
    may_switch = "SRV" in features and (director.faults or director.drains or "quorum" in features or uses_backups)
    if not may_switch or "inhibit_on_failure" in features:
        require(set(director.cut) <= director.faults.keys(), "kept, connections", director.cut)
    if not ("SRV" in features and "quorum" in features and "sorry_server" in features):
        require(not director.outages, "kept, service", director.seen[-8:])


def _disturb(director, disturbance):
    serving = director.list_serving()
    if disturbance == "restart":
        director.start()
    elif disturbance:
        director.edit(disturbance)
    require(director.list_serving() == serving, f"unseen, {disturbance}", serving, director.weights)


def _reboot(director):
    serving, response = director.list_serving(), director.response
    director.response = Response(error="timeout")
    director.reboot()
    director.settle()
    if not director.faults:
        require(director.list_serving() == serving, "unseen, reboot", serving, director.weights)
    director.response = response


def _judge_end(director, rng):
    director.faults.clear()
    for address in director.drains:
        director.toggle_drain(address)
    primaries = rng.sample(ADDRESSES, rng.randint(2, MAX_SERVERS))
    director.publish(*primaries)
    director.settle()
    director.kernel.busy_servers.clear()
    director.settle()
    expected = {*primaries, *[STATIC] * ("static" in director.features)}
    require(set(director.list_serving()) == expected == director.weights.keys(), "follows", expected, director.weights)
    require(not director.list_problems(), "follows, problems", director.list_problems())
    newcomer = DnsDirector(director.features)
    newcomer.copy_commands(director)
    newcomer.publish(*reversed(primaries))
    newcomer.start()
    newcomer.settle()
    require(newcomer.weights == director.weights, "alike, weights", newcomer.weights, director.weights)
    require(newcomer.kernel.services == director.kernel.services, "alike, services")
    if {"mh", "sh"} & set(director.features):
        new, old = newcomer.read_hashing(), director.read_hashing()
        require(new == old, "alike, hashing", new, old)
