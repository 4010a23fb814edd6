# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the client probe sends to a VIP, and what it reports; pure. Both travel as JSON."""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple, TypedDict

from ..failure_kind import NO_CONNECTION, FailureKind

HALF_OPEN, HANDSHAKE, EXCHANGE, HTTP = "half-open", "handshake", "exchange", "http"
"""The kinds of request, by what ends them: the SYN-ACK, the ACK of our FIN, any data, or an HTTP status.

A handshake alone would not do: a firewall that drops invalid packets lets the SYN of DR through, and nothing after it.
"""
PAGE = "page"
"""The kind of request that a service names in `probe`. It ends with the last byte of the response."""
SERVED, REFUSED, TIMEOUT, BAD_RESPONSE, NO_MASTER = "served", "refused", "timeout", "bad-response", "no-master"
NOT_MEASURED = "not-measured"
"""The result of a request that failed for a reason on the sending host."""
NO_RESPONSE, PORT_CLOSED, ICMP_ERROR = "no response", "connection refused", "rejected by ICMP"
HTTP_STATUS = "HTTP status"
"""Parts of a request's detail."""
_KINDS = {
    REFUSED: FailureKind.REFUSED,
    TIMEOUT: FailureKind.SILENT,
    BAD_RESPONSE: FailureKind.BAD_RESPONSE,
    NOT_MEASURED: FailureKind.NOT_ASKED,
}
SOURCE_PORTS = range(61000, 65536)
"""Of a director's TCP requests. Linux gives them to no client, so a master can tell requests from clients."""
CALL_ID = b"lvs-probe-call-id"
"""Stands in a payload for a value that is new in each request. A SIP server takes equal ones for retransmissions."""


class _RequestOptions(TypedDict, total=False):
    accepts_expired: bool
    """The user has said that the date of the certificate does not matter."""
    is_dns: bool
    """The status REFUSED counts as a failure."""
    may_be_slow: bool
    """Servers that are too slow for their checks still get clients."""
    is_guess: bool
    """It is for a front page that no check requests."""


class Request(_RequestOptions):
    """One request.

    payload: the bytes to send, in hexadecimal.
    tls_name: None without TLS, '' for TLS without a server name.
    statuses: the ranges of HTTP statuses that the service's check accepts.
    timeout: the seconds that the service's check waits for a response.
    is_checked: the health checks may take out a server that gives a bad response.
    """

    kind: str
    payload: str
    tls_name: str | None
    statuses: list[tuple[int, int]]
    timeout: float
    is_checked: bool


class Target(TypedDict):
    """A port of a VIP. With port 0, a director only asks by ARP or neighbour discovery.

    service: the name of its virtual service. For a floating IP it is made of protocol, address and port.
    interface: where a virtual router has the VIP, or ''.
    servers: the addresses of the real servers.
    count: the number of requests in a round.
    parallel: how many of them may be open at a time.
    """

    cluster: str
    service: str
    protocol: str
    address: str
    port: int
    interface: str
    servers: list[str]
    count: int
    parallel: int
    request: Request


class Outcome(NamedTuple):
    """The end of one request. detail: the reason of a failure, or what was unusual about a success.

    is_handshake: the server has ended TLS before it got the request.
    kind: only if it is not the usual one of the result. status: an HTTP status that was not expected.
    """

    result: str
    detail: str = ""
    is_handshake: bool = False
    kind: FailureKind | None = None
    status: int = 0


class Symptom(NamedTuple):
    """What programs may know of a measurement's detail."""

    kind: FailureKind | None = None
    """None if all requests were served, or if no host has the VIP."""
    status: int = 0
    """An HTTP status that was not expected."""

    @property
    def has_connected(self) -> bool:
        """Whether the requests failed only after their handshakes."""
        return self.kind not in NO_CONNECTION

    @property
    def asks_to_wait(self) -> bool:
        """Whether the status is one after which HTTP expects a client to pause before it tries again."""
        return self.status in (429, 503)


class _MeasurementOptions(TypedDict, total=False):
    server: str
    """The address of the server that the result is about, if a master has asked each server directly."""
    earlier_status: int
    """The HTTP status with which the round before has failed."""
    kind: str
    status: int
    """These two are the fields of Symptom, where they have a value."""


class Measurement(_MeasurementOptions):
    """The last round of requests to one target.

    source: the address from which they were sent, with its prefix length.
    result, detail: those of the first request that was not served, if there is one.
    is_handshake: `served` counts connections, and says nothing about responses.
    """

    cluster: str
    service: str
    address: str
    port: int
    source: str
    sent: int
    served: int
    result: str
    detail: str
    is_handshake: bool


def make_request(kind: str = HANDSHAKE) -> Request:
    """Return a request without data."""
    return {"kind": kind, "payload": "", "tls_name": None, "statuses": [], "timeout": 0.0, "is_checked": True}


def summarize(target: Target, source: str, outcomes: Sequence[Outcome]) -> Measurement:
    """Return the measurement for the outcomes of one round."""
    worst = max(outcomes, key=_rank_outcome)
    measurement: Measurement = {
        "cluster": target["cluster"],
        "service": target["service"],
        "address": target["address"],
        "port": target["port"],
        "source": source,
        "sent": len(outcomes),
        "served": sum(outcome.result == SERVED for outcome in outcomes),
        "result": worst.result,
        "detail": worst.detail,
        "is_handshake": target["request"]["kind"] in (HALF_OPEN, HANDSHAKE) or worst.is_handshake,
    }
    if kind := worst.kind or _KINDS.get(worst.result):
        measurement["kind"] = kind.value
    if worst.status:
        measurement["status"] = worst.status
    return measurement


def read_symptom(measurement: Measurement) -> Symptom:
    """Return how the requests of a measurement have failed."""
    kind = FailureKind(measurement["kind"]) if "kind" in measurement else None
    return Symptom(kind, measurement.get("status", 0))


def skip(target: Target, reason: str) -> Measurement:
    """Return the measurement of a target to which nothing was sent."""
    return summarize(target, "", [Outcome(NOT_MEASURED, reason)])


def format_detail(measurement: Measurement) -> str:
    """Say how requests have failed, and at which server if that is known."""
    if "server" in measurement:
        return f"{measurement['detail']} at the server {measurement['server']}"
    return measurement["detail"]


def _rank_outcome(outcome: Outcome) -> tuple[bool, ...]:
    """A bad response may have an excuse, and must not hide a server that gives none."""
    lacks_response = outcome.result not in (SERVED, BAD_RESPONSE)
    return outcome.result == NOT_MEASURED, lacks_response, outcome.result != SERVED, bool(outcome.detail)
