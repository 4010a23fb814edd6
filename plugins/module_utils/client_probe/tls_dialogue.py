# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A request of the client probe inside TLS, on buffers in memory. Of the certificate, only the date counts."""

from __future__ import annotations

import ssl
import time
from typing import TYPE_CHECKING

from ..certificate import describe_expiry, read_certificate
from ..failure_kind import FailureKind
from .dialogue import Dialogue
from .records import BAD_RESPONSE, PAGE, SERVED, Outcome

if TYPE_CHECKING:
    from .records import Request

_RECORD_TYPES = (b"\x15", b"\x16")  # alert and handshake: RFC 8446, 5.1


class TlsDialogue(Dialogue):
    """Encrypts what a Dialogue sends, and decrypts what it receives."""

    def __init__(self, request: Request) -> None:
        super().__init__(request)
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.check_hostname = False
        context.verify_mode = ssl.CERT_NONE
        self._incoming = ssl.MemoryBIO()
        self._outgoing = ssl.MemoryBIO()
        self._tls = context.wrap_bio(self._incoming, self._outgoing, server_hostname=request["tls_name"] or None)
        self._unsent = b""
        self._first_byte = b""

    def on_connected(self) -> bytes:
        """Return the ClientHello."""
        self._unsent = super().on_connected()
        return self._advance()

    def on_data(self, data: bytes) -> bytes:
        """Take TLS records, and return those to send."""
        self._first_byte = self._first_byte or data[:1]
        self._incoming.write(data)
        return self._advance()

    def _check_expiry(self) -> None:
        """Without the site's name, the server may show a certificate that no client gets."""
        site, now = self.request["tls_name"], time.time()
        if site and not self.request.get("accepts_expired"):
            certificate = read_certificate(self._tls.getpeercert(binary_form=True), site)
            if certificate is not None and certificate.is_refused(now):
                detail = f"the certificate {describe_expiry(certificate.expires_at, now)}"
                self.finish(BAD_RESPONSE, detail, kind=FailureKind.EXPIRED)

    def _advance(self) -> bytes:
        try:
            self._tls.do_handshake()
            if self._unsent:
                self._check_expiry()
                self._tls.write(self._unsent)
                self._unsent = b""
            while self.outcome is None:
                data = self._tls.read()
                if data:
                    super().on_data(data)
                else:
                    self.on_closed()
        except ssl.SSLWantReadError:
            pass
        except ssl.SSLError as error:
            if self._first_byte not in _RECORD_TYPES:
                self.finish(BAD_RESPONSE, "the response is not TLS")
            elif self.request["kind"] == PAGE:
                self.finish(BAD_RESPONSE, f"TLS error {error.reason}")
            elif self.outcome is None:  # the server may want a client certificate, or other ciphers
                self.outcome = Outcome(SERVED, f"TLS error {error.reason}", is_handshake=True)
        return self._outgoing.read()
