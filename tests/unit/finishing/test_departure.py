# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a former master does with its connections. The VIP leaves at the time 0, with a finish_timeout of 300 s."""

from __future__ import annotations

import pytest

from lvs_agent.finishing.departure import (
    Action,
    Departure,
    Reset,
    Situation,
    Successor,
    Traffic,
    decide,
    follow,
    hear,
    is_unanswered,
    must_leave,
    needs_probe,
)

ALONE, MOVED = Situation(Successor.UNKNOWN), Situation(Successor.ABLE)
FAILING, FAULT = MOVED._replace(is_failing=True), MOVED._replace(is_fault=True)
ERRORS, SLOW = FAILING._replace(error_interval=0.2), FAILING._replace(is_slow=True)
PAGE_ERRORS = FAILING._replace(error_interval=2)
SHARED = ERRORS._replace(is_shared_failure=True)
BUSY, IDLE, UNHEARD = Traffic(3, 0, 0), Traffic(3, 1, 600), Traffic(3, 600, 600)


def follow_all(history):
    departure = Departure(0, 300)
    for now, situation in history.items():
        departure = follow(departure, situation, now)
    return departure


CASES = {
    "busy connections go on": ({0: MOVED, 299: MOVED}, BUSY, Action.FINISH),
    "idle ones too, if their clients respond": ({0: MOVED, 299: MOVED}, IDLE, Action.FINISH),
    "the last has ended": ({0: MOVED}, Traffic(0), Action.END),
    "the VIP is back": ({0: MOVED, 400: FAULT}, BUSY._replace(is_back=True), Action.END),
    "the deadline": ({0: MOVED, 300: MOVED}, BUSY, Reset.DEADLINE),
    "a former primary": ({0: FAULT}, BUSY, Reset.FAULT),
    "a fault while it finishes": ({0: MOVED, 9: ALONE._replace(is_fault=True)}, BUSY, Reset.FAULT),
    "a fault of all hosts may pass": ({0: ALONE._replace(is_fault=True)}, UNHEARD, Action.WAIT),
    "nobody has taken the VIP until the deadline": ({300: ALONE}, UNHEARD, Action.END),
    "a successor without the means": ({0: Situation(Successor.UNABLE)}, BUSY, Reset.NOT_PASSED),
    "silence from before the move does not count": ({0: MOVED, 6: MOVED}, UNHEARD, Action.FINISH),
    "anti-spoofing": ({0: MOVED, 7: MOVED}, UNHEARD, Reset.SILENCE),
    "nor does the silence while the successor is replaced": ({0: MOVED, 9: ALONE, 13: MOVED}, UNHEARD, Action.FINISH),
    "a failing application that serves": ({0: FAILING, 299: FAILING}, BUSY, Action.FINISH),
    "one that serves nobody": ({0: FAILING, 2: FAILING}, IDLE, Reset.HUNG),
    "but its fault may still show on the successor": ({0: FAILING, 1: FAILING}, IDLE, Action.FINISH),
    "a full proxy whose clients are idle": ({0: SLOW, 299: SLOW}, IDLE, Action.FINISH),
    "a slow one that has not yet read all": ({0: SLOW, 299: SLOW}, BUSY._replace(has_unread=True), Action.FINISH),
    "one that hangs": ({0: SLOW}, IDLE._replace(has_unread=True), Reset.HUNG),
    "one that hangs on the successor too": ({0: SHARED, 9: SHARED}, IDLE._replace(has_unread=True), Action.FINISH),
    "an operator cannot wait": ({0: MOVED._replace(is_asked=True)}, BUSY, Reset.ASKED),
}


@pytest.mark.parametrize(("history", "traffic", "step"), CASES.values(), ids=CASES)
def test_the_next_step(history, traffic, step):
    now = max(history)
    assert decide(follow_all(history), history[now], traffic, now) is step


