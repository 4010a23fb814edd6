# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""NNTP_CHECK: expects the greeting 200 or 201 and, if a group is given, that it exists. RFC 3977, 3.2, 5.1 and 6.1."""

from __future__ import annotations

import re
from dataclasses import dataclass
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.text import octets

from ..tls_settings import TlsCheck
from .dialogue import ANY, Dialogue, Turn

if TYPE_CHECKING:
    from ..endpoint import Endpoint
    from ..outcome import Conversation
    from ..tls_settings import Tls

_LAST = re.compile(rb"[1-5][0-9][0-9]")
_GREETING = re.compile(rb"20[01]")
_GROUP = re.compile(rb"211")


@dataclass(frozen=True)
class NntpCheck(TlsCheck):
    """One NNTP_CHECK. group: a newsgroup that must exist, or None."""

    endpoint: Endpoint
    group: str | None = None
    tls: Tls | None = None
    name = "NNTP_CHECK"
    steps = 1

    def converse(self, _step: int) -> Conversation:
        """Start one session."""
        turns = [Turn("greeting", b"", _LAST, _GREETING)]
        if self.group is not None:
            turns.append(Turn("GROUP", octets(f"GROUP {self.group}\r\n"), _LAST, _GROUP))
        turns.append(Turn("QUIT", b"QUIT\r\n", _LAST, ANY))
        return Dialogue(tuple(turns), "greets" if self.group is None else "has the group")
