# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the tests of two linked directors share: a simulated ip_vs, and waiting on their loop."""

from __future__ import annotations

import io
import socket
from socket import AF_INET
from typing import TYPE_CHECKING, Any, Callable

from sync_records import read_datagram

from lvs_agent.ipvs import transfer
from lvs_agent.ipvs.stats import STATE_BACKUP, Daemon
from lvs_agent.ipvs.table import Destination, Forward, Service, ServiceKey, table

if TYPE_CHECKING:
    from lvs_agent.loop import Loop

HEAD = "Pro FromIP   FPrt ToIP     TPrt DestIP   DPrt State       Expires PEName PEData\n"
KEY = b"k" * 32
TABLE = table(
    [(Service(ServiceKey(AF_INET, 6, "10.0.0.100", 80), "rr"), [Destination("10.0.0.22", 80, Forward.DR, 1)])]
)


def line(number: int) -> str:
    return f"TCP 0A{number:06X} 9C40 0A000064 0050 0A000016 0050 ESTABLISHED     899\n"


class Kernel:
    """As much of ip_vs as is asked for: it takes sync datagrams, and loses what it is told to lose."""

    def __init__(self, lines: list[str], loses: int = 0) -> None:
        self.lines, self.loses = lines, loses
        self.sock = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        self.sock.bind(("127.0.0.1", 0))
        self.sock.setblocking(False)

    def __enter__(self) -> Kernel:  # noqa: PYI034 - Self is younger than Python 3.9
        return self

    def __exit__(self, *_error: object) -> None:
        pass

    def daemons(self) -> tuple[Daemon, ...]:
        return (Daemon(STATE_BACKUP, "lo", 7),)

    def timeouts(self) -> Any:
        return transfer.DEFAULT_TIMEOUTS

    def dump(self) -> Any:
        return TABLE

    def connections(self) -> io.StringIO:
        while True:
            try:
                datagram = self.sock.recv(65535)
            except BlockingIOError:
                return io.StringIO(HEAD + "".join(self.lines))
            if self.loses:
                self.loses -= 1
                continue
            syncid, records = read_datagram(datagram)
            assert syncid == 7
            for one in records:
                packed = int.from_bytes(socket.inet_aton(one.client), "big")
                self.lines.append(line(packed - 0x0A000000))


def until(loop: Loop, condition: Callable[[], object], limit: float = 20.0) -> None:
    end = loop.now() + limit
    while not condition():
        assert loop.now() < end, "it did not come to that"
        loop.turn(0.01)