@pytest.mark.parametrize(
    ("situation", "traffic", "is_needed"), [(MOVED, UNHEARD, True), (MOVED, IDLE, False), (ALONE, UNHEARD, False)]
)
def test_clients_are_probed_only_while_packets_should_arrive_and_do_not(situation, traffic, is_needed):
    assert needs_probe(follow_all({0: MOVED, 2: situation}), traffic, 2) is is_needed


def test_idle_clients_are_probed_and_not_reset_when_the_busy_ones_have_left():
    departure = hear(follow_all({0: MOVED}), BUSY, 100)
    assert (decide(departure, MOVED, UNHEARD, 102), needs_probe(departure, UNHEARD, 102)) == (Action.FINISH, True)
    assert decide(hear(departure, UNHEARD, 107), MOVED, UNHEARD, 107) is Reset.SILENCE


LEAVING = {
    "slowness resets nobody": ({0: SLOW, 299: SLOW}, (299, 299), False),
    "a keep-alive client sits out a short failure": ({0: FAILING, 14: FAILING}, (14, 14), False),
    "but not a longer one": ({0: FAILING, 15: FAILING}, (15, 15), True),
    "a download goes on": ({0: ERRORS, 200: ERRORS}, (-1, 200), False),
    "a host that has recovered": ({0: ERRORS, 5: MOVED, 200: MOVED}, (200, 200), False),
    "a second failure counts from its beginning": ({0: FAILING, 5: MOVED, 20: FAILING, 34: FAILING}, (34, 34), False),
    "a client that has got an error leaves soon": ({0: ERRORS, 2: ERRORS}, (0.5, 0.5), True),
    "but not before an overloaded host can recover": ({0: ERRORS, 1.9: ERRORS}, (1, 1), False),
    "which a check shows later that runs less often": ({0: PAGE_ERRORS, 4.9: PAGE_ERRORS}, (4, 4), False),
    "that time begins with the move": ({0: ERRORS._replace(successor=Successor.UNKNOWN), 2: ERRORS}, (2, 2), False),
    "and again after a success": ({0: ERRORS, 1: FAILING, 1.2: ERRORS, 3: ERRORS}, (3, 3), False),
    "an upload has time to finish": ({0: ERRORS, 14: ERRORS}, (14, -1), False),
    "the successor is no better": ({0: SHARED, 200: SHARED}, (200, 200), False),
    "until it recovers": ({0: SHARED, 200: ERRORS, 202: ERRORS}, (201, 201), True),
}
"""With the times of the client's last request, and of the last response to it."""


@pytest.mark.parametrize(("history", "times", "leaves"), LEAVING.values(), ids=LEAVING)
def test_clients_that_go_on_sending_leave_a_failing_host(history, times, leaves):
    assert must_leave(follow_all(history), history[max(history)], *times, max(history)) is leaves


UNANSWERED = {
    "a proxy whose backends hang": ({0: SLOW, 15: SLOW}, 20, 12, True),
    "it has time to recover": ({0: SLOW, 14: SLOW}, 20, 12, False),
    "a slow one that has responded to any client": ({0: SLOW, 99: SLOW}, 14, 96, False),
    "the response may be on its way": ({0: SLOW, 99: SLOW}, 99, 98, False),
    "a client that only waits for an event": ({0: SLOW, 99: SLOW}, 99, 50, False),
    "a host whose check passes": ({0: MOVED, 99: MOVED}, 99, 96, False),
    "the successor is no better": ({0: SHARED, 99: SHARED}, 99, 96, False),
}
"""With the age of the last response to any client, and the time of this client's last request."""


@pytest.mark.parametrize(("history", "response_age", "last_request", "leaves"), UNANSWERED.values(), ids=UNANSWERED)
def test_clients_that_go_on_asking_leave_a_host_that_answers_nobody(history, response_age, last_request, leaves):
    traffic, now = BUSY._replace(response_age=response_age), max(history)
    assert is_unanswered(follow_all(history), history[now], traffic, last_request, now) is leaves
