# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a conversation that begins in clear text and then asks for TLS, as those with databases do."""

from __future__ import annotations

from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.failure_kind import FailureKind

from .outcome import Conversation, Outcome, Step

if TYPE_CHECKING:
    from .tls_io import TlsConversation


class Upgradable(Conversation):
    """A session with a database, which can continue inside TLS. `opened` is called again after the handshake."""

    __slots__ = ("_is_idle", "_is_last", "_known_outcome", "uses_tls")
    END_KIND = FailureKind.REFUSED

    def __init__(self, *, keeps_session: bool) -> None:
        self.uses_tls = False
        """Set by the step whose bytes are the last in clear text."""
        self._is_last, self._is_idle = not keeps_session, False
        self._known_outcome: Outcome | None = None
        """Set while the rest cannot change the outcome: MySQL's handshake, or PostgreSQL's ROLE_QUERY."""

    @property
    def stays_open(self) -> bool:
        """Whether the server is ready for a query."""
        return self._is_idle

    def ended(self) -> Outcome:
        """The server closed the connection too early."""
        return self._known_outcome or super().ended()

    def on_timeout(self) -> Outcome | None:
        """A known outcome counts even if the server delays the rest, as MySQL's connection_control does a login."""
        return self._known_outcome


class StartTls(Conversation):
    """Passes bytes to `inner` directly, and through `secured` once it uses TLS. is_optional: TLS is not required."""

    __slots__ = ("_current", "_inner", "_is_optional", "_secured")

    def __init__(self, inner: Upgradable, secured: TlsConversation, *, is_optional: bool) -> None:
        self._inner, self._secured, self._is_optional = inner, secured, is_optional
        self._current: Conversation = inner

    @property
    def is_offered(self) -> bool:
        """Whether the server has offered TLS, even if the handshake has failed."""
        return self._inner.uses_tls

    @property
    def stays_open(self) -> bool:
        """Whether the session does."""
        return self._inner.stays_open

    def ask_again(self, *, is_last: bool) -> bytes:
        """Return the next request, inside TLS if that has begun."""
        return self._current.ask_again(is_last=is_last)

    def opened(self) -> Step:
        """Begin in clear text."""
        return self._inner.opened()

    def received(self, data: bytes) -> Step:
        """Handle received bytes, and start the handshake when it is due."""
        reply, outcome = self._current.received(data)
        if outcome is None and self._inner.uses_tls and self._current is self._inner:
            self._current = self._secured
            hello, outcome = self._secured.opened()
            reply += hello
        return reply, outcome and self._classify(outcome)

    def ended(self) -> Outcome:
        """The server has closed its side."""
        return self._classify(self._current.ended())

    def on_read_error(self, text: str) -> Outcome:
        """Reading from the connection failed."""
        return self._classify(self._current.on_read_error(text))

    def on_timeout(self) -> Outcome | None:
        """A handshake can hang where clear text works, as on a path that drops the large packets of a certificate."""
        if self._is_optional and self._current is self._secured and not self._secured.is_established:
            return Outcome(False, "TLS: the handshake does not end", kind=FailureKind.SILENT, may_be_tls=True)
        return self._current.on_timeout()

    def _classify(self, outcome: Outcome) -> Outcome:
        """If TLS has failed, the database was not asked. In TLS 1.3, a server may refuse us after the handshake."""
        if outcome.ok or self._current is self._inner or self._secured.has_data:
            return outcome
        return outcome._replace(kind=FailureKind.NOT_ASKED, may_be_tls=True)
