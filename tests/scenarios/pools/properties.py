# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a case on two directors, of which one is disturbed by restarts and reloads, and judges what is seen.

unseen    A restart, a replaced process or a reload with an unrelated edit changes nothing for clients and scripts.
history   Nor does it change a server's history, which counts each transition once. A rename changes
          neither the kernel's table nor the state of a check.
drain     A drain cuts no connection and fails no check.
alike     A director that starts now schedules like the one that went through the events.
service   Clients leave a failed server or director in time, and service returns when all faults end. Otherwise `check`
          names the combination.
status    The status has the weights and limits of the kernel's table, and a reason for each that is not the file's.
floor     Failed checks leave a server in the table. With quorum_of, a director that has no other yields to a healthy one.
"""

from __future__ import annotations

import functools
from typing import NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils import conf
from ansible_collections.lvs.cluster.plugins.module_utils.paths import AGENT_STATE

from ..directors.instant import simulation
from . import cases
from .cases import FALL, INTERVAL, PREEMPT_DELAY, PRIMARIES, SCRIPT, SLOW_START, VIP, WEIGHT
from .director import Director


class BrokenPropertyError(AssertionError):
    """The text before the colon names the property and its part."""


def require(condition, name, *details):
    if not condition:
        raise BrokenPropertyError(f"{name}: {' '.join(map(str, details))}")


def find_violation(case):
    """Return what is wrong, or an empty text."""
    try:
        run(case)
    except BrokenPropertyError as error:
        return str(error)
    return ""


class Outcome(NamedTuple):
    """What an event has led to on the undisturbed director.

    position: that of its step in the case.
    seen: by subject; None if suspended checks may have found several changes at once, whose order is chance.
    """

    position: int
    event: str
    subject: str
    seen: dict[str, list[str]] | None
    weights: dict[str, int]
    has_vip: bool


@simulation()
def run(case):
    director = Director(case.features)
    for expected in _run_undisturbed(case.features, tuple(step[:2] for step in case.steps)):
        _run_step(director, case.steps[expected.position]._replace(event=expected.event, subject=expected.subject))
        require(expected.seen in (None, _group_by_subject(director)), "unseen, events", director.seen, expected)
        require(director.weights == expected.weights, "unseen, weights", director.weights, expected)
        require((VIP in director.vips) is expected.has_vip, "unseen, VIP", director.seen, expected)


@functools.lru_cache(maxsize=1)
@simulation()
def _run_undisturbed(features, events):
    director, outcomes, unnoticed = Director(features), [], 0
    for position, event, subject in _expand_events(events, director):
        step, began, weights = cases.Step(event, subject), director.clock.now, director.weights
        unnoticed = unnoticed + 1 if _is_suspended(director) else 0
        servers = director.read_servers() if director.checker else None
        _run_step(director, step)
        if servers and unnoticed < 1:
            _judge_history(director, step, servers)
        _judge_drain(director, step, weights)
        _judge_service(director, step, began)
        _judge_floor(director)
        seen = _group_by_subject(director) if unnoticed < 2 else None
        outcomes.append(Outcome(position, event, subject, seen, director.weights, VIP in director.vips))
    _judge_newcomer(director)
    return outcomes


def _expand_events(events, director):
    """`heal` ends the faults and drains one at a time: which of two simultaneous changes is seen first is chance."""
    for position, (event, subject) in enumerate(events):
        if event != "heal":
            yield position, event, subject
            continue
        _judge_newcomer(director)
        for faulty, fault in list(director.faults.items()):
            yield position, fault, faulty
        for address in director.drains:
            yield position, "drain", address


def _run_step(director, step):
    director.seen.clear()
    _apply_event(director, step.event, step.subject)
    if step.disturbance:
        director.clock.advance(step.delay)
        _judge_status(director)
        _disturb(director, step.disturbance)
    _settle(director)
    _judge_status(director)
    if director.faults.get(step.subject) == "blip":  # its check is suspended
        del director.faults[step.subject]


def _apply_event(director, event, subject):
    """An event that is in force already is taken back."""
    if event == "start":
        director.start()
    elif event == "edit":
        director.edit(subject)
    elif event == "drain":
        director.toggle_drain(subject)
    elif event == "weight":
        director.toggle_weight(subject)
    elif event == "misc_dynamic":
        director.boosted ^= {subject}
    elif director.faults.pop(subject, None) is None:
        director.faults[subject] = event


def _settle(director):
    """Run until nothing was seen for longer than any effect can take."""
    clock, began = director.clock, director.clock.now
    for _round in range(50):
        latest = max(began, director.seen[-1][0]) if director.seen else began
        remaining = latest + _estimate_longest_delay(director) - clock.now
        if remaining < 0.001:
            return
        clock.advance(min(remaining, 3 * INTERVAL))
    require(False, "service, flapping", director.seen[-6:])


def _estimate_longest_delay(director):
    features = director.features
    if any(instance["state"] == "BACKUP" for instance in director.read_instances().values()):
        return 8 * INTERVAL + PREEMPT_DELAY * ("preempt_delay" in features)
    if director.find_process("tracker") or "track_script" in features:
        return (FALL + 3) * INTERVAL + 0.5
    return 2 * INTERVAL + 0.5


def _adds_delayed_member(director, edit):
    """Such an edit is not unrelated: a master's group follows a new member that preempt_delay keeps BACKUP."""
    adds_member = edit == "member" and edit in director.edits
    return adds_member and "preempt_delay" in director.features and VIP in director.vips


