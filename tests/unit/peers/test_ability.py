# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The comparison of two directors' reports, the trial that confirms it, and both on the wire."""

from __future__ import annotations

import json
from dataclasses import replace

import pytest

from lvs_agent.peers import session, trial, yielding
from lvs_agent.peers.ability import MAX_IDS, Ability, Health, Rank, Reports, Role, Unit
from lvs_agent.peers.lease import Terms
from lvs_agent.peers.returning import PeerState
from lvs_agent.peers_process import wire
from lvs_agent.peers_process.comparison import UnitState, dump_state, load_state

UNIT = Unit(("V", "W"), frozenset("ab"), "0123456789")
MASTER = Role.SERVING | Role.READY


def make_ability(services, roles) -> Ability:
    return Ability(services, roles, dict.fromkeys(roles, Rank(100)), frozenset([UNIT.shape]))


def report(letters: str, role: Role = Role.READY) -> Ability:
    """letters: the health of the services a, b and c; `-` for one that the file lacks. The unit does not have c."""
    services = {name: Health(letter) for name, letter in zip("abc", letters) if letter != "-"}
    return make_ability(services, dict.fromkeys(UNIT.routers, role))


def is_successor(other, here, unit=UNIT) -> bool:
    return bool(yielding.step(yielding.State(), Reports(unit, here, {"d2": other}, 1), "", 0.0)[0].trials.running)


CASES = {
    "its kernel has refused another service": ("fs", "sr", False),
    "its kernel has refused one that a sorry server may serve here": ("ff", "sr", False),
    "the kernel has refused a service here": ("rs", "ss", True),
    "it serves what fails here": ("fs", "ss", True),
    "both lack another service": ("ff", "sf", True),
    "the same failure": ("fs", "fs", False),
    "it lacks another service": ("fs", "sf", False),
    "its file lacks another service": ("fs", "s-", False),
    "its file lacks the failed service": ("fs", "-s", False),
    "it has not checked another service yet": ("fs", "su", False),
    "neither has": ("fu", "su", True),
    "another service begins to fail there": ("fs", "sc", False),
    "another service is drained there": ("fs", "sd", False),
    "another service flaps": ("fl", "sl", True),
    "the failed service flaps there": ("fs", "ls", False),
    "the failed service is drained there": ("fs", "ds", False),
    "it does not check the failed service": ("fs", "as", False),
    "forwarding is off, and there are no checks": ("bs", "as", True),
    "a drain here": ("ds", "ss", False),
    "retries are not over": ("cs", "ss", False),
    "no result yet": ("us", "ss", False),
    "it lacks a service of another unit": ("fss", "ssf", True),
    "only a service of another unit fails": ("ssf", "sss", False),
}


@pytest.mark.parametrize(("ours", "theirs", "expected"), CASES.values(), ids=CASES)
def test_who_is_a_successor(ours, theirs, expected):
    assert is_successor(report(theirs), report(ours, MASTER)) is expected


@pytest.mark.parametrize("roles", [{"V": Role.READY}, {"V": Role.READY, "W": Role(0)}])
def test_a_successor_is_ready_for_every_router_of_the_unit(roles):
    assert not is_successor(make_ability(report("ss").services, roles), report("fs", MASTER))


@pytest.mark.parametrize(("ours", "expected"), [("fa", False), ("bb", True)])
def test_a_service_without_checks_is_not_put_at_risk(ours, expected):
    assert is_successor(report("sa"), report(ours, MASTER), replace(UNIT, unproven=frozenset("b"))) is expected


def run_trial(answers, number_offset=0):
    """Return the state after these answers of the other director, and the effects."""
    reports, now = Reports(UNIT, report("ff", MASTER), {"d2": report("ss")}, 1), 0.0
    state, effects = yielding.step(yielding.State(), reports, "", now)
    for answer in answers:
        trials = trial.confirm(state.trials, "d2", effects[-1].number + number_offset, frozenset(answer), now)
        state = replace(state, trials=trials)
        for now in (now, trials.running["d2"].ask_at):  # noqa: B020
            state, more = yielding.step(state, reports, "", now)
            effects += more
    return state, effects


