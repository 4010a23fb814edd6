# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What one request of the client probe says, and how it judges the response. No clock, no socket.

The response to a check's request is judged less strictly than by the check. A server may refuse that URL to other
hosts, or have another virtual host on the VIP, and still serve its clients. A page that a service names has no excuse.
"""

from __future__ import annotations

import os
from typing import TYPE_CHECKING

from ..failure_kind import FailureKind
from .page import PageError, PageReader
from .records import (
    BAD_RESPONSE,
    CALL_ID,
    HALF_OPEN,
    HANDSHAKE,
    HTTP,
    HTTP_STATUS,
    NO_RESPONSE,
    PAGE,
    PORT_CLOSED,
    REFUSED,
    SERVED,
    TIMEOUT,
    Outcome,
)

if TYPE_CHECKING:
    from .records import Request

_CAUSES_OF_STALL = "a slow server, or a wrong MTU"
_ACCESS_DENIED = (401, 403)
_DNS_REFUSED = 5


class Dialogue:
    """A transport reports the events of one request, and sends the bytes that it gets back.

    outcome: None until the request has ended.
    """

    def __init__(self, request: Request) -> None:
        self.request = request
        self.outcome: Outcome | None = None
        self.is_connected = False
        self._page = PageReader()

    @property
    def closes_at_once(self) -> bool:
        """Whether the transport sends a FIN after the handshake, and reports its ACK with `on_closed`."""
        return self.request["kind"] == HANDSHAKE

    def finish(self, result: str, detail: str = "", *, kind: FailureKind | None = None, status: int = 0) -> None:
        """End the request, unless it has ended already."""
        if self.outcome is None:
            self.outcome = Outcome(result, detail, kind=kind, status=status)

    def on_connected(self) -> bytes:
        """Return the first bytes to send."""
        self.is_connected = True
        if self.request["kind"] == HALF_OPEN:
            self.finish(SERVED)
        return bytes.fromhex(self.request["payload"]).replace(CALL_ID, os.urandom(8).hex().encode())

    def on_data(self, data: bytes) -> bytes:
        """Take bytes of the response, and return bytes to send."""
        if self.request["kind"] == PAGE:
            self._read_page(data)
        elif self.request["kind"] == HTTP:
            self._read_status(data)
        elif self.request.get("is_dns") and int.from_bytes(data[3:4], "big") & 0x0F == _DNS_REFUSED:
            self.finish(BAD_RESPONSE, "DNS status REFUSED: the resolver does not admit this address")
        else:
            self.finish(SERVED)
        return b""

    def on_closed(self, *, is_reset: bool = False) -> None:
        """The server has closed or reset the connection, or acknowledged our FIN."""
        if not is_reset:
            self._page.feed_eof()
        if not self.is_connected:
            self.finish(REFUSED, PORT_CLOSED)
        elif self.closes_at_once or self._page.is_complete:
            self.finish(SERVED)
        elif self._page.size:
            self.finish(BAD_RESPONSE, f"the response was cut off after {self._page.size} bytes")
        else:
            self.finish(BAD_RESPONSE, "closed without a response")

    def on_rejected(self) -> None:
        """A reset has come in response to the handshake's last ACK, so the server has not got the connection."""
        self.finish(REFUSED, "reset after the handshake", kind=FailureKind.BAD_RESPONSE)

    def on_timeout(self, protocol: str) -> None:
        """The time limit is over."""
        if self._page.size:
            self.finish(TIMEOUT, f"the response stalled after {self._page.size} bytes: {_CAUSES_OF_STALL}")
        elif self.is_connected and self.request["kind"] == PAGE:
            self.finish(TIMEOUT, f"no response after the handshake: {_CAUSES_OF_STALL}")
        elif self.is_connected and protocol == "TCP":
            self.finish(TIMEOUT, "no response after the handshake")
        else:
            self.finish(TIMEOUT, NO_RESPONSE, kind=FailureKind.UNREACHABLE)

    def _read_status(self, data: bytes) -> None:
        """For a check's request, nothing after the status line counts."""
        try:
            self._page.feed(data)
        except PageError as error:
            if not self._page.status:
                self.finish(BAD_RESPONSE, str(error))
        if self._page.status:
            self._judge_status(self._page.status)

    def _read_page(self, data: bytes) -> None:
        try:
            self._page.feed(data)
        except PageError as error:
            self.finish(BAD_RESPONSE, str(error))
        if self._page.status and not self._is_expected(self._page.status):
            self.finish(BAD_RESPONSE, f"{HTTP_STATUS} {self._page.status}", status=self._page.status)
        elif self._page.is_complete:
            self.finish(SERVED)

    def _is_expected(self, status: int) -> bool:
        return any(low <= status <= high for low, high in self.request["statuses"])

    def _judge_status(self, status: int) -> None:
        if status in _ACCESS_DENIED or self._is_expected(status):
            self.finish(SERVED)
        else:
            self.finish(BAD_RESPONSE if status >= 500 else SERVED, f"{HTTP_STATUS} {status}", status=status)
