# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides what conntrackd is told next, and whether the backup's copy is complete. Pure.

conntrackd sends each change of a connection at once. Two things remain for the agent:

- A packet prolongs an entry only in the master's kernel, so the copy of a long UDP flow would expire. The master
  therefore sends all entries again at intervals. Such a *round* also repairs whatever was lost.
- conntrackd reports the end of every entry that it regards as its own, and the partner then deletes it. So a backup
  must *disown* all (flush its internal cache), or an expired copy would take the master's entry with it. So must a
  master whose partner falls silent: it may be the one that is cut off, and conntrackd would deliver those reports when
  the network heals.

A backup asks for a round by a new `request` in its reports. The master names it as `served` once the backup's
conntrackd has acknowledged all but the last messages. The backup then waits until it has handled those too.
"""

from __future__ import annotations

import enum
import math
from typing import NamedTuple

ROUND_INTERVAL = 20.0
"""Seconds. By default the kernel forgets no flow sooner than 30 s after its last packet."""
SILENCE = 5.0
"""Seconds without a packet after which the partner's conntrackd counts as gone. It sends one each second."""
PATIENCE = 10.0
"""Seconds after which a backlog, or a command without a response, is a problem."""
IN_FLIGHT = 1000
"""So many messages are no backlog, because conntrackd acknowledges 300 at a time."""
CLASHES = 100
"""So many refusals between two readings are no problem: a few copies meet an outdated one that has their NAT port."""


class Counters(NamedTuple):
    """What conntrackd says of itself."""

    own: int = 0
    """The entries that it regards as its own."""
    queued: int = 0
    """The messages that the partner has not acknowledged."""
    packets: int = 0
    """Those from the partner."""
    refused: int = 0
    """The copies that the kernel did not take."""


class Task(enum.Enum):
    """What conntrackd is told. Each task ends with a reading of its counters."""

    READ = enum.auto()
    SEND_ALL = enum.auto()
    DISOWN_ALL = enum.auto()


class Partner(NamedTuple):
    """From the last report of a partner that responds. request: 0 unless its conntrackd hears this one."""

    is_master: bool = False
    request: int = 0
    served: int = 0


class Copying(NamedTuple):
    """The state since the start of conntrackd. Requests are numbers that differ from all earlier ones."""

    request: int
    started_at: float
    counters: Counters = Counters()
    read_at: float = -math.inf
    heard_at: float = -math.inf
    refused_at: float = -math.inf
    backlog_since: float = math.inf
    round_at: float = -math.inf
    """When the last round began, unless its entries have been disowned since."""
    serving: int = 0
    """The partner's request at the beginning of the last round."""
    served: int = 0
    """The partner's last request whose round its conntrackd has acknowledged."""
    announced: int = 0
    """What the partner had served at the beginning of the last task."""
    packets_when_announced: float = math.inf
    """The counter of packets at the first reading after that announcement."""
    received: int = 0
    """The last request whose round is in this kernel."""

    @property
    def hears_partner(self) -> bool:
        """Whether the partner's conntrackd was alive at the last reading."""
        return self.read_at - self.heard_at < SILENCE

    @property
    def is_deaf(self) -> bool:
        """Whether the partner's conntrackd is silent, although this one has run for long enough to hear it."""
        return not self.hears_partner and self.read_at - self.started_at >= SILENCE


def start(now: float) -> Copying:
    """Return the state of a conntrackd that has just been started."""
    return ask_for_round(Copying(0, now), now)


def ask_for_round(copying: Copying, now: float) -> Copying:
    """Return the state with a new request, so that the copy counts as incomplete until the next round."""
    return copying._replace(request=max(copying.request + 1, round(now * 1000)))


def choose_task(copying: Copying, partner: Partner, now: float, *, is_master: bool) -> Task | None:
    """Return the task that cannot wait for the next periodic reading of the counters, if there is one."""
    if not is_master:
        is_round_sent = partner.served == copying.request
        is_round_received = copying.received == copying.request
        return Task.READ if is_round_sent and not is_round_received else None
    has_new_request = partner.request not in (0, copying.serving)
    is_round_due = now >= copying.round_at + ROUND_INTERVAL
    has_receiver = copying.hears_partner and not partner.is_master  # a round would overwrite a master's live entries
    return Task.SEND_ALL if has_receiver and (has_new_request or is_round_due) else None


def choose_periodic_task(copying: Copying, *, is_master: bool) -> Task:
    """Return the periodic task. A backup disowns its entries, and so does a master that has lost its backup."""
    has_sent_round = copying.round_at > -math.inf
    has_lost_receiver = has_sent_round and not copying.hears_partner
    must_disown = has_lost_receiver if is_master else copying.counters.own > 0
    return Task.DISOWN_ALL if must_disown else Task.READ


def begin(copying: Copying, task: Task, partner: Partner, now: float) -> Copying:
    """Return the state at the start of a task, which notes the request or the announcement that the task is about."""
    if task is Task.SEND_ALL:
        return copying._replace(round_at=now, serving=partner.request or copying.serving)
    if task is Task.DISOWN_ALL:
        copying = copying._replace(round_at=-math.inf)
    if partner.served != copying.announced:
        copying = copying._replace(announced=partner.served, packets_when_announced=math.inf)
    return copying


def take_counters(copying: Copying, counters: Counters, now: float) -> Copying:
    """Return the state after a reading of the counters.

    A master's round is served once there is no backlog. A backup has received the announced round once no further
    packet arrives, or it has read as many as can have been in flight.
    """
    has_backlog = counters.queued > IN_FLIGHT
    has_heard = counters.packets != copying.counters.packets
    # Each packet has at least one message, and conntrackd reads a waiting packet before it responds again.
    has_caught_up = not has_heard or counters.packets >= copying.packets_when_announced + IN_FLIGHT
    return copying._replace(
        counters=counters,
        read_at=now,
        heard_at=now if has_heard else copying.heard_at,
        refused_at=now if counters.refused - copying.counters.refused > CLASHES else copying.refused_at,
        backlog_since=min(copying.backlog_since, now) if has_backlog else math.inf,
        served=copying.served if has_backlog else copying.serving,
        packets_when_announced=min(copying.packets_when_announced, counters.packets),
        received=copying.announced if copying.announced and has_caught_up else copying.received,
    )


def awaits_copy(copying: Copying, partner: Partner, now: float) -> bool:
    """Return whether this backup lacks a copy that it can expect. It waits for no conntrackd that is gone."""
    is_starting = now - copying.started_at < SILENCE
    can_expect_round = is_starting or (copying.hears_partner and bool(partner.request))
    return partner.is_master and can_expect_round and copying.received != copying.request
