# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The workloads. New clients arrive at a fixed rate, whatever has happened to the earlier ones."""

from __future__ import annotations

import contextlib
import http.client
import os
import socket
import ssl
import threading
import time
from collections import Counter
from typing import TYPE_CHECKING, Callable

from .files import PROXY, QUERY, VIP

if TYPE_CHECKING:
    from netns import Host

PATIENCE, DNS_PATIENCE = 5.0, 1.0
"""Seconds of silence after which a client gives up."""
SESSION_TIME, SESSION_PAUSE = 4.0, 0.5
REQUESTS, TLS_REQUESTS, QUERIES, CONNECTIONS = "requests", "TLS requests", "queries", "connections"
"""CONNECTIONS are downloads and keep-alive sessions that have had their first response."""
_FAILURES = (OSError, http.client.HTTPException)


class Clients:
    """They run from `with` to its end, which waits for the last of them. `total` and `lost` count by workload."""

    def __init__(self, host: Host, application: str) -> None:
        self._host, self._application = host, application
        self.total: Counter[str] = Counter()
        self.lost: Counter[str] = Counter()
        self._done, self._lock = threading.Event(), threading.Lock()
        self._arrivals: list[threading.Thread] = []
        self._tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        self._tls.check_hostname, self._tls.verify_mode = False, ssl.CERT_NONE

    def __enter__(self) -> Clients:  # noqa: PYI034 - Self is younger than Python 3.9
        web = {self._request: 10, self._request_over_tls: 5, self._download: 2, self._keep_session: 2}
        for client, rate in (web if self._application == PROXY else {self._query: 10}).items():
            self._arrivals.append(threading.Thread(target=self._arrive, args=(client, rate), daemon=True))
            with self._host:  # a thread begins in the namespace of the one that starts it
                self._arrivals[-1].start()
        return self

    def __exit__(self, *_error: object) -> None:
        self._done.set()
        for thread in self._arrivals:
            thread.join()

    def _arrive(self, client: Callable[[], None], rate: float) -> None:
        threads, began = [], time.monotonic()
        while not self._done.wait(max(0.0, began + len(threads) / rate - time.monotonic())):
            threads.append(threading.Thread(target=client, daemon=True))
            threads[-1].start()
        for thread in threads:
            thread.join()

    @contextlib.contextmanager
    def _count(self, workload: str):
        is_lost = False
        try:
            yield
        except _FAILURES:
            is_lost = True
        with self._lock:
            self.total[workload] += 1
            self.lost[workload] += is_lost

    def _connect(self, *, uses_tls: bool = False) -> contextlib.closing:
        if uses_tls:
            return contextlib.closing(http.client.HTTPSConnection(VIP, timeout=PATIENCE, context=self._tls))
        return contextlib.closing(http.client.HTTPConnection(VIP, timeout=PATIENCE))

    def _request(self) -> None:
        with self._count(REQUESTS), self._connect() as connection:
            _get(connection, "/").read()

    def _request_over_tls(self) -> None:
        with self._count(TLS_REQUESTS), self._connect(uses_tls=True) as connection:
            _get(connection, "/").read()

    def _download(self) -> None:
        with contextlib.suppress(*_FAILURES), self._connect() as connection:
            response = _get(connection, "/download")
            with self._count(CONNECTIONS):
                response.read()

    def _keep_session(self) -> None:
        with contextlib.suppress(*_FAILURES), self._connect(uses_tls=True) as connection:
            began = time.monotonic()
            _get(connection, "/").read()
            with self._count(CONNECTIONS):
                while time.monotonic() - began < SESSION_TIME:
                    time.sleep(SESSION_PAUSE)
                    _get(connection, "/").read()

    def _query(self) -> None:
        with self._count(QUERIES), socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as sock:
            sock.settimeout(DNS_PATIENCE)
            sock.connect((VIP, 53))
            sock.send(os.urandom(2) + QUERY)
            sock.recv(512)


def _get(connection: http.client.HTTPConnection, path: str) -> http.client.HTTPResponse:
    connection.request("GET", path)
    response = connection.getresponse()
    if response.status != http.HTTPStatus.OK:
        raise http.client.HTTPException(response.status)
    return response
