# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides what a host does with the open connections of a VIP that has left it. Times are seconds."""

from __future__ import annotations

import enum
import math
from typing import NamedTuple

ERROR_TIMEOUT, ERROR_INTERVALS = 2.0, 2.5
"""How long a check has to get nothing but errors after the move, in seconds and in its intervals; the longer counts. An
overloaded host recovers in that time, and a fault of all hosts shows on the successor."""
FAILING_TIMEOUT = 15.0
"""How long clients may go on sending to a host whose check fails in another way, but not by slowness. Those that keep
their connection for many requests would otherwise stay with a broken application."""
HUNG_TIMEOUT = 5.0
"""A failing application that has served none of its connections for so long is not expected to serve them."""
PROBE_DELAY, SILENCE_TIMEOUT = 2.0, 7.0
"""Without any packet of a client, the times after which some are asked for one, and after which none is expected."""


class Action(enum.Enum):
    """The steps that reset nobody."""

    WAIT = "no linked host has the VIP, so it may still come back"
    FINISH = "keep the VIP for the connections, and have their packets passed on"
    END = "nothing is left to do"


class Reset(enum.Enum):
    """Why the remaining connections are reset."""

    DEADLINE = "finish_timeout is over"
    ASKED = "an operator has asked for that"
    FAULT = "this host may have lost its role"
    NOT_PASSED = "the new master cannot pass their packets on"
    SILENCE = "their packets do not arrive here"
    HUNG = "the application hangs"
    FAILING = "their clients still send, and its check still fails"
    NOT_RETAINED = "this host cannot keep the VIP for them"
    REMOVED = "no agent finishes them any more"


class Successor(enum.Enum):
    """The linked host that has the VIP now."""

    UNKNOWN = "none is known"
    ABLE = "it passes packets on"
    UNABLE = "it lacks the means for that"


class Situation(NamedTuple):
    """What this host knows of itself and of the others."""

    successor: Successor
    is_fault: bool = False
    is_failing: bool = False
    """A tracked check fails, and no operator has asked for the move."""
    is_slow: bool = False
    """It fails only by timeouts."""
    error_interval: float = 0.0
    """The interval of a failing check whose last attempt has got an error; else 0."""
    is_shared_failure: bool = False
    """What fails here fails on the successor too, so clients would gain nothing there."""
    is_asked: bool = False
    """An operator wants all clients to move now."""


class Traffic(NamedTuple):
    """What the kernel says of a VIP's connections."""

    connections: int
    silence: float = math.inf
    """Since any client has sent a packet."""
    idleness: float = math.inf
    """Since the application has sent or read anything, or has ended a connection."""
    is_back: bool = False
    """The host has the VIP again."""
    has_unread: bool = False
    """The application has left data unread on a connection that it has accepted."""
    response_age: float = 0.0
    """Since the application has sent data on any connection."""


class Departure(NamedTuple):
    """A VIP that has left this host. All times are those of the monotonic clock."""

    left_at: float
    deadline: float
    began_at: float | None = None
    """When a successor was first seen."""
    expected_since: float | None = None
    """Since when packets should arrive and none has: a successor was known, and no client has been heard."""
    failing_since: float | None = None
    errors_since: float | None = None
    """Both count only while a successor does better, and never for slowness."""

    @property
    def has_begun(self) -> bool:
        """Whether a successor has been seen, so that the VIP is kept for its connections."""
        return self.began_at is not None


def follow(departure: Departure, situation: Situation, now: float) -> Departure:
    """Return the departure with its timers started or cleared, as the situation now is."""

    def since(before: float | None, *, holds: bool) -> float | None:
        """Return since when a condition holds: `before` if it already did, else now; None if it does not hold."""
        return (now if before is None else before) if holds else None

    has_successor = situation.successor is not Successor.UNKNOWN
    is_successor_better = has_successor and not situation.is_shared_failure
    fails_only_here = situation.is_failing and is_successor_better
    return departure._replace(
        began_at=since(departure.began_at, holds=has_successor or departure.has_begun),
        expected_since=since(departure.expected_since, holds=has_successor),
        failing_since=since(departure.failing_since, holds=fails_only_here and not situation.is_slow),
        errors_since=since(departure.errors_since, holds=situation.error_interval > 0 and is_successor_better),
    )


