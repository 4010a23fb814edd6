# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The clients of a site. Each is a generator that yields the seconds for which it waits.

They begin the same requests at the same times in every run, and each request has the same luck.
"""

import itertools
import random
from typing import NamedTuple

from .applications import CLIENT, CLOSED, RESPONSE_TIME
from .networks import Circumstances, Fate

SHORT_RATE, KEEP_ALIVES, WEBSOCKETS, DOWNLOADS = 4, 4, 4, 2
"""Short requests in a second, and the numbers of the other clients, of which each acts once a second."""
REQUEST_RATE = SHORT_RATE + KEEP_ALIVES
PATIENCE = 6.0
"""Seconds of silence after which a client gives up."""
DOWNLOAD_TIME = 40
POLL_INTERVAL, SYN_INTERVAL, RETRANSMISSIONS = 0.25, 1.0, (0.25, 0.5, 1.0, 2.0, 2.25)
SHORT, KEEP_ALIVE, WEBSOCKET, DOWNLOAD = "short", "keep-alive", "WebSocket", "download"


class Result(NamedTuple):
    """The end of a request, or of a stream: a WebSocket or a download."""

    began: float
    ended: float
    client: str
    failure: str
    """Empty after a success."""
    server: Circumstances


class _FailureError(Exception):
    pass


class Clients:
    def __init__(self, network):
        self._network, self._clock, self._site = network, network.clock, network.site
        self.requests, self.streams = [], []

    def start(self):
        self._step(self._send_short_requests())
        kinds = [self._keep_alive] * KEEP_ALIVES + [self._echo] * WEBSOCKETS + [self._download] * DOWNLOADS
        for number, client in enumerate(kinds):
            luck = random.Random(f"{self._network.seed} {number}")
            self._clock.call_later(luck.random(), self._step, client(luck))

    def _step(self, client):
        seconds = next(client, None)
        if seconds is not None:
            self._clock.call_later(seconds, self._step, client)

    def _record(self, results, began, client, failure, connection):
        server = Circumstances()
        if failure and connection:
            server = connection.circumstances or self._network.examine(connection.application)
        if failure:
            self._network.note(
                f"CLIENT {client} of {connection and connection.application} since {began:.1f}: {failure}"
            )
        results.append(Result(began, self._network.now, client, failure, server))

    # the kinds of clients

    def _send_short_requests(self):
        luck = random.Random(f"{self._network.seed} short")
        while True:
            self._step(self._request(SHORT, [], luck.random()))
            yield 1 / SHORT_RATE

    def _keep_alive(self, luck):
        """A pool, which opens another connection while the first is busy, and keeps one of them."""
        idle = []
        while True:
            self._step(self._request(KEEP_ALIVE, idle, luck.random()))
            yield 1.0

    def _request(self, client, idle, luck):
        began, failure, opened = self._network.now, "", idle[:]
        idle.clear()
        if opened and opened[0].reset_by:
            self._network.close(opened.pop())
        try:
            status = yield from self._exchange(opened, luck)
            failure = "" if status == 200 else f"status {status}"
            if client == KEEP_ALIVE and not idle:
                idle += opened
        except _FailureError as error:
            failure = str(error)
        self._record(self.requests, began, client, failure, next(iter(opened), None))
        if opened and opened != idle:
            self._network.close(opened[0])

    def _echo(self, luck):
        return self._stream(WEBSOCKET, luck, itertools.count)

    def _download(self, luck):
        return self._stream(DOWNLOAD, luck, lambda: range(DOWNLOAD_TIME))

    def _stream(self, client, luck, list_seconds):
        """The requests of the other clients show an outage, so a stream counts only once it has begun."""
        while True:
            opened, began = [], None
            try:
                if (yield from self._exchange(opened, luck.random())) == 200:
                    began = self._network.now
                    for _second in list_seconds():
                        yield 1.0
                        yield from self._continue_stream(opened[0], has_data=client == WEBSOCKET)
                    self._record(self.streams, began, client, "", opened[0])
            except _FailureError as error:
                if began is not None:
                    self._record(self.streams, began, client, str(error), opened[0])
            if opened:
                self._network.close(opened[0])
            yield 1.0

    # TCP

    def _exchange(self, opened, luck):
        """Send a request, and return the status. opened: a list that has the connection, or gets it."""
        is_new, deadline = not opened, self._clock.now + PATIENCE
        if is_new:
            yield from self._connect(opened)
        (connection,) = opened
        yield from self._send(connection)
        reply = connection.application.ask(CLIENT, self._site.client_page, luck, is_new=is_new)
        connection.asked_at, connection.has_unread_data = self._clock.now, not connection.application.is_working
        yield from self._receive(connection, lambda: reply.ready_at <= self._clock.now + RESPONSE_TIME, deadline)
        if reply.status == CLOSED:
            raise _FailureError("closed")
        return reply.status

    def _continue_stream(self, connection, *, has_data):
        deadline = self._clock.now + PATIENCE
        if has_data:
            yield from self._send(connection)
            connection.asked_at, connection.has_unread_data = self._clock.now, not connection.application.is_working
        yield from self._receive(connection, lambda: connection.application.is_working, deadline)
        if not has_data:
            yield from self._send(connection)

    def _connect(self, opened):
        for _attempt in range(int(PATIENCE / SYN_INTERVAL)):
            fate, connection = self._network.connect(CLIENT, next(iter(opened), None))
            opened[:] = [connection] if connection else []
            if fate is Fate.ARRIVES:
                return
            if fate is Fate.RESET:
                raise _FailureError("refused")
            yield SYN_INTERVAL
        raise _FailureError("no connection")

    def _send(self, connection):
        for pause in RETRANSMISSIONS:
            fate = Fate.RESET if connection.reset_by else self._network.send(connection)
            if fate is Fate.ARRIVES:
                return
            if fate is Fate.RESET:
                raise _FailureError(f"reset by the {connection.reset_by or 'kernel'}")
            yield pause
        raise _FailureError("timeout")

    def _receive(self, connection, is_ready, deadline):
        while not connection.reset_by:
            has_socket = connection in connection.application.connections
            if has_socket and is_ready() and self._network.can_respond(connection):
                connection.responded_at, connection.has_unread_data = self._clock.now, False
                return
            if self._clock.now >= deadline:
                raise _FailureError("timeout")
            yield POLL_INTERVAL
        raise _FailureError(f"reset by the {connection.reset_by}")
