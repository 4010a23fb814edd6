# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Records which hosts answer for the watched addresses, and which VRRP adverts arrive, as `arp` and `adv` records."""

from __future__ import annotations

from collections import deque
from collections.abc import Iterable
from typing import TYPE_CHECKING, Callable

from . import frames, socket_io
from .loop import READ

if TYPE_CHECKING:
    from .loop import Loop

Log = Callable[..., None]
_FRAMES_PER_TURN, _MAX_BACKLOG = 64, 8192


class SegmentListener:
    """Listens on one interface, and asks for each of `addresses` every `interval` seconds (0: never).

    proxy_tests: further addresses to ask for, which no other host has. proxies: the MAC addresses of the proxies found.
    """

    def __init__(self, loop: Loop, interface: str, addresses: Iterable[str], interval: float, log: Log) -> None:
        self.segment = socket_io.Segment(interface)
        self.addresses = tuple(addresses)
        self.proxy_tests: list[str] = []
        self.proxies: set[str] = set()
        self.log = log
        self.requests_sent = 0
        self.asked_at: deque[float] = deque(maxlen=2)
        """The times of the last two rounds of requests."""
        self.drops = 0
        loop.watch(self.segment.socket.fileno(), READ, lambda _events: self.read(_FRAMES_PER_TURN))
        if interval:
            loop.every(socket_io.now(), interval, self._send_requests)

    def _send_requests(self, now: float) -> None:
        self.asked_at.append(now)
        for address in self.addresses:
            self.requests_sent += self.segment.ask(address)
        for address in self.proxy_tests:
            self.segment.ask(address)

    def read(self, limit: int = _MAX_BACKLOG) -> None:
        """Record the frames that have arrived, at most `limit`."""
        for _frame in range(limit):
            received = self.segment.receive()
            if received is None:
                return
            frame, when, own = received
            parsed = frames.read(frame)
            if isinstance(parsed, frames.Advert):
                self._advert(parsed, when, own)
            elif isinstance(parsed, frames.Sighting) and not own:
                self._record_sighting(parsed, when)

    def _record_sighting(self, seen: frames.Sighting, when: float) -> None:
        if seen.address in self.addresses:
            self.log("arp", when, mac=seen.mac, ip=seen.address, how=seen.how)
            if seen.is_proxy:
                self.proxies.add(seen.mac)
        elif seen.address in self.proxy_tests and seen.how == "reply" and seen.target in ("0.0.0.0", seen.address):
            self.proxies.add(seen.mac)

    def _advert(self, parsed: frames.Advert, when: float, own: bool) -> None:
        rest = {"out": True} if own else {}
        self.log(
            "adv",
            when,
            mac=parsed.mac,
            src=parsed.source,
            v=parsed.version,
            vrid=parsed.vrid,
            prio=parsed.priority,
            int=parsed.interval,
            ips=list(parsed.addresses),
            **rest,
        )

    def close(self) -> None:
        """Stop listening."""
        self.drops = self.segment.drops()
        self.segment.close()
