# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Transfers connections from one director's kernel to another's.

The sender reads its connection table and sends sync datagrams over the link. The receiver passes them to its own
kernel's backup daemon, by multicast with TTL 0, which never leaves the host. Then it checks its table and repeats
missing ones. exchange.py leaves that check out for a long list of which the daemon is known to have read everything.
"""

from __future__ import annotations

import collections
import contextlib
import io
import logging
import math
import socket
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from functools import partial
from itertools import islice
from typing import TYPE_CHECKING, BinaryIO, Callable, TextIO

from .. import slices
from ..ipvs import connections, sync, transfer
from ..ipvs.delivery_io import Delivery
from ..ipvs.sync_interface_io import open_local_sender
from . import wire

if TYPE_CHECKING:
    from ..ipvs.stats import Daemon, Timeouts
    from ..ipvs.table import Table
    from ..loop import Loop
    from ..peers.stream_io import Stream

log = logging.getLogger("peers")

LENGTH = 1400
"""The longest datagram in bytes."""
AT_ONCE = 16
"""Datagrams to pass to the kernel at once; its buffer holds about ninety."""
SETTLE = 0.02
"""Seconds until the kernel has entered received connections in its table."""
GATHERING_TIME = 2.0
"""The most seconds that a datagram waits for those that fill its burst."""
DELIVERY_TIMEOUT = 0.5
"""Seconds to wait until the daemon has read the datagrams that were passed at once."""
TRIES = 3
"""The most attempts for connections that did not arrive."""
SENT_MEMORY = 300.0
"""Seconds for which a connection is not sent again. The sync daemon lets the copy of a quiet one expire."""
_LINES = 300
"""Lines of the table between two checks of the time."""
_READS = 6
"""The same for the sender, in reads. With a million entries, one takes an older kernel a tenth of a second."""


def read_lines(table: Callable[[], TextIO]) -> Iterator[str]:
    """The lines of this kernel's list of connections; none if it cannot be read. table: opens the list."""
    try:
        with table() as lines:
            yield from lines
    except OSError as error:
        log.warning("the connections of this kernel cannot be read: %s", error.strerror)


def _pieces(file: BinaryIO) -> Iterator[list[str]]:
    """The whole lines of each read."""
    rest = ""
    while data := file.read(io.DEFAULT_BUFFER_SIZE):
        *lines, rest = (rest + data.decode("ascii", "replace")).split("\n")
        yield lines


def _gather(pieces: Iterator[list[str]]) -> Iterator[list[str]]:
    """The lines of several reads together, which fill their datagrams and need fewer system calls."""
    while reads := list(islice(pieces, _READS)):
        yield [line for lines in reads for line in lines]


class ConnectionSender:
    """Sends this director's connections to another one: first all, then each time the new ones."""

    def __init__(
        self,
        loop: Loop,
        stream: Stream,
        memory: float = SENT_MEMORY,
        make_message: Callable[[bytes], wire.Message] = wire.Datagram,
    ) -> None:
        """memory: the seconds after which all are sent again."""
        self._loop, self._stream, self._memory, self._make_message = loop, stream, memory, make_message
        self._sent_heads: set[str] = set()
        self._early_ends: dict[str, float] = {}
        """Those sent just after their end, and when they are due once more: a late sync record may revive them."""
        self._forget_at = math.inf
        self._busy = False

    def give(
        self, syncid: int, table: Table, timeouts: Timeouts, files: Sequence[BinaryIO], done: Callable[[int], None]
    ) -> None:
        """Send all connections that are new or have changed their state; `done` gets their number. files: the kernel's
        list of connections, which is read in slices and closed. Open twice, it is read slowly but without gaps.
        """
        if self._busy:
            for file in files:
                file.close()
            return
        self._busy = True
        if self._loop.now() >= self._forget_at:
            self._sent_heads, self._forget_at = set(), math.inf
        now = self._loop.now()
        self._sent_heads -= {head for head, due in self._early_ends.items() if due <= now}
        self._early_ends = {head: due for head, due in self._early_ends.items() if due > now}
        count = 0
        seen: set[str] = set()

        def new(lines: list[str]) -> Iterator[str]:
            for line in lines:
                words = line.rsplit(None, 1)  # the last word of most lines is the remaining time
                head = words[0] if words else ""
                seen.add(head)
                if head not in self._sent_heads:
                    if transfer.has_just_closed(line, timeouts):
                        self._early_ends[head] = now + transfer.SYNC_DELAY + 1
                    yield line

        def steps() -> Iterator[bool]:
            nonlocal count
            ways = transfer.Ways(table)
            for lines in _gather(connections.read_in_pieces(files) if len(files) > 1 else _pieces(files[0])):
                datagrams = list(sync.join(syncid, transfer.encode(new(lines), ways), LENGTH))
                count += sum(datagram[4] for datagram in datagrams)
                self._stream.send(*(wire.encode(self._make_message(datagram)) for datagram in datagrams))
                yield self._stream.full

        def over() -> None:
            for file in files:
                file.close()
            self._sent_heads, self._busy = seen, False
            self._forget_at = min(self._forget_at, self._loop.now() + self._memory)
            done(count)

        slices.work(self._loop, self, steps(), over)


