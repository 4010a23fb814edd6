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

from .dialogue import Dialogue
from .position import PositionError
from .records import BAD_RESPONSE, NO_MASTER, NOT_MEASURED, SERVED, TIMEOUT, skip, summarize

if TYPE_CHECKING:
    from .records import Measurement, Outcome, Request, Target

FIRST_TIMEOUT, TIMEOUT_OF_RETRY, MAX_TIMEOUT = 1.0, 4.0, 15.0
"""Seconds for one request. A retry waits as long as the service's check, within these bounds."""
RETRANSMIT_INTERVAL, POLL_INTERVAL = 0.5, 0.02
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
    """

    seconds: float = 0.0
    unsettled: Collection[str] = ()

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
    measurements = _run_round(targets, open_transport, is_retry=False)
    failed = [index for index, measurement in enumerate(measurements) if _has_failed(measurement)]
    delay = FIRST_TIMEOUT
    rounds = 1
    while failed:
        rounds += 1
        time.sleep(max(0.0, began + delay - time.monotonic()))
        elapsed = time.monotonic() - began
        delay = 2 * elapsed
        retried = dict(zip(failed, _run_round([targets[index] for index in failed], open_transport, is_retry=True)))
        failed = []
        for index, measurement in retried.items():
            measurements[index] = measurement
            is_checked = targets[index]["request"].get("is_checked", True)
            if _has_failed(measurement) and patience.allows_retry(measurement, rounds, elapsed, is_checked=is_checked):
                failed.append(index)
    return measurements


def _has_failed(measurement: Measurement) -> bool:
    return measurement["result"] not in (SERVED, NOT_MEASURED)


def _run_round(targets: Sequence[Target], open_transport: OpenTransport, *, is_retry: bool) -> list[Measurement]:
    try:
        transport = open_transport(targets, TIMEOUT_OF_RETRY if is_retry else FIRST_TIMEOUT)
    except OSError as error:
        return [skip(target, f"cannot send requests: {error}") for target in targets]
    with contextlib.closing(transport):
        all_series = [_plan_series(target, is_retry=is_retry) for target in targets]
        running = all_series
        now = time.monotonic()
        while running := [series for series in running if series.advance(transport, now)]:
            # The time is read before the sockets, so that a pause of this process lets no request time out.
            now = time.monotonic()
            transport.wait(POLL_INTERVAL)
    return [summarize(series.target, series.source, series.outcomes) for series in all_series]


def _plan_series(target: Target, *, is_retry: bool) -> _Series:
    if not is_retry:
        return _Series(target, target["count"], FIRST_TIMEOUT)
    # Twice as many, so that a retry on a busy cluster does not miss the server that has failed.
    return _Series(target, 2 * target["count"], min(MAX_TIMEOUT, max(TIMEOUT_OF_RETRY, target["request"]["timeout"])))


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
    unsent: int
    timeout: float
    source: str = ""
    outcomes: list[Outcome] = field(default_factory=list)
    requests: list[_OpenRequest] = field(default_factory=list)

    def advance(self, transport: Transport, now: float) -> bool:
        """End and begin requests. Return whether any is open."""
        self.requests = [request for request in self.requests if self._follow(request, now)]
        while self.unsent and len(self.requests) < self.target["parallel"]:
            self.unsent -= 1
            self.requests.append(self._start(transport))
        return bool(self.requests)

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
        if now > request.started + self.timeout:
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
        if outcome.result in (TIMEOUT, NO_MASTER, NOT_MEASURED):
            self.unsent = 0
        return False


def _make_tls_dialogue(request: Request) -> Dialogue:
    from .tls_dialogue import TlsDialogue  # noqa: PLC0415 - importing ssl takes longer than most rounds

    return TlsDialogue(request)