def _has_unnoticed_quorum(director):
    """A new tracker asks for the quorum at once, and so ends the FAULT that the old one would end at its next poll.

    `run` still requires the same events as without the disturbance.
    """
    is_faulty = any(instance["state"] == "FAULT" for instance in director.read_instances().values())
    return (
        "quorum_of" in director.features
        and is_faulty
        and all(pool.quorum_up for pool in director.checker.states.values())
    )


def _disturb(director, disturbance):
    before, count = director.weights, len(director.seen)
    history, checks = _read_history(director), list(director.checker.runner.results())
    changes = director.checker.table.counters["changes"]
    verb, _space, name = disturbance.partition(" ")
    due = {"instance"} if name == "tracker" and _has_unnoticed_quorum(director) else set()
    if verb == "restart":
        director.start()
    elif verb == "kill":
        director.replace_process(name)
    else:
        director.edit("other" if _adds_delayed_member(director, name) else name)
    subjects = {subject for _time, subject, _what in director.seen[count:]}
    require(subjects <= due, f"unseen, at {disturbance}", director.seen[count:])
    require(_is_same(_read_history(director), history), f"history, at {disturbance}", history, _read_history(director))
    if name == "labels":
        require(list(director.checker.runner.results()) == checks, "history, checks at a rename")
        is_unchanged = director.checker.table.counters["changes"] == changes or "slow_start" in director.features
        require(is_unchanged, "history, table at a rename")
    for address, weight in director.weights.items():
        step = 2 * WEIGHT / SLOW_START if "slow_start" in director.features else 0
        require(0 <= weight - before[address] <= step, f"unseen, weight at {disturbance}", before, director.weights)


def _is_same(one, other):
    """The status rounds ages to milliseconds, and a disturbance takes a microsecond."""
    if isinstance(one, dict) and isinstance(other, dict):
        return one.keys() == other.keys() and all(_is_same(one[key], other[key]) for key in one)
    if isinstance(one, float) and isinstance(other, float):
        return abs(one - other) < 0.0011
    return one == other


def _read_history(director):
    keys = ("since_seconds", "transitions", "last_failure", "flapping")
    return {address: {key: server.get(key) for key in keys} for address, server in director.read_servers().items()}


def _judge_status(director):
    pools = [servers for key, servers in director.kernel.destinations.items() if not key.fwmark]
    table = {server.address: (server.weight, server.upper) for servers in pools for server in servers.values()}
    for address, server in director.read_servers().items():
        shown = None if server["weight"] is None else (server["weight"], server.get("limit", 0))
        require(shown == table.get(address), "status, table", server, table)
        require(server["reasons"] or shown == (server["configured_weight"], 0), "status, reason", server)


def _judge_history(director, step, before):
    """before: the servers in the status before the step."""
    for address, server in director.read_servers().items():
        if server["name"] != before[address]["name"]:  # with DR, it has the new port of its service
            continue
        transitions = server["transitions"] - before[address]["transitions"]
        has_changed = server["alive"] is not before[address]["alive"]
        is_first_success = "alpha" in director.features and not before[address]["checks"][0]["has_run"]
        require(transitions == has_changed or is_first_success, "history, transitions", before[address], server)
        is_older = server["since_seconds"] > before[address]["since_seconds"]
        begins_anew = "alpha" in director.features and step.subject == "port"
        require(has_changed or is_older or begins_anew, "history, time in state", before[address], server)
        require(not server["transitions"] or "last_failure" in server, "history, last failure", server)