def test_own_checks_are_repeated_between_the_confirmations():
    state, effects = run_trial(["ab"] * 3)
    assert state.grant == yielding.Grant("d2", frozenset("ab"), yields=False)
    assert [getattr(effect, "restart", "ask") for effect in effects] == ["ask", True, "ask", False, "ask"]


@pytest.mark.parametrize("answers", [["a", "a"], ["a", "a", "", "a", "a"], ["a", "b", "a"]], ids=str)
def test_one_service_must_be_confirmed_three_times_in_a_row(answers):
    assert not run_trial(answers)[0].grant


def test_an_answer_to_an_earlier_request_does_not_count():
    assert not run_trial(["a"] * 4, number_offset=-1)[0].grant


def test_the_largest_report_fits_into_a_message_and_comes_back():
    services = {f"{number:010x}": list(Health)[number % len(Health)] for number in range(MAX_IDS - 16)}
    roles = {f"{number:010x}": Role(number) for number in range(32)}
    message = wire.Report(PeerState(), ability=make_ability(services, roles))
    assert len(wire.encode(message)) < 0.75 * session.LONGEST
    assert wire.decode(wire.encode(message)) == message


@pytest.mark.parametrize("kind", [wire.AskProof, wire.Proof])
def test_a_trial_comes_back(kind):
    assert wire.decode(wire.encode(kind("V", 7, frozenset("ab")))) == kind("V", 7, frozenset("ab"))


def test_the_health_of_a_newer_agent_is_unknown():
    body = json.dumps({"said": {}, "ability": {"services": "0123456789z", "roles": ""}}).encode()
    assert wire.decode(body).ability == Ability({"0123456789": Health.UNKNOWN})


@pytest.mark.parametrize(
    "fields",
    [
        {"said": {}, "ability": {"services": ""}},
        {"said": {}, "ability": {"services": "0123s", "roles": ""}},
        {"said": {}, "ability": {"services": "", "roles": "0123456789z"}},
        {"said": {}, "ability": {"services": "", "roles": "", "ranks": "00c8"}},
        {"said": {}, "ability": {"services": "", "roles": "", "grants": "0123456789c9"}},
        {"prove": {"unit": "V", "number": 1}},
        {"proof": {"unit": "V", "number": -1, "services": []}},
    ],
    ids=str,
)
def test_a_malformed_message_is_refused(fields):
    with pytest.raises(ValueError, match=r"data\["):
        wire.decode(json.dumps(fields).encode())


def test_a_standby_comes_back():
    roles = {"0123456789": Role.READY, "123456789a": Role.STANDBY | Role.SERVING, "23456789ab": Role.DEGRADED}
    message = wire.Report(PeerState(), ability=make_ability({}, roles))
    assert wire.decode(wire.encode(message)) == message


def test_the_leases_of_the_most_virtual_routers_fit_into_a_message_and_come_back():
    roles = {f"{number:010x}": Role(number % 512) for number in range(MAX_IDS // 4)}
    own = Ability({}, roles, dict.fromkeys(roles, Rank(200, 20)), frozenset(roles))
    message = wire.Report(PeerState(), ability=own, grants=dict.fromkeys(roles, Terms(201, is_return=True)))
    assert len(wire.encode(message)) < 0.75 * session.LONGEST
    assert wire.decode(wire.encode(message)) == message


def test_the_next_process_reads_the_record():
    state = run_trial(["ab"] * 3)[0]
    assert load_state(dump_state(UnitState(state))).granted == yielding.State(state.grant, state.history)


@pytest.mark.parametrize("text", ["", "[]", "{}", '{"granted": {"grant": {"later": 1}}, "held": {}}'])
def test_a_record_of_another_form_is_no_lease(text):
    assert load_state(text) == UnitState()