def hear(departure: Departure, traffic: Traffic, now: float) -> Departure:
    """Return the departure with `expected_since` moved up to the last packet of any client.

    When the busy connections end, the kernel knows only the long silence of the idle ones. They were never asked for a
    packet while the others showed that packets arrive, so that silence must not count against them.
    """
    if departure.expected_since is None:
        return departure
    return departure._replace(expected_since=max(departure.expected_since, now - traffic.silence))


def decide(departure: Departure, situation: Situation, traffic: Traffic, now: float) -> Action | Reset:
    """Return the next step for all connections of the VIP, or why they are reset. Call `follow` first."""
    if traffic.is_back or not traffic.connections:
        return Action.END
    # After a short fault on all hosts the VIP returns, and its connections go on as if nothing had happened.
    if not departure.has_begun:
        return Action.WAIT if now < departure.deadline else Action.END
    reasons = (
        (situation.is_asked, Reset.ASKED),
        # A check that fails closed asks for a role, and clients must not go on writing to a former primary.
        (situation.is_fault, Reset.FAULT),
        (situation.successor is Successor.UNABLE, Reset.NOT_PASSED),
        (now >= departure.deadline, Reset.DEADLINE),
        (_is_hung(departure, situation, traffic, now), Reset.HUNG),
        (_measure_silence(departure, traffic, now) >= SILENCE_TIMEOUT, Reset.SILENCE),
    )
    return next((reason for applies, reason in reasons if applies), Action.FINISH)


def _is_hung(departure: Departure, situation: Situation, traffic: Traffic, now: float) -> bool:
    """Return whether a failing application has stopped serving its connections.

    Silence alone does not show that of a slow one: a full proxy may have only idle clients, which it serves well.
    """
    if not situation.is_failing or situation.is_shared_failure or traffic.idleness < HUNG_TIMEOUT:
        return False
    has_failure_lasted = departure.failing_since is not None and now >= departure.failing_since + ERROR_TIMEOUT
    return traffic.has_unread or has_failure_lasted


def find_end_of_errors(departure: Departure, situation: Situation) -> float:
    """Return when the present errors of the check will have lasted long enough for a reset; infinity without any."""
    if departure.errors_since is None:
        return math.inf
    return departure.errors_since + max(ERROR_TIMEOUT, ERROR_INTERVALS * situation.error_interval)


def must_leave(
    departure: Departure, situation: Situation, last_request: float, last_response: float, now: float
) -> bool:
    """Return whether a connection is reset, because its client goes on using an application that keeps failing.

    last_request, last_response: the times of its last data in each direction.
    A client that has asked and got a response since the errors began has probably got one of them.
    A download that began before the failure may take the whole time.
    """
    errors_since, failing_since = departure.errors_since, departure.failing_since
    has_met_errors = errors_since is not None and min(last_request, last_response) > errors_since
    have_errors_lasted = now >= find_end_of_errors(departure, situation)
    still_sends = failing_since is not None and last_request > failing_since + 1
    has_failure_lasted = failing_since is not None and now >= failing_since + FAILING_TIMEOUT
    return (has_met_errors and have_errors_lasted) or (still_sends and has_failure_lasted)


def is_unanswered(
    departure: Departure, situation: Situation, traffic: Traffic, last_request: float, now: float
) -> bool:
    """Return whether a connection is reset, because its client waits for an application that answers nobody.

    A proxy whose backends hang does that, and a client with HTTP/2 would try again on the same connection for ever.
    """
    if departure.began_at is None or not situation.is_failing or situation.is_shared_failure:
        return False
    is_mute = min(traffic.response_age, now - departure.began_at) >= FAILING_TIMEOUT
    awaits_response = now - FAILING_TIMEOUT < last_request <= now - ERROR_TIMEOUT
    return is_mute and awaits_response


def needs_probe(departure: Departure, traffic: Traffic, now: float) -> bool:
    """Return whether clients should be asked for a packet.

    A network with anti-spoofing drops what the new master passes on, and the clients would then hang until the
    deadline. From here that looks like idle connections, so the clients have to be made to send something.
    """
    return _measure_silence(departure, traffic, now) >= PROBE_DELAY


def _measure_silence(departure: Departure, traffic: Traffic, now: float) -> float:
    """Return for how long packets of the clients have been expected, and none has arrived."""
    return 0.0 if departure.expected_since is None else min(traffic.silence, now - departure.expected_since)
