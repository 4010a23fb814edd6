# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Wraps a conversation in TLS by memory buffers (ssl.MemoryBIO), so that it needs no socket.

As in keepalived, a check verifies the certificate only if configured to. It reads its date in any case.
"""

from __future__ import annotations

import contextlib
import errno
import os
import ssl
import stat
import sysconfig
import time
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.certificate import (
    Certificate,
    describe_expiry,
    read_certificate,
)

from .outcome import MISDIRECTED, Conversation, Expiry, Outcome, Step
from .protocols.http import HttpConversation

if TYPE_CHECKING:
    from .tls_settings import Tls

_CHUNK_SIZE = 16384
_HAS_EXPIRED = 10
"""OpenSSL's X509_V_ERR_CERT_HAS_EXPIRED."""
_NOT_TLS = ("WRONG_VERSION_NUMBER", "PACKET_LENGTH_TOO_LONG", "RECORD_LAYER_FAILURE")
_NO_CERTIFICATE = ("TLSV1_ALERT_INTERNAL_ERROR", "TLSV1_UNRECOGNIZED_NAME")
"""What Caddy, and nginx with ssl_reject_handshake, send to a client that names no site."""
_CERTIFICATE_REQUIRED = ("ALERT_CERTIFICATE_REQUIRED", "ALERT_HANDSHAKE_FAILURE", "ALERT_BAD_CERTIFICATE")
"""After our second flight, these mean that it lacked a certificate. TLS 1.2 has no alert of its own for that."""


class TlsConversation(Conversation):
    """A conversation inside a TLS client session.

    sni: the server name to send, or None. tls: the settings for the expiry warning and the TLS shutdown.
    """

    __slots__ = ("_certificate", "_flights", "_incoming", "_inner", "_object", "_open", "_outgoing", "_tls", "has_data")

    def __init__(self, context: ssl.SSLContext, sni: str | None, inner: Conversation, tls: Tls) -> None:
        self._tls = tls
        self._incoming = ssl.MemoryBIO()
        self._outgoing = ssl.MemoryBIO()
        self._object = context.wrap_bio(self._incoming, self._outgoing, server_hostname=sni)
        self._inner = inner
        self._open = False
        self._flights = 0
        self._certificate: Certificate | None = None
        self.has_data = False
        """Whether the server has sent anything inside TLS."""

    @property
    def is_established(self) -> bool:
        """Whether the handshake is complete."""
        return self._open

    @property
    def stays_open(self) -> bool:
        """Whether the inner conversation does."""
        return self._inner.stays_open

    def ask_again(self, *, is_last: bool) -> bytes:
        """Encrypt the next request."""
        with contextlib.suppress(ssl.SSLError):  # the server has ended the session, which the next read shows
            self._object.write(self._inner.ask_again(is_last=is_last))
        return self._outgoing.read()

    def opened(self) -> Step:
        """Send the client hello."""
        return self._advance()

    def received(self, data: bytes) -> Step:
        """Decrypt bytes from the peer and pass them on."""
        self._incoming.write(data)
        return self._advance()

    def ended(self) -> Outcome:
        """The connection is closed, with or without a close_notify."""
        self._incoming.write_eof()
        if not self._open:
            return Outcome(False, "closed during the TLS handshake")
        outcome = self._advance()[1]
        return self._check_expiry(self._inner.ended()) if outcome is None else outcome

    @property
    def has_total_timeout(self) -> bool:
        """As in keepalived's SSL_GET, the whole answer has one connect_timeout from the request on."""
        return self._open and (isinstance(self._inner, HttpConversation) or self._inner.has_total_timeout)

    def on_read_error(self, text: str) -> Outcome:
        """Evaluate the data so far, because some servers reset the connection after their answer."""
        return self.ended() if self._open else super().on_read_error(text)

    def on_timeout(self) -> Outcome | None:
        """Return the outcome that the inner conversation knows already, if any."""
        outcome = self._inner.on_timeout()
        return outcome and self._check_expiry(outcome)

    def _check_expiry(self, outcome: Outcome) -> Outcome:
        """Add what the certificate's date means. Clients refuse it before they send a request, so that comes first."""
        certificate, now = self._certificate, time.time()
        if certificate is None:
            return outcome
        knows_site = self._object.server_hostname is not None  # or this may be the certificate of another site
        has_failed = self._tls.reject_expired and knows_site and certificate.is_refused(now)
        expiry = Expiry(certificate.expires_at, certificate.find_warning_time(self._tls.expiry), has_failed)
        if now < expiry.warn_at:
            return outcome._replace(expiry=expiry)
        text = f"the certificate {describe_expiry(certificate.expires_at, now)}"
        return Outcome(False, text, expiry=expiry) if has_failed else outcome._replace(expiry=expiry, warning=text)

    def _advance(self) -> Step:
        try:
            outcome = self._handshake() if not self._open else None
            while outcome is None and self._open:
                outcome = self._pass_on(self._object.read(_CHUNK_SIZE))
        except ssl.SSLWantReadError:
            outcome = None
        except ssl.SSLZeroReturnError:
            outcome = self._inner.ended()
        except ssl.SSLEOFError:
            # Many web servers close without a close_notify: evaluate the data so far.
            outcome = self._inner.ended() if self._open else Outcome(False, "closed during the TLS handshake")
        except ssl.SSLCertVerificationError as error:
            expiry = Expiry(None, 0.0, has_failed=True) if error.verify_code == _HAS_EXPIRED else None
            outcome = Outcome(False, f"certificate: {error.verify_message}", expiry=expiry)
        except ssl.SSLError as error:
            outcome = self._judge_error(error)
        if outcome is not None:
            outcome = self._check_expiry(outcome)
        if outcome is not None and self._open and self._tls.compliant and not self.stays_open:
            with contextlib.suppress(ssl.SSLError):
                self._object.unwrap()
        self._flights += bool(self._outgoing.pending)
        return self._outgoing.read(), outcome

    def _judge_error(self, error: ssl.SSLError) -> Outcome:
        is_turned_away = self._flights > 1 and not self.has_data and str(error.reason).endswith(_CERTIFICATE_REQUIRED)
        if not is_turned_away or self._tls.certificate or not isinstance(self._inner, HttpConversation):
            lacks_name = error.reason in _NO_CERTIFICATE and self._object.server_hostname is None
            text = f"TLS: {error.reason or error}{self._explain_error(error.reason)}"
            return Outcome(False, text, status=MISDIRECTED if lacks_name else 0)
        return self._inner.on_certificate_required()

    def _explain_error(self, reason: str | None) -> str:
        if self._open:
            return ""
        if reason in _NOT_TLS:
            return "; the server does not speak TLS on this port"
        if reason in _NO_CERTIFICATE and self._object.server_hostname is None:
            keyword = "virtualhost, with enable_sni" if isinstance(self._inner, HttpConversation) else "tls_name"
            return f"; the server may need the name of a site: set {keyword}"
        return ""

    def _handshake(self) -> Outcome | None:
        self._object.do_handshake()
        self._open = True
        if self._tls.alpn and self._object.selected_alpn_protocol() != self._tls.alpn:
            return Outcome(False, f"TLS: the server does not offer {self._tls.alpn} by ALPN")
        if self._tls.expiry != 0:  # now, because OpenSSL refuses it after an end without close_notify
            site = self._object.server_hostname
            self._certificate = read_certificate(self._object.getpeercert(binary_form=True), site)
        return self._write(self._inner.opened())

    def _pass_on(self, data: bytes) -> Outcome | None:
        if not data:
            return self._inner.ended()
        self.has_data = True
        return self._write(self._inner.received(data))

    def _write(self, step: Step) -> Outcome | None:
        if step[0]:
            self._object.write(step[0])
        return step[1]


