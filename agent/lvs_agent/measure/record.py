# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Follows one probe of another director over time: how long it has failed, and when to ask again. Pure."""

from __future__ import annotations

import math
from collections.abc import Collection, Mapping, Sequence
from typing import TYPE_CHECKING, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.facts import Clients, Facts, History
from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.judge import Excuse, find_excuse
from ansible_collections.lvs.cluster.plugins.module_utils.health.agent_view import State

if TYPE_CHECKING:
    from ..ipvs.table import Destination
    from .messages import Result

INTERVAL, SUSPECT_INTERVAL, FAILED_INTERVAL, MAX_INTERVAL = 30.0, 5.0, 10.0, 300.0
"""Seconds between two rounds. Those that tell nothing get rarer, down to the last."""
LASTING = 20.0
"""Seconds after which a failure counts. A failover is over sooner, and usual checks have taken a dead server out."""
STUCK_TIME = 60.0
"""Seconds for which stuck clients are remembered."""
RECOVERY_TIME, UNSEEN_TIME = 14.0, 60.0
"""Seconds of served requests, or without any result, after which the next failure is a new one. So a site that fails
most requests is reported although some pass, and although its VIP moves."""


class FailedRequests(NamedTuple):
    """Failed requests in words, the facts for their judge, and what repairs them."""

    text: str
    facts: Facts
    remedy: str = ""


class Questions(NamedTuple):
    """What a master wants to know at the end of a round. All keys and items are names of probes."""

    failed: Mapping[str, Result]
    """Requests through the master that need their facts."""
    servers: Mapping[str, Sequence[Destination]]
    """The servers to ask directly."""
    watched: Collection[str]
    """Probes that cannot tell, and whose clients may."""
    failing: Collection[str]
    """Probes that were failing before this round. The clients of others may have connected before the fault."""
    age: float
    """Seconds since the round began."""


class Answers(NamedTuple):
    """By the name of the probe."""

    failures: dict[str, FailedRequests]
    stuck_servers: dict[str, str]
    clients: dict[str, Clients]
    """For the watched probes."""


class Record(NamedTuple):
    """What the requests of one director have shown about one probe."""

    state: State = State.UNKNOWN
    text: str = ""
    due: float = 0.0
    history: History = History.NEVER_PASSED
    have_clients_connected: bool = False
    """While the requests were failing."""
    failing_since: float = math.inf
    stuck_at: float = -math.inf
    excuse: Excuse | None = None
    """The last one. It counts while the state is EXCUSED."""
    is_inconclusive: bool = False
    """The servers were reached, and the excuse is a guess: a site that fails all clients would look the same."""
    failed_at: float = -math.inf
    served_at: float = -math.inf
    remedy: str = ""
    """It counts while the state is FAILED."""


def note_served(record: Record, due: float, now: float) -> Record:
    """Return the record after requests that were all served. A failure within RECOVERY_TIME is still remembered."""
    served = Record(State.SERVED, due=due, history=History.PASSED, served_at=now)
    if now - record.failed_at >= RECOVERY_TIME:
        return served
    return served._replace(due=now + SUSPECT_INTERVAL, failing_since=record.failing_since, failed_at=record.failed_at)


def note_skipped(record: Record, reason: str, due: float) -> Record:
    """Return the record after a round without a measurement."""
    skipped = Record(State.UNKNOWN, reason, due, record.history, record.have_clients_connected)
    return skipped._replace(failing_since=record.failing_since, failed_at=record.failed_at)


def note_report(record: Record, state: State, now: float) -> Record:
    """Return a backup's record after the master's report, from which it goes on if the VIP comes to it."""
    if state is State.SERVED:
        return note_skipped(note_served(record, 0.0, now), "", 0.0)
    if state is State.UNKNOWN:
        return record
    if state is State.EXCUSED:
        record = record._replace(history=History.NEVER_PASSED, have_clients_connected=False)
    began = now - LASTING if state is State.FAILED else now  # the master has waited for so long already
    return _continue_failure(record, began, now)


def _continue_failure(record: Record, began: float, now: float) -> Record:
    """Return the record with a failure from `began` until now. It extends the earlier one, unless that is too old."""
    is_new = record.state is State.UNKNOWN and began - record.failed_at >= UNSEEN_TIME
    return record._replace(failing_since=began if is_new else min(record.failing_since, began), failed_at=now)


def note_clients(record: Record, clients: Clients, now: float) -> Record:
    """Return the record of a failing probe after a look at the clients."""
    if clients is Clients.STUCK:
        return record._replace(stuck_at=now, due=now)
    if clients is Clients.SERVED:
        return record._replace(stuck_at=-math.inf, have_clients_connected=True)
    return record


def note_stuck_server(record: Record, server: str, now: float) -> Record:
    """Return the record if the requests were served, but the clients of one server are not.

    The next round comes late, so that it has enough new clients to look at.
    """
    record = _continue_failure(record, now, now)
    state = State.FAILED if now - record.failing_since >= LASTING else State.SUSPECT
    text = f"no new client of the server {server} completes its handshake, while those of other servers do"
    return record._replace(state=state, text=text, due=now + LASTING + 1, stuck_at=now, remedy="")


def note_failure(record: Record, failure: FailedRequests, began: float, now: float) -> Record:
    """Return the record after failed requests: SUSPECT until they have failed for LASTING, then FAILED or EXCUSED.

    began: the time at which they were asked for.
    """
    record = _continue_failure(note_clients(record, failure.facts.clients, now), began, now)
    if failure.facts.is_partial:
        record = record._replace(served_at=now)
    duration = now - record.failing_since
    is_first_in_a_row = record.state in (State.UNKNOWN, State.SERVED)
    if is_first_in_a_row or duration < LASTING:
        return record._replace(state=State.SUSPECT, text=failure.text, due=now + SUSPECT_INTERVAL)
    facts = failure.facts._replace(history=record.history, clients=_recall_clients(record, now))
    if facts.symptom.status and now - record.served_at < LASTING:
        facts = facts._replace(is_partial=True)
    excuse = find_excuse(facts)
    if excuse is None:
        return record._replace(state=State.FAILED, text=failure.text, due=now + FAILED_INTERVAL, remedy=failure.remedy)
    can_tell_more = facts.has_connected or facts.may_serve_only_check
    may_be_repaired = record.state is State.FAILED
    due = now + (SUSPECT_INTERVAL if may_be_repaired else min(INTERVAL if can_tell_more else MAX_INTERVAL, duration))
    record = record._replace(state=State.EXCUSED, text=f"the probe {excuse.text}", due=due)
    is_error_excused_by_guess = bool(facts.symptom.status and excuse.remedy)
    return record._replace(excuse=excuse, is_inconclusive=facts.fails_only_guessed_page or is_error_excused_by_guess)


def _recall_clients(record: Record, now: float) -> Clients:
    """Return how the real clients have fared while the probe was failing."""
    if now - record.stuck_at < STUCK_TIME:
        return Clients.STUCK
    return Clients.SERVED if record.have_clients_connected else Clients.UNKNOWN
