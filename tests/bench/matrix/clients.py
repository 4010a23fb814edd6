# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The workloads. One thread runs the clients of all contenders, and no two connections share address and port."""

from __future__ import annotations

import asyncio
import contextlib
import ipaddress
import itertools
import math
import random
import socket
import time
from collections.abc import Callable
from typing import NamedTuple

from .contenders import TCP_TIMEOUT
from .results import Cell
from .server import CHUNK_SECONDS, PORTS, WORKERS

PATIENCE, UDP_PATIENCE = 10, 3
"""The silent seconds after which a client gives up."""
LEAD = 4
"""The seconds before the fault at which all but the old connections begin."""
OLD = TCP_TIMEOUT + 3
"""The age at which a backup has forgotten a connection of which it was told once, up to 2 s late."""
FAILURES = (OSError, asyncio.TimeoutError)
PAGE, DOWNLOAD, LINE = b"GET /page HTTP/1.0\r\n\r\n", b"GET /download HTTP/1.0\r\n\r\n", b"query\n"
DNS_QUERY = b"\0\1\1\0\0\1\0\0\0\0\0\0\6client\0\0\1\0\1"
CAPACITY = 20
"""The requests a second that the workers of all servers can do together, however many servers there are."""
RANDOM_CLIENTS = 4


class Demand(NamedTuple):
    """What the clients of servers with workers ask for. share: of the capacity of so many servers."""

    share: float
    servers: int


class Timeline:
    """Times on the monotonic clock. The thread that causes the fault sets `end`."""

    def __init__(self, age: float, patience: float, demand: Demand) -> None:
        self.start, self.patience, self.demand, self.seed = time.monotonic(), patience, demand, random.random()
        self.lead = self.start + max(0, age - LEAD)
        self.fault = self.lead + LEAD + random.random()  # not in step with the clients or the adverts
        self.end, self.stall = math.inf, 0.0

    async def sleep_until(self, due: float) -> bool:
        """Whether that time has come before the end."""
        while (left := min(due, self.end) - time.monotonic()) > 0:  # noqa: ASYNC110 - another thread sets the end
            await asyncio.sleep(min(left, 1))
        return due < self.end

    async def measure_stalls(self) -> None:
        due = self.lead
        while await self.sleep_until(due):
            now = time.monotonic()
            self.stall, due = max(self.stall, now - due), now + 0.05


