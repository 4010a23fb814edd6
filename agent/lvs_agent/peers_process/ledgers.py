# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Carries the ledgers of drains and weights between this director's checker process and the other directors.

On each connection the ledger goes before the next report. So a director that has a report has the sender's ledger too,
or the sender has none, because it runs no checker.
"""

from __future__ import annotations

import logging
from typing import TYPE_CHECKING
from weakref import WeakKeyDictionary

from ansible_collections.lvs.cluster.plugins.module_utils.drain import ledger

from ..ipc import messages
from . import wire

if TYPE_CHECKING:
    from ..loop import Loop
    from ..peers.stream_io import Stream

log = logging.getLogger("peers")

REPEAT_INTERVAL = 1.0
"""Seconds after which the checker gets a ledger again that it has not merged: it may have been restarted."""
MAX_RECORDS = 100_000


class Ledgers:
    """The ledgers that are under way. `send` sends to the parent process."""

    def __init__(self, loop: Loop, send: messages.Send) -> None:
        self._loop, self._send = loop, send
        self._own: ledger.Ledger | None = None
        self._bodies: list[bytes] = []
        self._sent: WeakKeyDictionary[Stream, ledger.Ledger] = WeakKeyDictionary()
        self._arriving: WeakKeyDictionary[Stream, dict[ledger.Key, ledger.Record]] = WeakKeyDictionary()
        self._unmerged: dict[tuple[str, bool], ledger.Ledger] = {}
        """By director and direction of the connection, as one of the two may deliver an older ledger later."""
        self._is_checker_busy = False
        """It has got a ledger, and has not responded with its own."""

    def on_own(self, own: ledger.Ledger | None) -> None:
        """Take the checker's ledger; None if no checker runs."""
        self._own = own
        self._bodies = []
        self._pass_on_again()

    def send_own(self, stream: Stream) -> None:
        """Send the checker's ledger, unless this connection has had it or is congested."""
        if self._own is None or self._sent.get(stream) is self._own or stream.full:
            return
        if not self._bodies:
            parts = ledger.split(self._own)
            self._bodies = [wire.encode(wire.LedgerPart(part, is_last=part is parts[-1])) for part in parts]
        self._sent[stream] = self._own
        for body in self._bodies:
            stream.send(body)

    def on_part(self, name: str, stream: Stream, part: wire.LedgerPart, *, accepted: bool) -> None:
        """Take a part of another director's ledger."""
        records = self._arriving.setdefault(stream, {})
        if len(records) <= MAX_RECORDS:
            records.update(part.ledger.records)
        if not part.is_last:
            return
        del self._arriving[stream]
        if len(records) > MAX_RECORDS:
            log.error("%s has more than %d records of drains and weights: they are ignored", name, MAX_RECORDS)
            return
        other = self._unmerged[name, accepted] = part.ledger._replace(records=records)
        self._pass_on()
        if other != self._own and (name, accepted) not in self._unmerged:
            self._sent.pop(stream, None)  # it is behind: a restarted checker loses what it could not store

    def list_blockers(self) -> tuple[str, ...]:
        """What a returning director waits for: the ledgers that its checker has not applied yet."""
        names = {name for name, _accepted in self._unmerged} if self._own is not None else set()
        return tuple(f"the drains and weights of {name}" for name in sorted(names))

    def _pass_on_again(self, _now: float = 0.0) -> None:
        self._is_checker_busy = False
        self._pass_on()

    def _pass_on(self) -> None:
        """Give the checker one ledger at a time, from each source in turn. They may come faster than it merges."""
        own = self._own
        if own is None:
            return
        self._unmerged = {source: other for source, other in self._unmerged.items() if ledger.merge(own, other) != own}
        if self._unmerged and not self._is_checker_busy:
            name, _accepted = source = next(iter(self._unmerged))
            other = self._unmerged[source] = self._unmerged.pop(source)
            self._is_checker_busy = True
            self._send(messages.PeerLedger(name, other))
            self._loop.wake("ledgers", self._loop.now() + REPEAT_INTERVAL, self._pass_on_again)
