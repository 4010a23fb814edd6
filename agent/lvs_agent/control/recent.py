# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The latest events of the log, for the status page. Each process keeps its own, and sends them with its status."""

from __future__ import annotations

import logging
from collections import deque
from collections.abc import Iterable
from typing import NamedTuple

from . import events

MAX_EVENTS = 30
"""Of each process, so that a storm of failing checks does not push out a failover."""
_LEFT_OUT = frozenset({events.BUG, events.CHECK_FAILED_ONCE, events.CHILD_STARTED, events.VRRP_ADDRESSES})
"""The text of a bug may quote anything; the others would crowd out the changes of state."""


class Entry(NamedTuple):
    """One event. time: seconds since the epoch."""

    time: float
    event: str
    text: str


class Recent(logging.Handler):
    """Keeps the latest named events of this process."""

    def __init__(self) -> None:
        super().__init__()
        self.entries: deque[Entry] = deque(maxlen=MAX_EVENTS)

    def emit(self, record: logging.LogRecord) -> None:
        """Keep a record if it is an event. A check that succeeds is covered by its server's event."""
        event = record.msg
        if not isinstance(event, events.Event) or event in _LEFT_OUT:
            return
        if event != events.CHECK or "succeeded" not in (record.args or ()):
            try:
                self.entries.append(Entry(record.created, event.name, record.getMessage().removesuffix(event.signed)))
            except (TypeError, ValueError):  # a wrong format must not stop a director
                self.handleError(record)


def keep_events() -> Recent:
    """Begin to keep the events of this process, without those that it has inherited by fork."""
    logger, recent = logging.getLogger(), Recent()
    logger.handlers = [*(each for each in logger.handlers if not isinstance(each, Recent)), recent]
    return recent


class History:
    """In the parent: its own events, and those that its children have sent. These outlast the child."""

    def __init__(self) -> None:
        self._own = keep_events()
        self._sent: dict[str, list[Entry]] = {}

    def add(self, child: str, entries: Iterable[Entry]) -> None:
        """Take a child's latest events, of which some are known already."""
        self._sent[child] = list(dict.fromkeys([*self._sent.get(child, ()), *entries]))[-MAX_EVENTS:]

    def list_latest(self) -> list[Entry]:
        """All events, the latest first."""
        return sorted([*self._own.entries, *(each for sent in self._sent.values() for each in sent)], reverse=True)