@dataclass
class Receipt:
    """How many datagrams of an answer the daemon has read. After one that it may have missed, no more are observed."""

    count: int = 0
    has_failed: bool = False


class ConnectionReceiver:
    """Passes the connections of another director to this host's backup daemon."""

    def __init__(
        self,
        loop: Loop,
        daemon: Daemon,
        table: Callable[[], TextIO],
        inside: Callable[[], contextlib.AbstractContextManager[None]] = contextlib.nullcontext,
    ) -> None:
        """Call this in the daemon's network namespace, which `inside` enters. table: opens the kernel's connection
        list. Raises OSError.
        """
        self._loop, self._daemon, self._table, self._inside = loop, daemon, table, inside
        self._waiting: collections.deque[tuple[bytes, Receipt | None]] = collections.deque()
        """A datagram stays here until its delivery is decided."""
        self._delivery: Delivery | None = None
        self._is_passing = False
        self._in: list[Callable[[], None]] = []
        self.active_at = float("-inf")
        """When it last worked on connections."""
        self.timeouts = transfer.DEFAULT_TIMEOUTS
        """Those of this kernel. The other directors are taken to have the same."""
        self.resent_count = 0
        """The number of connections that had to be repeated."""
        self._socket, self._place = open_local_sender(daemon)

    def take(self, datagram: bytes, receipt: Receipt | None = None) -> None:
        """Queue a datagram from the other director. With a receipt, later ones wait until the daemon has read it."""
        self._waiting.append((datagram, receipt))
        if len(self._waiting) in (1, AT_ONCE):
            self._plan_burst(self._loop.now())

    def _plan_burst(self, earliest: float) -> None:
        """To observe a delivery costs the same for one datagram as for a full burst, so those with a receipt gather."""
        if self._is_passing:
            return
        is_due = len(self._waiting) >= AT_ONCE or self._in or any(receipt is None for _data, receipt in self._waiting)
        self._loop.wake(self, earliest if is_due else earliest + GATHERING_TIME, self._pass_on)

    def _pass_on(self, now: float) -> None:
        self.active_at, self._is_passing = now, True
        burst = list(islice(self._waiting, AT_ONCE))
        # The daemon cuts a longer datagram off, and then refuses it.
        datagrams = [part for datagram, _receipt in burst for part in sync.fit(datagram, self._daemon.maxlen)]
        if any(receipt is not None and not receipt.has_failed for _datagram, receipt in burst):
            try:
                with self._inside():
                    self._delivery = Delivery(*self._place, socket.if_nametoindex(self._daemon.interface), datagrams)
            except OSError as error:
                log.debug("the socket of the sync daemon cannot be observed: %s", error)
        for datagram in datagrams:
            try:
                self._socket.sendto(datagram, self._place)
            except OSError as error:
                log.error("the sync daemon of this host cannot be reached: %s", error.strerror)
        self._await_delivery(len(burst), now + DELIVERY_TIMEOUT, now)

    def _await_delivery(self, count: int, deadline: float, now: float) -> None:
        """Go on when it is known what has become of the first `count` datagrams."""
        is_read: bool | None = False
        if self._delivery is not None:
            with contextlib.suppress(OSError):
                is_read = self._delivery.check()
            if is_read is None and now < deadline:
                self._loop.wake(self, self._loop.now() + slices.REST, partial(self._await_delivery, count, deadline))
                return
            self._delivery.close()
            self._delivery = None
        for _turn in range(count):
            receipt = self._waiting.popleft()[1]
            if receipt is not None and is_read:
                receipt.count += 1
            elif receipt is not None:
                receipt.has_failed = True
        self._is_passing = False
        if self._waiting:
            self._plan_burst(now + slices.REST)
        else:
            callbacks, self._in = self._in, []
            for each in callbacks:
                each()

    def when_in(self, callback: Callable[[], None]) -> None:
        """Call `callback` when all queued datagrams have been passed on."""
        if self._waiting:
            self._in.append(callback)
            self._plan_burst(self._loop.now())
        else:
            callback()

    def close(self) -> None:
        """Stop, and close the socket."""
        self._loop.cancel(self)
        self._socket.close()
        if self._delivery is not None:
            self._delivery.close()

    def count_lasting(self, datagrams: Sequence[bytes], seconds: float, done: Callable[[int], None]) -> None:
        """`done` gets the number of these connections that do not expire within so many seconds."""
        count = 0

        def steps() -> Iterator[bool]:
            nonlocal count
            for datagram in datagrams:
                with contextlib.suppress(ValueError):  # the kernel drops it too
                    count += sum(sync.read_timeout(record) > seconds for record in sync.split(datagram)[1])
                self.active_at = self._loop.now()
                yield False

        slices.work(self._loop, object(), steps(), lambda: done(count))

    def retire_leftovers(self, datagrams: Sequence[bytes], table: Table, asked_at: float) -> None:
        """Make the idle connections inactive that are not among these, which are all of the serving director.

        A kernel keeps its connections while the agent is stopped, and never hears of those that end meanwhile.
        """
        dormant: list[bytes] = []

        def steps() -> Iterator[bool]:
            known: set[bytes] = set()
            for datagram in datagrams:
                with contextlib.suppress(ValueError):  # `compare` logs it
                    known.update(map(sync.find_key, sync.split(datagram)[1]))
                yield False
            ways = transfer.Ways(table)
            for number, line in enumerate(islice(read_lines(self._table), 2 * connections.MAX_QUICK_LINES)):
                if transfer.find_key(line) not in known:
                    dormant.extend(transfer.encode_dormant(line, ways, self.timeouts, self._loop.now() - asked_at))
                if number % _LINES == 0:
                    yield False

        def pass_on() -> None:
            for datagram in sync.join(self._daemon.syncid, dormant, LENGTH):
                self.take(datagram)

        slices.work(self._loop, object(), steps(), pass_on)

    def compare(
        self, datagrams: Iterator[bytes], done: Callable[[int], None], asked_at: float = math.inf, tries: int = TRIES
    ) -> None:
        """Check whether these connections are in the table and repeat missing ones; `done` gets the number missing. The
        answers of several directors can be compared at the same time. asked_at: when they were requested.
        """
        turn = object()
        lacking: dict[bytes, bytes] = {}
        syncid = number = 0

        def steps() -> Iterator[bool]:
            nonlocal syncid, number
            for datagram in datagrams:
                try:
                    syncid, records = sync.split(datagram)
                except ValueError as error:
                    log.warning("a director sends malformed connections: %s", error)
                    continue
                lacking.update(zip(map(sync.find_key, records), records))
                self.active_at = self._loop.now()
                yield False
            if not lacking:
                return
            delay = max(0.0, self._loop.now() - asked_at)
            for number, line in enumerate(read_lines(self._table)):
                key = transfer.find_key(line)
                if key in lacking and not transfer.is_outdated(line, lacking[key], self.timeouts, delay):
                    del lacking[key]
                if not lacking:
                    return
                if number % _LINES == 0:
                    self.active_at = self._loop.now()
                    yield False
                    delay = max(0.0, self._loop.now() - asked_at)

        def compared() -> None:
            if not lacking or tries <= 1:
                done(len(lacking))
                return
            self.resent_count += len(lacking)
            rest = list(sync.join(syncid, lacking.values(), LENGTH))
            for datagram in rest:
                self.take(datagram)
            # a long list skips so many in every reading
            if number > max(connections.MAX_QUICK_LINES, 10 * len(lacking)):
                self.when_in(lambda: done(0))
            else:
                self.when_in(lambda: self.compare(iter(rest), done, asked_at, tries - 1))

        begin = self._loop.now() + SETTLE
        self._loop.wake(turn, begin, lambda _now: slices.work(self._loop, turn, steps(), compared))
