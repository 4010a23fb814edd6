# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the simulated HTTP/2 servers answer to a whole request: a wrong page, and gRPC's NOT_SERVING."""

from __future__ import annotations

from h2.config import H2Configuration
from h2.connection import H2Connection
from h2.events import RequestReceived
from h2.exceptions import H2Error

from ..checks.protocols.grpc import frame_message

_NOT_SERVING = b"\x08\x02"


def answer_with_page(request: bytes) -> bytes:
    """Status 200 with a page that nobody expects."""
    return _answer(request, "text/plain", b"lvs-agent proves its checks.\r\n")


def answer_not_serving(request: bytes) -> bytes:
    """A successful call whose result is NOT_SERVING."""
    return _answer(request, "application/grpc", frame_message(_NOT_SERVING))


def _answer(request: bytes, content_type: str, body: bytes) -> bytes:
    connection = H2Connection(H2Configuration(client_side=False))
    connection.initiate_connection()
    try:
        requests = [event for event in connection.receive_data(request) if isinstance(event, RequestReceived)]
    except H2Error:  # what the check sends after its request
        return b""
    for event in requests:
        connection.send_headers(event.stream_id, [(":status", "200"), ("content-type", content_type)])
        connection.send_data(event.stream_id, b"" if (b":method", b"HEAD") in event.headers else body)
        connection.send_headers(event.stream_id, [("grpc-status", "0")], end_stream=True)
    return connection.data_to_send() if requests else b""