def _group_by_subject(director):
    subjects = {}
    for _time, subject, what in director.seen:
        subjects.setdefault(subject, []).append(what)
    return subjects


def _judge_drain(director, step, weights_before):
    if step.event != "drain" or step.subject not in director.drains:
        return
    seen = _group_by_subject(director)
    for address in cases.list_servers(director.features):
        if address not in director.faults:
            require(address not in seen, "drain, failed check", director.seen)
            is_cut = address in weights_before and address not in director.weights
            require(not is_cut, "drain, cut connections", director.seen)
    require(not director.weights.get(step.subject), "drain, new connections", director.weights)


def _depends_on_history(director):
    """Whether the configuration asks for a table that depends on earlier events."""
    features = director.features
    failed = sum(address in director.faults for address in PRIMARIES)
    return ("hysteresis" in features and failed == 1) or ("floor" in features and failed == len(PRIMARIES))


def _is_suspended(director):
    return "ha_suspend" in director.features and VIP not in director.vips


@simulation()
def _judge_newcomer(director):
    if _depends_on_history(director) or _is_suspended(director):
        return
    newcomer = Director(tuple(feature for feature in director.features if not cases.has_vrrp([feature])))
    for name in ("edits", "faults", "boosted"):
        setattr(newcomer, name, getattr(director, name))
    newcomer.copy_commands(director)
    newcomer.start()
    _settle(newcomer)
    require(newcomer.weights == director.weights, "alike, weights", newcomer.weights, director.weights)
    require(newcomer.kernel.services == director.kernel.services, "alike, services")
    if {"mh-fallback", "inhibit_on_failure"} <= set(director.features):
        new, old = newcomer.read_hashing(), director.read_hashing()
        require(new == old or "hash-weight" in _list_findings(director.features), "alike, hashing", new, old)


def _judge_service(director, step, began):
    features, weights, seen = director.features, director.weights, _group_by_subject(director)
    begins_to_hang = step.subject == SCRIPT and director.faults.get(SCRIPT) == "hang"
    if begins_to_hang and "fault" in seen.get("instance", ()):
        seconds = next(time for time, _subject, what in director.seen if what == "fault") - began
        require(seconds < (FALL + 1) * INTERVAL + 0.1, "service, late fault", seconds)
    if "quorum" in seen:
        (pool,) = director.checker.states.values()
        require((seen["quorum"][-1] == "up") is pool.quorum_up, "service, last quorum script", director.seen)
    if not _is_suspended(director):
        for address in director.faults.keys() & weights.keys():
            require("floor" in features or not weights[address], "service, failed server", weights)
            if "persistence_timeout" in features and not weights[address] and "floor" not in features:
                require("persistent-clients-stay" in _list_findings(features), "service, persistent clients", weights)
    if not director.faults and not director.drains:
        serving = sorted(address for address, weight in weights.items() if weight)
        require(serving == list(PRIMARIES), "service, no return of servers", weights)
        require(not cases.has_vrrp(features) or VIP in director.vips, "service, no failback")


def _judge_floor(director):
    features = set(director.features)
    if "floor" not in features or "backup_real_server" in features:
        return
    if not director.drains and not features & {"alpha", "quorum"}:
        require(any(director.weights.get(address) for address in PRIMARIES), "floor, no server", director.weights)
    if "quorum_of" in features and director.faults.keys() >= set(PRIMARIES):
        require(VIP not in director.vips, "floor, hidden from quorum_of", director.seen)


class _DefaultHost:
    """For `check`: every file exists but those of a running agent, and the sysctls of IPVS have the kernel's default."""

    def __call__(self, path):
        return not path.startswith(AGENT_STATE)

    def setting(self, _name):
        return "0"


@functools.lru_cache(maxsize=16)
def _list_findings(features):
    reading = conf.read(cases.write_file(features), "keepalived.conf", exists=_DefaultHost())
    return {finding.code for finding in reading.findings}
