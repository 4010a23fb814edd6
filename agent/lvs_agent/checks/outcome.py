# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The outcome of an attempt, and the interfaces of checks over a byte stream and over datagrams."""

from __future__ import annotations

from abc import ABC, abstractmethod
from typing import TYPE_CHECKING, NamedTuple, Optional

from ansible_collections.lvs.cluster.plugins.module_utils.failure_kind import FailureKind

if TYPE_CHECKING:
    from ..primary_evidence import Lineage


class AgentAnswer(NamedTuple):
    """A parsed line of a load agent. share: percent of the configured weight; weight: replaces the configured one.
    out: why the server must not be used, "" if it may be. unknown: unknown words.
    """

    share: int | None = None
    weight: int | None = None
    max_connections: int | None = None
    drain: bool = False
    out: str = ""
    unknown: tuple[str, ...] = ()


class Expiry(NamedTuple):
    """When a server's certificate expires, in seconds since the epoch."""

    expires_at: float | None
    """None: the verification has found it expired, and then does not show it."""
    warn_at: float
    has_failed: bool
    """It has expired, and that fails the check."""


class Outcome(NamedTuple):
    """The outcome of one attempt: success or failure, a text, and the effect on the weight.

    weight: from a dynamic MISC_CHECK, 0 to 253, or -1 for the configured one. delta: from a FILE_CHECK, added to the
    configured weight. None: no effect. warning: a problem to log although the check succeeded. answer: from an
    agent_check, its answer, or () without one.
    """

    ok: bool
    text: str
    weight: int | None = None
    delta: int | None = None
    warning: str = ""
    answer: AgentAnswer | tuple[()] | None = None
    kind: FailureKind = FailureKind.BAD_RESPONSE
    """How the attempt has failed. It means nothing after a success."""
    status: int = 0
    """The HTTP status code, if it is the reason of the failure."""
    is_equal: bool = False
    """After a success: the server is one of a cluster of equals, such as Galera, in which all may get writes."""
    is_read_only: bool = False
    """After a success: the server is no replica, but commits no write now. It is a read-only PostgreSQL, or a donor."""
    lineage: Lineage | None = None
    """What a database says of its data, as a primary or as a standby."""
    may_be_tls: bool = False
    """After a failure inside TLS: the same request may succeed in clear text."""
    expiry: Expiry | None = None


TOO_MANY_REQUESTS = 429
MISDIRECTED = 421
"""The status of a failure also if a TLS server has turned away a client that names no site."""
NO_ROW = Outcome(False, "query: no row", kind=FailureKind.REPLICA)
"""A database ran the query, and its answer is no."""
OUTRANKED = Outcome(False, "it commits no writes now, and another server does", kind=FailureKind.REPLICA)
"""Takes the place of a success with `is_read_only`."""


class ReplicaSigns(NamedTuple):
    """The failures by which a server says that it is a healthy standby: no_row_is_standby and standby_status."""

    no_row: bool = False
    status: int = 0
    any_response: bool = False
    """With one_primary alone, a standby is known only by giving another response than the primary."""

    def match(self, outcome: Outcome) -> bool:
        """Return whether an outcome is one of them."""
        if outcome.ok:
            return False
        if self.any_response:
            return outcome.kind in (FailureKind.REPLICA, FailureKind.BAD_RESPONSE)
        return (self.no_row and outcome.kind is FailureKind.REPLICA) or 0 < outcome.status == self.status


Step = tuple[bytes, Optional[Outcome]]
"""Bytes to send (b"" for none) and the outcome once there is one."""


class Conversation(ABC):
    """One attempt over a byte stream, without a socket: takes received bytes, returns bytes to send and an Outcome."""

    __slots__ = ()
    END_KIND = FailureKind.BAD_RESPONSE
    """The kind of a connection that ends too early. A database has then said nothing of its role, and behind a proxy
    that is how a closed port looks."""

    @property
    def has_total_timeout(self) -> bool:
        """Whether the rest of the answer has one time limit; otherwise each wait for data has its own."""
        return False

    @property
    def stays_open(self) -> bool:
        """After an outcome: whether the server waits for `ask_again`."""
        return False

    def ask_again(self, *, is_last: bool) -> bytes:
        """Return the request of the next attempt on this connection. is_last: its outcome ends the session."""
        raise NotImplementedError

    @abstractmethod
    def opened(self) -> Step:
        """The connection is established."""

    @abstractmethod
    def received(self, data: bytes) -> Step:
        """Handle received bytes (never b"")."""

    def ended(self) -> Outcome:
        """The peer has closed its side. By default that is too early."""
        return Outcome(False, "closed without a response", kind=self.END_KIND)

    def on_read_error(self, text: str) -> Outcome:
        """Reading from the connection failed. text: the error."""
        return Outcome(False, f"reading: {text}", kind=self.END_KIND)

    def on_timeout(self) -> Outcome | None:
        """The time limit is over. Returns the outcome if it is known already; None means a failure."""
        return None


class Exchange(ABC):
    """One attempt: sends a datagram and evaluates answers until one, or the time limit, gives the outcome."""

    @abstractmethod
    def request(self) -> bytes:
        """The datagram to send."""

    @abstractmethod
    def received(self, data: bytes) -> Outcome | None:
        """Evaluate a datagram; None if it does not belong to this attempt and the wait continues."""

    @abstractmethod
    def silence(self) -> Outcome:
        """The outcome without a decisive answer within the time limit."""
