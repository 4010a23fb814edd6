# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""UDP_CHECK: succeeds if no ICMP error comes back or, with require_reply, if a matching reply arrives."""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.failure_kind import FailureKind

from ..outcome import Exchange, Outcome

if TYPE_CHECKING:
    from ..endpoint import Endpoint

PAYLOAD = b"keepalived check - keepalived ch"
"""keepalived's default payload of 32 bytes."""


@dataclass(frozen=True)
class UdpCheck:
    """One UDP_CHECK. reply: the hexadecimal digits with which the reply must begin, x for any digit; '': any reply;
    None: no reply needed. As in keepalived the lengths (in bytes) apply only if `reply` has digits.
    """

    endpoint: Endpoint
    payload: bytes = PAYLOAD
    reply: str | None = None
    min_length: int = 0
    max_length: int = 255
    name = "UDP_CHECK"
    steps = 1
    protocol = 0

    def exchange(self, _token: int) -> Exchange:
        """Start one attempt."""
        return _Probe(self)

    def matches(self, data: bytes) -> bool:
        """Whether a reply matches."""
        if not self.reply:
            return True
        if not self.min_length <= len(data) <= self.max_length:
            return False
        return all(expected in ("x", actual) for expected, actual in zip(self.reply, data.hex()))


def trusts_silence(check: object) -> bool:
    """Return whether a check passes unless an ICMP error comes back."""
    return isinstance(check, UdpCheck) and check.reply is None


class _Probe(Exchange):
    __slots__ = ("_check",)

    def __init__(self, check: UdpCheck) -> None:
        self._check = check

    def request(self) -> bytes:
        """The payload."""
        return self._check.payload

    def received(self, data: bytes) -> Outcome | None:
        """A reply."""
        if self._check.matches(data):
            return Outcome(True, f"reply of {len(data)} bytes")
        return Outcome(False, f"reply of {len(data)} bytes does not match: {data[:16].hex()}")

    def silence(self) -> Outcome:
        """Success unless a reply is required, because an open port need not answer."""
        if self._check.reply is None:
            return Outcome(True, "no error came back")
        return Outcome(False, "no reply", kind=FailureKind.SILENT)