class Client:
    """One client address. phase: from 0 to 1, its place among the clients of its workload."""

    def __init__(self, timeline: Timeline, source: str, service: tuple[str, int], cell: Cell, phase: float) -> None:
        self.timeline, self.source, self.service, self.cell, self.phase = timeline, source, service, cell, phase
        self.loop, self.ports = asyncio.get_running_loop(), itertools.count(20000)
        self.server, self.newest = b"", -math.inf

    def open_socket(self, kind: int = socket.SOCK_STREAM) -> socket.socket:
        connection = socket.socket(type=kind | socket.SOCK_NONBLOCK)
        connection.bind((self.source, next(self.ports)))
        return connection

    async def connect(self, connection: socket.socket) -> None:
        await asyncio.wait_for(self.loop.sock_connect(connection, self.service), self.timeline.patience)

    async def ask(self, connection: socket.socket, request: bytes, since: float) -> list[bytes]:
        """Return the server's name and role, with which every response ends."""
        connection.send(request)
        tail, longest = b"", 0.0
        while not tail.endswith((b" primary\n", b" standby\n")):
            data = await asyncio.wait_for(self.loop.sock_recv(connection, 65536), self.timeline.patience)
            if not data:
                raise ConnectionResetError
            now = time.monotonic()
            usual = CHUNK_SECONDS if tail else 0
            tail, longest, since = (tail + data)[-32:], max(longest, now - since - usual), now
        self.note_wait(longest)
        return tail.split()[-2:]

    def note_wait(self, seconds: float) -> None:
        self.cell.wait = max(self.cell.wait, seconds)

    def note_server(self, server: bytes, asked: float) -> None:
        """A response that was overtaken says nothing about where the client is now."""
        if asked > self.newest:
            self.cell.moves += self.server not in (b"", server)
            self.server, self.newest = server, asked

    async def tick(self, period: float):
        due = self.timeline.lead + self.phase * period
        while await self.timeline.sleep_until(due):
            yield due
            due += period

    async def count(self, attempt: Callable, *arguments) -> None:
        self.cell.total += 1
        try:
            await attempt(*arguments)
        except FAILURES:
            self.cell.lost += 1

    async def repeat(self, period: float, attempt: Callable, *arguments) -> None:
        """Begin an attempt in each period, whether or not the earlier ones have ended."""
        await asyncio.gather(
            *[asyncio.create_task(self.count(attempt, *arguments)) async for _due in self.tick(period)]
        )

    async def arrive_at_random(self) -> None:
        """Ask for work at random times. The clients of all contenders draw the same times and the same work."""
        dice, demand = random.Random(self.timeline.seed + self.phase), self.timeline.demand
        due, attempts = self.timeline.lead, []
        while await self.timeline.sleep_until(due := due + dice.expovariate(demand.share * CAPACITY / RANDOM_CLIENTS)):
            seconds = dice.uniform(0.5, 1.5) * demand.servers * WORKERS / CAPACITY
            attempts.append(asyncio.create_task(self.count(self.fetch, b"GET /work/%.3f HTTP/1.0\r\n\r\n" % seconds)))
        await asyncio.gather(*attempts)

    async def fetch(self, request: bytes) -> bytes:
        begin = time.monotonic()
        with self.open_socket() as connection:
            await self.connect(connection)
            server, _role = await self.ask(connection, request, begin)
        return server

    async def fetch_sticky(self) -> None:
        begin = time.monotonic()
        self.note_server(await self.fetch(PAGE), begin)

    async def resolve(self) -> None:
        begin = time.monotonic()
        with self.open_socket(socket.SOCK_DGRAM) as connection:
            connection.connect(self.service)
            connection.send(DNS_QUERY)
            await asyncio.wait_for(self.loop.sock_recv(connection, 512), UDP_PATIENCE)
        self.note_wait(time.monotonic() - begin)

    async def keep_open(self, opening: float, period: float) -> None:
        """Use one connection after each period, and a last time at the end."""
        self.cell.total += 1
        await self.timeline.sleep_until(opening + self.phase / 4)
        begin = time.monotonic()
        try:
            with self.open_socket() as connection:
                await self.connect(connection)
                await self.ask(connection, LINE, begin)
                while begin < self.timeline.end:
                    await self.timeline.sleep_until(begin + period)
                    begin = time.monotonic()
                    await self.ask(connection, LINE, begin)
        except FAILURES:
            self.cell.lost += 1
            self.cell.hung = max(self.cell.hung, time.monotonic() - begin)

    async def send_flow(self, period: float) -> None:
        sent, answered = [], {}

        def receive() -> None:
            with contextlib.suppress(OSError):  # an ICMP error
                _word, number, server = connection.recv(512).split()
                answered[int(number)] = time.monotonic()
                self.note_server(server, int(number))

        with self.open_socket(socket.SOCK_DGRAM) as connection:
            connection.connect(self.service)
            self.loop.add_reader(connection, receive)
            async for due in self.tick(period):
                with contextlib.suppress(OSError):
                    connection.send(b"client %d" % len(sent))
                sent.append(due)
            deadline = time.monotonic() + UDP_PATIENCE
            while len(sent) - 1 not in answered and time.monotonic() < deadline:  # noqa: ASYNC110 - not timed
                await asyncio.sleep(0.2)
            self.loop.remove_reader(connection)
        self.cell.total += len(sent)
        self.cell.lost += len(sent) - len(answered)
        self.note_gaps(list(answered.values()), period)

    def note_gaps(self, successes: list[float], period: float) -> None:
        times = [self.timeline.lead, *successes, self.timeline.end]
        self.note_wait(max(later - earlier for earlier, later in zip(times, times[1:])) - period)

    async def write_rows(self, period: float) -> None:
        """As a pool does, reconnect when the connection breaks, but not when a standby rejects a write.

        Writes that become due during an attempt share its result, so that a hanging client does not lose fewer.
        """
        connection, successes, is_written, finished = None, [], False, 0.0
        async for due in self.tick(period):
            if due >= finished:
                begin, is_written, was_open = time.monotonic(), False, connection is not None
                try:
                    if not was_open:
                        connection = self.open_socket()
                        await self.connect(connection)
                    _server, role = await self.ask(connection, LINE, begin)
                    is_written = role == b"primary"
                    self.cell.misdirected += not is_written
                except FAILURES:
                    connection.close()
                    connection = None
                    if was_open:
                        self.cell.hung = max(self.cell.hung, time.monotonic() - begin)
                finished = time.monotonic()
                if is_written:
                    successes.append(finished)
            self.cell.total += 1
            self.cell.lost += not is_written
        if connection:
            connection.close()
        self.note_gaps(successes, period)


class Workload(NamedTuple):
    """kind: of service. run: what each of the clients does."""

    kind: str
    clients: int
    run: Callable


WORKLOADS = {
    "pages": Workload("app", RANDOM_CLIENTS, Client.arrive_at_random),
    "sessions": Workload("tcp", RANDOM_CLIENTS, Client.arrive_at_random),
    "requests": Workload("web", 8, lambda client: client.repeat(1, client.fetch, PAGE)),
    "downloads": Workload("web", 3, lambda client: client.repeat(1, client.fetch, DOWNLOAD)),
    "sticky": Workload("sticky", 6, lambda client: client.repeat(2, client.fetch_sticky)),
    "heartbeats": Workload("pool", 8, lambda client: client.keep_open(client.timeline.start, 3 + client.phase)),
    "quiet": Workload("pool", 8, lambda client: client.keep_open(client.timeline.lead + 0.4, 15)),
    "expired": Workload("pool", 4, lambda client: client.keep_open(client.timeline.start + 0.4, OLD + 4)),
    "DNS": Workload("dns", 4, lambda client: client.repeat(1, client.resolve)),
    "flows": Workload("udp", 4, lambda client: client.send_flow(0.5)),
    "writes": Workload("database", 3, lambda client: client.write_rows(0.5)),
}
MAX_LOAD = 254 // sum(workload.clients for workload in WORKLOADS.values())
"""A contender's clients share a /24."""


async def run_workloads(timeline: Timeline, vip: str, network: str, names: list[str], load: int) -> dict[str, Cell]:
    """load: a factor for the number of clients."""
    sources, cells, clients = ipaddress.ip_network(network).hosts(), {}, []
    for name in names:
        kind, count, run = WORKLOADS[name]
        cells[name] = Cell()
        for number in range(count * load):
            phase = number / (count * load)
            clients.append(run(Client(timeline, str(next(sources)), (vip, PORTS[kind]), cells[name], phase)))
    await asyncio.gather(*clients)
    return cells
