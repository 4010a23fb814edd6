# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Sends the requests of the client probe in rounds. A target fails only if a second, more patient round fails too."""

from __future__ import annotations

import contextlib
import time
from collections.abc import Collection, Sequence
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Callable, NamedTuple, Protocol

from ..failure_kind import FailureKind
from .dialogue import Dialogue
from .position import PositionError
from .records import (
    BAD_RESPONSE,
    NO_MASTER,
    NOT_MEASURED,
    REFUSED,
    SERVED,
    TIMEOUT,
    make_request,
    read_symptom,
    skip,
    summarize,
)

if TYPE_CHECKING:
    from .records import Measurement, Outcome, Request, Target

FIRST_TIMEOUT, TIMEOUT_OF_RETRY, MAX_TIMEOUT = 1.0, 4.0, 15.0
"""Seconds for one request. A retry waits as long as the service's check, within these bounds."""
RETRANSMIT_INTERVAL, POLL_INTERVAL = 0.5, 0.02
RETRY_SPACING, LIMITED_SPACING = 0.15, 1.1
"""Seconds between the requests of a retry if only some were served, and if the others were asked to wait."""
SWEEP = 10
"""The further requests, at RETRY_SPACING, if a whole slow retry got status 503. The sender's own health checks may use
up nginx's limit for a part of each second, which slow requests can meet every time. These cover a whole second, and
nginx does not count those that it rejects."""
REMOVAL_TIME = 15.0
"""Seconds that the master's health checks get to take out a server that has just failed."""
BATCH_SIZE = 32
"""The number of targets that get requests at the same time."""
TIME_LIMIT = 30.0
"""Seconds after which no further batch begins."""


class Attempt(Protocol):
    """One request under way."""

    def retransmit(self) -> None:
        """Send again what may have been lost."""

    def close(self) -> None:
        """End the request and free its port."""


class Transport(Protocol):
    """Carries the requests of one round."""

    def find_source(self, target: Target) -> str:
        """Return the source address for a target, with its prefix length. Raises PositionError."""

    def start(self, target: Target, dialogue: Dialogue) -> Attempt | None:
        """Begin a request. Return None if the dialogue has ended already. Raises OSError."""

    def wait(self, seconds: float) -> None:
        """Pass what arrives to the dialogues. Wait at most this long for something to arrive."""

    def close(self) -> None:
        """Free the sockets."""


OpenTransport = Callable[[Sequence["Target"], float], Transport]
"""Takes the targets of a round and its timeout. Raises OSError."""


class Patience(NamedTuple):
    """When failed targets get more than two rounds.

    seconds: for all targets, as after a change.
    unsettled: the services of which a server is known to be down, which the master may not have noticed yet.
    unserved: the services whose last requests all got status 503. A sweep would only add to the load of such a site.
    """

    seconds: float = 0.0
    unsettled: Collection[str] = ()
    unserved: Collection[str] = ()

    def allows_retry(self, measurement: Measurement, rounds: int, elapsed: float, *, is_checked: bool = True) -> bool:
        """Whether to try a failed target again. elapsed: seconds from its first round to its last."""
        if rounds == 2 and measurement["served"] and measurement["result"] == TIMEOUT:
            return True  # a peak of load delays some requests once, a broken server in every round
        may_be_removed = measurement["service"] in self.unsettled or (
            is_checked and measurement["result"] == BAD_RESPONSE
        )
        if measurement["served"] and may_be_removed:
            return elapsed < max(self.seconds, REMOVAL_TIME)
        return elapsed < self.seconds


def measure(targets: Sequence[Target], open_transport: OpenTransport, patience: Patience) -> list[Measurement]:
    """Return a measurement for each target."""
    deadline = time.monotonic() + TIME_LIMIT
    measurements: list[Measurement] = []
    for start in range(0, len(targets), BATCH_SIZE):
        batch = targets[start : start + BATCH_SIZE]
        if time.monotonic() < deadline:
            measurements += _measure_batch(batch, open_transport, patience)
        else:
            measurements += [skip(target, f"used up its {TIME_LIMIT:g} s on other services") for target in batch]
    return measurements