def _use_system_ciphers(tls_context: ssl.SSLContext) -> None:
    try:
        tls_context.set_ciphers("PROFILE=SYSTEM")  # the crypto policy of Enterprise Linux
    except ssl.SSLError:
        tls_context.set_ciphers("DEFAULT")


def create_context(tls: Tls) -> ssl.SSLContext:
    """Make a client context from the settings, as keepalived does from its SSL block.

    Raises OSError if a file is unreadable or invalid; its strerror has the file and the reason.
    """
    tls_context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    if sysconfig.get_config_var("PY_SSL_DEFAULT_CIPHERS") == 1:  # this Python has narrowed OpenSSL's list
        _use_system_ciphers(tls_context)
    if not tls.verify:
        tls_context.check_hostname = False
        tls_context.verify_mode = ssl.CERT_NONE
    if tls.alpn:
        tls_context.set_alpn_protocols([tls.alpn])
    if tls.certificate:
        _load_certificate(tls_context, tls.certificate, tls.key or tls.certificate, tls.password)
    if tls.ca:
        _load_authorities(tls_context, tls.ca)
    elif tls.verify:
        tls_context.load_default_certs()
    return tls_context


def _load_certificate(tls_context: ssl.SSLContext, certificate: str, key: str, password: str | None) -> None:
    _require_readable(certificate)
    _require_readable(key)
    try:
        tls_context.load_cert_chain(certificate, key, password or "")  # with None, OpenSSL would ask on the terminal
    except ssl.SSLError as error:
        reason = error.reason or "one is not in PEM format, or the password is wrong"
        if reason in ("KEY_VALUES_MISMATCH", "KEY_TYPE_MISMATCH", "NO_CERTIFICATE_ASSIGNED"):
            reason = "the key does not match the certificate"
        raise OSError(errno.EINVAL, f"{certificate} (key in {key}): {reason}") from error


def _load_authorities(tls_context: ssl.SSLContext, path: str) -> None:
    _require_readable(path)
    try:
        tls_context.load_verify_locations(path)
    except ssl.SSLError as error:
        raise OSError(errno.EINVAL, f"{path}: it has no certificates in PEM format") from error


def _require_readable(path: str) -> None:
    """Raise OSError unless a file can be read. OpenSSL does not name the file, and would wait for a pipe."""
    try:
        mode = os.stat(path).st_mode
        os.close(os.open(path, os.O_RDONLY | os.O_NONBLOCK))
    except OSError as error:
        raise OSError(error.errno, f"{path}: {error.strerror}") from error
    if not stat.S_ISREG(mode):
        raise OSError(errno.EINVAL, f"{path}: not a regular file")
