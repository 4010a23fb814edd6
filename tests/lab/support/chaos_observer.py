# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the client of a site sees all the time: the adverts on the wire, and who answers the pings of its many addresses."""

from __future__ import annotations

import select
import socket
import struct
import threading
import time
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.network import checksum
from sharing import VIP

if TYPE_CHECKING:
    from netns import Host

PING_INTERVAL = 0.5
BASE_TTL = 100
"""Director N answers with the TTL BASE_TTL + N."""
_VRRP, _ECHO_REQUEST, _ECHO_REPLY = 112, 8, 0
_IP_PKTINFO = 8  # the module socket has it since Python 3.12


@dataclass(frozen=True)
class Advert:
    at: float
    director: int
    priority: int


@dataclass(frozen=True)
class Ping:
    """One ping from each client. answers: for each client, the directors that have answered it."""

    at: float
    answers: tuple[list[int], ...]


class Observer(threading.Thread):
    """Listens and pings until it is closed. Times are those of time.monotonic()."""

    def __init__(self, client: Host, sources: Sequence[str]) -> None:
        super().__init__(daemon=True)
        self._adverts: list[Advert] = []
        self._pings: list[Ping] = []
        self._sources, self._closing = sources, False
        with client:
            self._tap = socket.socket(socket.AF_INET, socket.SOCK_RAW, _VRRP)
            self._echo = socket.socket(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_ICMP)
        group = socket.inet_aton("224.0.0.18") + socket.inet_aton("10.0.0.9")
        self._tap.setsockopt(socket.IPPROTO_IP, socket.IP_ADD_MEMBERSHIP, group)
        self.start()

    def run(self) -> None:
        while not self._closing:
            self._send_pings()
            while (left := self._pings[-1].at + PING_INTERVAL - time.monotonic()) > 0:
                for ready in select.select([self._tap, self._echo], [], [], left)[0]:
                    self._record(ready.recv(2048))

    def _send_pings(self) -> None:
        number = len(self._pings)
        self._pings.append(Ping(time.monotonic(), tuple([] for _source in self._sources)))
        for client, source in enumerate(self._sources):
            body = struct.pack("!HHI", client, 0, number)
            head = struct.pack("!BBH", _ECHO_REQUEST, 0, checksum(bytes((_ECHO_REQUEST, 0, 0, 0)) + body))
            origin = (socket.IPPROTO_IP, _IP_PKTINFO, bytes(4) + socket.inet_aton(source) + bytes(4))
            self._echo.sendmsg([head + body], [origin], 0, (VIP, 0))

    def _record(self, packet: bytes) -> None:
        if packet[9] == _VRRP:
            self._adverts.append(Advert(time.monotonic(), packet[15], packet[22]))
        elif packet[20] == _ECHO_REPLY:
            client, _zero, number = struct.unpack_from("!HHI", packet, 24)
            self._pings[number].answers[client].append(packet[8] - BASE_TTL)

    def list_adverts(self, since: float) -> list[Advert]:
        return _select_recent(self._adverts, since)

    def list_pings(self, since: float) -> list[Ping]:
        """Without the last ones, whose answers may be on their way."""
        return _select_recent(self._pings, since)[:-1]

    def find_double_answers(self, since: float) -> list[Ping]:
        return [ping for ping in self.list_pings(since) if any(len(set(each)) > 1 for each in ping.answers)]

    def measure_outage(self, since: float) -> float:
        """The longest time in which the pings of one client were not answered, in seconds."""
        pings, longest = self.list_pings(since), 0.0
        for client in range(len(self._sources)):
            answered = [since, *(ping.at for ping in pings if ping.answers[client]), *(one.at for one in pings[-1:])]
            longest = max(longest, _measure_gap(answered))
        return longest

    def measure_starvation(self, since: float) -> float:
        """The longest time that this thread has waited for the processor, in seconds."""
        return _measure_gap(ping.at for ping in self.list_pings(since))

    def close(self) -> None:
        self._closing = True
        self.join()
        self._tap.close()
        self._echo.close()


def _select_recent(entries: list, since: float) -> list:
    first = len(entries)
    while first and entries[first - 1].at >= since:
        first -= 1
    return entries[first:]


def _measure_gap(times: Iterable[float]) -> float:
    """By how much the longest step between these times exceeds PING_INTERVAL."""
    times = list(times)
    return max([0.0, *(later - earlier - PING_INTERVAL for earlier, later in zip(times, times[1:]))])
