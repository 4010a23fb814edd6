# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the checks that do not know whether their server wants TLS: if one way fails, the attempt tries the other.

A check of a database prefers TLS, as libpq does with sslmode=prefer. An HTTP_GET with tls_fallback begins without it.

Unlike libpq, a check never gives up TLS to send the password itself; it only responds to a challenge. PostgreSQL gets
it in clear text only if it has always declined TLS, and MySQL never does.
"""

from __future__ import annotations

import math
from dataclasses import replace
from typing import TYPE_CHECKING, NamedTuple, Union

from ansible_collections.lvs.cluster.plugins.module_utils.failure_kind import FailureKind

from .protocols.http import HttpCheck
from .protocols.mysql import MysqlCheck
from .protocols.pgsql import PgsqlCheck
from .session_io import SessionTask
from .starttls import StartTls
from .tls_settings import Tls

if TYPE_CHECKING:
    from .context_io import Context, Key
    from .outcome import Conversation, Outcome
    from .scheduler import Schedule, State

FallbackCheck = Union[HttpCheck, MysqlCheck, PgsqlCheck]

CLEAR_TEXT_SECONDS = 60.0
"""For so long, a check of a database does not try TLS again after it has logged in without."""


class _Fallback(NamedTuple):
    """check: the other way of asking. cause: how the first way has failed. until: when to try that again."""

    check: FallbackCheck
    cause: str
    until: float
    has_worked: bool = False


class FallbackTask(SessionTask[FallbackCheck]):
    """Keeps the other way while it works, so that the server does not log a failed connection for every check."""

    __slots__ = ("_fallback",)

    def __init__(self, context: Context, key: Key, schedule: Schedule, check: FallbackCheck, state: State) -> None:
        self._fallback: _Fallback | None = None
        super().__init__(context, key, schedule, check, state)

    def converse(self) -> Conversation:
        """Start the conversation of the present way."""
        check = self._fallback.check if self._fallback else self.check
        expects_tls = self._fallback is not None or check.endpoint.name in self.context.tls_servers
        if isinstance(check, PgsqlCheck) and self.check.tls is not None and expects_tls:
            check = replace(check, hides_password=True)
        return self.context.converse(check, self.state.step)

    def close(self, outcome: Outcome) -> None:
        """Report the outcome, unless the other way remains to be tried."""
        if isinstance(self.conversation, StartTls) and self.conversation.is_offered:
            self.context.tls_servers.add(self.check.endpoint.name)
        fallback = self._fallback
        if fallback is not None:
            is_kept = _is_response(outcome) and self.loop.now() < fallback.until
            self._fallback = fallback._replace(has_worked=True) if is_kept else None
            outcome = _add_cause(outcome, fallback)
        elif not outcome.ok:
            self._fallback = _choose_fallback(self.check, outcome, self.loop.now())
            if self._fallback is not None:
                self.connect_again()
                return
        super().close(outcome)


def _is_response(outcome: Outcome) -> bool:
    """Return whether the application has understood the request."""
    return outcome.ok or bool(outcome.status) or outcome.kind is FailureKind.REPLICA


def _choose_fallback(check: FallbackCheck, failure: Outcome, now: float) -> _Fallback | None:
    if not isinstance(check, HttpCheck):
        if failure.may_be_tls and check.tls is not None and check.tls.is_optional:
            return _Fallback(replace(check, tls=None), failure.text, now + CLEAR_TEXT_SECONDS)
    elif check.tls_fallback and failure.kind is FailureKind.BAD_RESPONSE and not failure.status:
        tls = Tls(alpn="h2" if check.http_protocol == "2" else None)
        return _Fallback(replace(check, tls=tls), failure.text, math.inf)
    return None


def _add_cause(outcome: Outcome, fallback: _Fallback) -> Outcome:
    """Tell both failures, because either may be the one to repair. Warn of a login that has lost its TLS."""
    has_tls = fallback.check.tls is not None
    if _is_response(outcome):
        return outcome if has_tls else outcome._replace(warning=f"it logs in without TLS, after: {fallback.cause}")
    if fallback.has_worked or outcome.text == fallback.cause:
        return outcome
    return outcome._replace(text=f"{fallback.cause}; {'with' if has_tls else 'without'} TLS: {outcome.text}")
