# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The web site behind the proxies."""

from __future__ import annotations

import contextlib
import socketserver
import threading
import time
from http import HTTPStatus
from http.server import BaseHTTPRequestHandler

from .files import BACKEND

PIECES, PIECE, PIECE_INTERVAL = 15, bytes(4000), 0.2
"""A download takes 3 s."""


class _Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def handle(self) -> None:
        with contextlib.suppress(OSError):
            super().handle()

    def do_GET(self) -> None:
        time.sleep(self.server.delay)
        is_failing = self.path == "/health" and self.client_address[0] in self.server.failing
        pieces = [PIECE] * PIECES if self.path == "/download" else [b"ok"]
        self.send_response(HTTPStatus.SERVICE_UNAVAILABLE if is_failing else HTTPStatus.OK)
        self.send_header("Content-Length", str(sum(map(len, pieces))))
        self.end_headers()
        for number, piece in enumerate(pieces):
            time.sleep(PIECE_INTERVAL if number else 0)
            self.wfile.write(piece)

    def log_message(self, *_arguments: object) -> None:
        pass


class Backend(socketserver.ThreadingTCPServer):
    """Make it inside its host. failing: the proxies to which only /health gives an error. delay: of all responses."""

    daemon_threads, request_queue_size = True, 256

    def __init__(self) -> None:
        super().__init__((BACKEND, 8080), _Handler)
        self.failing: set[str] = set()
        self.delay = 0.0
        threading.Thread(target=self.serve_forever, daemon=True).start()