def _measure_batch(targets: Sequence[Target], open_transport: OpenTransport, patience: Patience) -> list[Measurement]:
    began = time.monotonic()
    measurements = _run_round([_Series(target) for target in targets], open_transport, FIRST_TIMEOUT)
    failed = [index for index, measurement in enumerate(measurements) if _has_failed(measurement)]
    delay = FIRST_TIMEOUT
    rounds = 1
    while failed:
        rounds += 1
        time.sleep(max(0.0, began + delay - time.monotonic()))
        elapsed = time.monotonic() - began
        delay = 2 * elapsed
        retries = [_plan_retry(targets[index], measurements[index], patience) for index in failed]
        retried = dict(zip(failed, _run_round(retries, open_transport, TIMEOUT_OF_RETRY)))
        failed = []
        for index, measurement in retried.items():
            before, measurements[index] = measurements[index], measurement
            is_checked = targets[index]["request"].get("is_checked", True)
            if _has_failed(measurement) and patience.allows_retry(measurement, rounds, elapsed, is_checked=is_checked):
                failed.append(index)
            _add_earlier_round(targets[index], measurement, before)
    return _test_silent_paths(targets, measurements, open_transport)


def _add_earlier_round(target: Target, retry: Measurement, before: Measurement) -> None:
    """Add to a retry what it must not hide: an earlier error, or the requests that used up a strict rate limit."""
    if "status" in before:
        retry["earlier_status"] = before["status"]
    may_be_limited = target["request"].get("is_guess") and read_symptom(retry).asks_to_wait
    if may_be_limited and not retry["served"]:
        retry["served"] = before["served"]
        retry["sent"] += before["served"]


def _test_silent_paths(
    targets: Sequence[Target], measurements: list[Measurement], open_transport: OpenTransport
) -> list[Measurement]:
    """Tell a slow page that nobody has named from a path that passes only the SYN, by a handshake with its FIN."""
    silent = [
        index
        for index, measurement in enumerate(measurements)
        if targets[index]["request"].get("is_guess") and read_symptom(measurement).kind is FailureKind.SILENT
    ]
    if not silent:
        return measurements
    handshakes = [
        _Series({**targets[index], "request": make_request()}, TIMEOUT_OF_RETRY, TIMEOUT_OF_RETRY) for index in silent
    ]
    for index, handshake in zip(silent, _run_round(handshakes, open_transport, TIMEOUT_OF_RETRY)):
        if handshake["result"] == TIMEOUT:
            measurements[index].update({"result": REFUSED, "detail": "nothing is acknowledged after the handshake"})
    return measurements


def _has_failed(measurement: Measurement) -> bool:
    return measurement["result"] not in (SERVED, NOT_MEASURED)


def _run_round(all_series: list[_Series], open_transport: OpenTransport, timeout: float) -> list[Measurement]:
    targets = [series.target for series in all_series]
    try:
        transport = open_transport(targets, timeout)
    except OSError as error:
        return [skip(target, f"cannot send requests: {error}") for target in targets]
    with contextlib.closing(transport):
        running = all_series
        now = time.monotonic()
        while running := [series for series in running if series.advance(transport, now)]:
            # The time is read before the sockets, so that a pause of this process lets no request time out.
            now = time.monotonic()
            transport.wait(POLL_INTERVAL)
    return [summarize(series.target, series.source, series.outcomes) for series in all_series]


def _plan_retry(target: Target, failed: Measurement, patience: Patience) -> _Series:
    """A retry waits longer and sends no faster, because the probe itself may have tripped a limit."""
    timeout = min(MAX_TIMEOUT, max(TIMEOUT_OF_RETRY, target["request"]["timeout"]))
    symptom = read_symptom(failed)
    series = _Series(target, timeout, timeout, has_failed_to_connect=not symptom.has_connected)
    if target["request"].get("may_be_slow"):
        series.response_timeout = MAX_TIMEOUT
    if symptom.asks_to_wait and (failed["served"] or target["request"].get("is_guess")):
        series.target = {**target, "parallel": 1}  # the limit may be one of connections
        series.spacing, series.may_sweep = LIMITED_SPACING, failed["service"] not in patience.unserved
        series.next_start = time.monotonic() + LIMITED_SPACING
    elif failed["served"]:
        series.spacing = RETRY_SPACING
    return series


