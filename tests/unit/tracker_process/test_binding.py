# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Where a tracked check connects when nothing listens on 127.0.0.1, and what counts while it cannot connect at all."""

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.failure_kind import FailureKind

from lvs_agent.checks.outcome import Outcome
from lvs_agent.plan.track_checks import Places
from lvs_agent.tracker_process.binding import FIRST_MEMORY, Binding, Sockets, follow

LOCAL, OWN, VIP, BRIDGE = "127.0.0.1", "192.0.2.1", "192.0.2.80", "192.168.122.1"
BACKUP = {LOCAL: {"lo"}, OWN: {"eth0"}, BRIDGE: {"virbr0"}}
MASTER = {**BACKUP, VIP: {"eth0"}}
HEALTH = Places((VIP,), frozenset({"eth0"}), may_trust_socket=True)
ROLE = HEALTH._replace(may_trust_socket=False)
PASSED, ERROR, REFUSED = Outcome(True, "200"), Outcome(False, "503"), Outcome(False, "", kind=FailureKind.REFUSED)


@pytest.mark.parametrize(
    ("bound", "addresses", "places", "address", "passes"),
    [
        ([], MASTER, HEALTH, LOCAL, False),
        ([BRIDGE, "127.0.0.53"], MASTER, HEALTH, LOCAL, False),  # other programs on the same port
        ([OWN], BACKUP, ROLE, OWN, None),
        ([OWN], BACKUP, HEALTH._replace(client_port=80), LOCAL, False),
        ([OWN, VIP], BACKUP, HEALTH._replace(client_port=80), OWN, None),
        ([OWN, VIP], MASTER, HEALTH, OWN, None),
        ([VIP], MASTER, HEALTH, VIP, None),
        ([VIP], BACKUP, HEALTH, LOCAL, True),
        ([VIP], BACKUP, ROLE, LOCAL, False),
    ],
)
def test_after_a_refusal(bound, addresses, places, address, passes):
    """passes None: the refusal does not count, and the check is repeated at the new address."""
    binding, outcome = follow(Binding(), REFUSED, places, Sockets(80, bound, addresses), 0.0)
    assert binding.address == address
    assert (outcome and outcome.ok) is passes


def test_a_failure_at_the_vip_counts_for_a_while_after_the_vip_has_left():
    binding, outcome = follow(Binding(VIP), ERROR, HEALTH, Sockets(80, [VIP], MASTER), 0.0)
    assert outcome == ERROR
    binding, outcome = follow(binding, PASSED, HEALTH, Sockets(80, [VIP], BACKUP), 1.0)  # the new master has responded
    assert not outcome.ok
    assert follow(binding, REFUSED, HEALTH, Sockets(80, [VIP], BACKUP), FIRST_MEMORY)[1].ok


@pytest.mark.parametrize(
    ("outcomes", "kind"),
    [
        ([ERROR, ERROR, ERROR], FailureKind.BAD_RESPONSE),
        ([ERROR, PASSED, ERROR], FailureKind.SILENT),
        ([ERROR, ERROR, Outcome(False, "", kind=FailureKind.SILENT)], FailureKind.SILENT),
    ],
)
def test_that_failure_is_an_error_only_after_nothing_but_errors(outcomes, kind):
    binding = Binding(VIP)
    for second, outcome in enumerate(outcomes):
        binding, _outcome = follow(binding, outcome, HEALTH, Sockets(80, [VIP], MASTER), second)
    assert follow(binding, PASSED, HEALTH, Sockets(80, [VIP], BACKUP), 3.0)[1].kind is kind


def test_a_repeated_failure_at_the_vip_counts_twice_as_long():
    binding, _outcome = follow(Binding(VIP, 0.0, FIRST_MEMORY), ERROR, HEALTH, Sockets(80, [VIP], BACKUP), 1.0)
    assert binding.counts_for == 2 * FIRST_MEMORY


def test_a_restart_of_the_application_ends_that_failure():
    stopped, _outcome = follow(
        Binding(failed_at=0.0, counts_for=FIRST_MEMORY), REFUSED, HEALTH, Sockets(80, [], BACKUP), 1.0
    )
    assert follow(stopped, REFUSED, HEALTH, Sockets(80, [VIP], BACKUP), 2.0)[1].ok
