# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A scheduler may send every probe to one server. What the others do must neither hide its fault nor invent one."""

from __future__ import annotations

import itertools

import pytest
from test_probes_of_directors import ALARM, LOST, QUIET, R1, R2, SERVED, is_direct, pair  # noqa: F401

# ruff: noqa: F811


@pytest.mark.parametrize(("at_their_server", "expected"), [(LOST, QUIET), (SERVED, ALARM)])
def test_clients_of_another_server_count_if_it_keeps_the_directors_out_too(pair, at_their_server, expected):
    pair.start().after(20)
    pair.outcome, pair.probed_server = LOST, R1
    pair.clients, pair.direct_outcomes = {R2: "FIN_WAIT"}, {R1: LOST, R2: at_their_server}
    assert pair.after(90) == expected


@pytest.mark.parametrize(
    ("probed", "with_clients", "round_time", "expected"),
    [
        (f"{R1} {R2}", [R1], 5, ALARM),
        (f"{R1} {R2}", [R1, R2], 5, QUIET),
        ("", [R1], 12, ALARM),
        ("", [R1, R2], 12, QUIET),
        (R1, [R1], 12, QUIET),
    ],
)
def test_each_server_that_a_probe_may_have_met_needs_clients(pair, probed, with_clients, round_time, expected):
    """After a long round, the entries of its probes may have expired."""
    pair.start().after(20)
    pair.outcome, pair.probed_server, pair.round_time = LOST, probed, round_time
    pair.clients = dict.fromkeys(with_clients, "FIN_WAIT")
    assert pair.after(60) == expected
    assert pair.stays(expected)


@pytest.mark.parametrize(
    ("silent", "clients", "expected"),
    [
        ([R1, R2], {}, QUIET),
        ([R2], {}, ALARM),
        ([R2], {R1: "FIN_WAIT"}, ALARM),
        ([R2], {R2: "FIN_WAIT"}, QUIET),
        ([R2], {R1: "SYN_RECV", R2: "FIN_WAIT"}, ALARM),
    ],
)
def test_a_probe_that_has_never_passed_is_no_excuse_if_another_server_responds(pair, silent, clients, expected):
    pair.outcome, pair.probed_server, pair.clients = LOST, R2, clients
    pair.direct_outcomes = dict.fromkeys(silent, LOST)
    assert pair.start().after(60) == expected
    assert pair.stays(expected)


@pytest.mark.parametrize(("with_clients", "expected"), [(R1, ALARM), (R2, QUIET)])
def test_if_some_requests_fail_only_the_silent_server_needs_clients(pair, with_clients, expected):
    pair.start().after(20)
    outcomes, respond = itertools.cycle((SERVED, LOST)), pair.respond
    pair.respond = lambda target: respond(target) if is_direct(target) else next(outcomes)
    pair.direct_outcomes, pair.clients = {R2: LOST}, {with_clients: "FIN_WAIT"}
    assert pair.after(60) == expected
    assert pair.stays(expected)