@dataclass
class _OpenRequest:
    dialogue: Dialogue
    attempt: Attempt | None
    started: float
    transmitted: float


@dataclass
class _Series:
    """The requests of one round to one target."""

    target: Target
    timeout: float = FIRST_TIMEOUT
    response_timeout: float = FIRST_TIMEOUT
    """Replaces `timeout` once a request has its connection."""
    has_failed_to_connect: bool = False
    """Whether the previous round failed without a connection. Only then does a handshake show a working server."""
    spacing: float = 0.0
    may_sweep: bool = False
    next_start: float = 0.0
    source: str = ""
    outcomes: list[Outcome] = field(default_factory=list)
    requests: list[_OpenRequest] = field(default_factory=list)
    latest: Dialogue | None = None
    pause_end: float | None = None

    def __post_init__(self) -> None:
        self.unsent = self.target["count"]

    def advance(self, transport: Transport, now: float) -> bool:
        """End and begin requests. Return whether any is open or still to be sent."""
        self.requests = [request for request in self.requests if self._follow(request, now)]
        if self.may_sweep and not (self.requests or self.unsent) and all(one.status == 503 for one in self.outcomes):
            self.may_sweep, self.unsent, self.spacing, self.next_start = False, SWEEP, RETRY_SPACING, now
        while self.unsent and len(self.requests) < self.target["parallel"] and now >= self.next_start:
            if self._gives_way(now):
                break
            self.next_start = now + self.spacing
            self.unsent -= 1
            self.requests.append(self._start(transport))
            self.latest = self.requests[-1].dialogue
        return bool(self.requests or self.unsent)

    def _gives_way(self, now: float) -> bool:
        """Return whether to pause, because the latest request has not reached a working server.

        The hosts of a play retry at the same moment. If they all kept one pace, a round-robin scheduler would give
        the broken server to the same host each time, and the others would report that all is well. So the host that
        meets it first leaves them the time for one series.
        """
        if not self.spacing or self.latest is None:
            return False
        if self.target["protocol"] == "TCP" and self.has_failed_to_connect and self.latest.is_connected:
            return False
        if self.latest.outcome and self.latest.outcome.result == SERVED:
            return False
        if self.pause_end is None:
            self.pause_end = now + self.target["count"] * RETRY_SPACING
        return now < self.pause_end

    def _start(self, transport: Transport) -> _OpenRequest:
        dialogue = Dialogue(self.target["request"])
        attempt = None
        try:
            self.source = self.source or transport.find_source(self.target)
            if self.target["request"]["tls_name"] is not None:
                dialogue = _make_tls_dialogue(self.target["request"])
            attempt = transport.start(self.target, dialogue)
        except PositionError as error:
            dialogue.finish(NOT_MEASURED, str(error))
        except (OSError, ValueError) as error:
            dialogue.finish(NOT_MEASURED, f"cannot send requests: {error}")
        now = time.monotonic()
        return _OpenRequest(dialogue, attempt, now, now)

    def _follow(self, request: _OpenRequest, now: float) -> bool:
        """Return whether the request stays open."""
        timeout = self.response_timeout if request.dialogue.is_connected else self.timeout
        if now > request.started + timeout:
            request.dialogue.on_timeout(self.target["protocol"])
        outcome = request.dialogue.outcome
        if outcome is None:
            if request.attempt and now > request.transmitted + RETRANSMIT_INTERVAL:
                request.transmitted = now
                request.attempt.retransmit()
            return True
        if request.attempt:
            request.attempt.close()
        self.outcomes.append(outcome)
        is_confirmed = self.spacing and len({ended.result for ended in self.outcomes}) > 1
        if outcome.result in (TIMEOUT, NO_MASTER, NOT_MEASURED) or is_confirmed:
            self.unsent = 0
        return False


def _make_tls_dialogue(request: Request) -> Dialogue:
    from .tls_dialogue import TlsDialogue  # noqa: PLC0415 - importing ssl takes longer than most rounds

    return TlsDialogue(request)
