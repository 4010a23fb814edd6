# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""How a check or a request has failed. Programs decide by the kind, and only people read the text beside it."""

from __future__ import annotations

import enum
import errno


class FailureKind(enum.Enum):
    """The values go into the status and over the link between directors."""

    UNREACHABLE = "unreachable"
    """Nothing shows that the host is alive: no handshake, no echo, or no route."""
    REFUSED = "refused"
    """The host is alive, and its port is closed."""
    SILENT = "silent"
    """The request was sent, and its response did not arrive or end in time."""
    BAD_RESPONSE = "bad-response"
    """The server has responded or closed the connection, but not as expected."""
    EXPIRED = "expired"
    """A client's request has met an expired certificate. For a check, that is a bad response."""
    REPLICA = "standby"
    """A database works, and says that it is not the primary."""
    NOT_ASKED = "not-asked"
    """The sender could not ask, so nothing is known about the server."""


NO_CONNECTION = (FailureKind.UNREACHABLE, FailureKind.REFUSED)
"""The kinds of an attempt that has not reached the application."""


_REMEDIES = {
    FailureKind.UNREACHABLE: "make sure that the host is running, and that no firewall or route keeps the check out",
    FailureKind.REFUSED: "start the service, let it listen on this address, or correct the port of the check",
    FailureKind.SILENT: "look whether the application hangs or is overloaded; if it is only slow, raise the timeout",
    FailureKind.EXPIRED: "renew the certificate, and reload the server that uses it",
    FailureKind.REPLICA: "promote one of the servers, or bring the primary back",
    FailureKind.NOT_ASKED: "give the check what it lacks on this director",
}


def suggest_remedy(kind: FailureKind, status: int = 0) -> str:
    """Say what repairs a check that has failed in this way. status: the HTTP status code, if that is the reason."""
    if status >= 500:
        return "the server runs and reports an error: read its log, and look at its backends or its database"
    if status:
        return "correct the path, the host name or the expected status of the check, or restore that page"
    return _REMEDIES.get(kind, "repair what the check has seen, or correct what it expects")


def classify_errno(number: int | None) -> FailureKind:
    """Return what the error of a `connect`, or an ICMP error for a datagram, says about the server."""
    is_refusal = number in (errno.ECONNREFUSED, errno.ECONNRESET, errno.ECONNABORTED, errno.EPIPE)
    return FailureKind.REFUSED if is_refusal else FailureKind.UNREACHABLE


def parse_kind(value: str) -> FailureKind:
    """Return the kind with this value. One that only a later version knows counts as a bad response."""
    return next((kind for kind in FailureKind if kind.value == value), FailureKind.BAD_RESPONSE)
