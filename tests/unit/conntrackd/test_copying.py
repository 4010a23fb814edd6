# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""When conntrackd gets which task, and when a backup's copy counts as complete."""

import pytest

from lvs_agent.conntrackd import copying
from lvs_agent.conntrackd.copying import IN_FLIGHT, ROUND_INTERVAL, SILENCE, Counters, Partner, Task


def read(state, now, task=Task.READ, partner=Partner(), **counters):  # noqa: B008 - it is immutable
    """The state after a task, with one more packet from the partner unless `packets` says otherwise."""
    counters = Counters(**{"packets": state.counters.packets + 1, **counters})
    return copying.take_counters(copying.begin(state, task, partner, now), counters, now)


HEARING = read(copying.start(100), 101)
AFTER_A_ROUND = read(HEARING, 110, Task.SEND_ALL, Partner(request=7))


@pytest.mark.parametrize(
    ("state", "partner", "now", "task"),
    [
        (HEARING, Partner(request=7), 110, Task.SEND_ALL),
        (AFTER_A_ROUND, Partner(request=7), 111, None),
        (AFTER_A_ROUND, Partner(request=8), 111, Task.SEND_ALL),
        (AFTER_A_ROUND, Partner(request=7), 110 + ROUND_INTERVAL, Task.SEND_ALL),
        # The peer link is down, but the copies must not expire.
        (AFTER_A_ROUND, Partner(), 111, None),
        (AFTER_A_ROUND, Partner(), 110 + ROUND_INTERVAL, Task.SEND_ALL),
        (AFTER_A_ROUND, Partner(is_master=True, request=8), 200, None),
        (read(AFTER_A_ROUND, 110 + SILENCE, packets=2), Partner(request=8), 200, None),
    ],
)
def test_when_a_master_sends_all(state, partner, now, task):
    assert copying.choose_task(state, partner, now, is_master=True) is task


@pytest.mark.parametrize(
    ("own", "is_master", "task"), [(3, False, Task.DISOWN_ALL), (0, False, Task.READ), (3, True, Task.READ)]
)
def test_only_a_backup_disowns_its_entries(own, is_master, task):
    assert copying.choose_periodic_task(read(HEARING, 102, own=own), is_master=is_master) is task


def test_a_master_disowns_once_when_its_partner_falls_silent_and_sends_all_when_that_returns():
    assert copying.choose_periodic_task(AFTER_A_ROUND, is_master=True) is Task.READ
    alone = read(AFTER_A_ROUND, 110 + SILENCE, packets=2, own=3)
    assert copying.choose_periodic_task(alone, is_master=True) is Task.DISOWN_ALL
    alone = read(alone, 116, Task.DISOWN_ALL, packets=2, own=1)
    assert copying.choose_periodic_task(alone, is_master=True) is Task.READ
    assert copying.choose_task(read(alone, 117), Partner(request=7), 117, is_master=True) is Task.SEND_ALL


def test_only_many_refusals_at_once_are_a_problem():
    few = read(read(HEARING, 102, refused=copying.CLASHES), 103, refused=2 * copying.CLASHES)
    assert few.refused_at == HEARING.refused_at
    assert read(few, 104, refused=4 * copying.CLASHES).refused_at == 104


def test_a_round_is_served_when_it_is_acknowledged():
    sending = read(AFTER_A_ROUND, 111, Task.SEND_ALL, Partner(request=8), queued=IN_FLIGHT + 1)
    assert (sending.served, sending.backlog_since) == (7, 111)
    assert read(sending, 112, queued=IN_FLIGHT).served == 8


@pytest.mark.parametrize("more_packets", [0, IN_FLIGHT], ids=["quiet", "busy"])
def test_a_copy_is_complete_when_the_last_messages_of_the_served_round_are_handled(more_packets):
    master = Partner(is_master=True, request=1, served=HEARING.request)
    assert copying.awaits_copy(HEARING, master, 110)
    assert copying.choose_task(HEARING, master, 110, is_master=False) is Task.READ
    behind = read(read(HEARING, 110, partner=master, packets=5000), 110, partner=master)
    assert copying.awaits_copy(behind, master, 110)
    complete = read(behind, 110, partner=master, packets=behind.counters.packets + more_packets)
    assert not copying.awaits_copy(complete, master, 110)
    assert copying.choose_task(complete, master, 110, is_master=False) is None
    assert copying.awaits_copy(copying.ask_for_round(complete, 110), master, 110)


@pytest.mark.parametrize(
    ("state", "partner", "now", "waits"),
    [
        (copying.start(100), Partner(is_master=True), 101, True),
        (copying.start(100), Partner(is_master=True, request=1), 100 + SILENCE, False),
        (HEARING, Partner(is_master=True), 100 + SILENCE, False),
        (HEARING, Partner(request=1), 101, False),
    ],
)
def test_a_backup_waits_only_for_a_master_whose_copy_can_come(state, partner, now, waits):
    assert copying.awaits_copy(state, partner, now) is waits
