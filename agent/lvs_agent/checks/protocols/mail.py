# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""IMAP_CHECK and POP_CHECK: wait for the greeting, log in if a login is given, and log out.

RFC 3501, 2.2 and 6; RFC 1939.
"""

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

_STATUS = re.compile(rb"[+]OK|-ERR")
_OK = re.compile(rb"[+]OK")
_GREETING = re.compile(rb"[*] ")
_LOGGED_IN = re.compile(rb"[*] PREAUTH\b", re.IGNORECASE)  # LOGIN would be an error then
_READY = re.compile(rb"[*] (?:OK|PREAUTH)\b", re.IGNORECASE)


@dataclass(frozen=True)
class ImapCheck(TlsCheck):
    """One IMAP_CHECK. login, passwd: the credentials; None: do not log in."""

    endpoint: Endpoint
    login: str | None = None
    passwd: str | None = None
    tls: Tls | None = None
    name = "IMAP_CHECK"
    steps = 1

    def converse(self, _step: int) -> Conversation:
        """Start one session."""
        turns = [Turn("greeting", b"", _GREETING, _READY, None if self.login is None else _LOGGED_IN)]
        if self.login is not None:
            words = f"LOGIN {_string(self.login)} {_string(self.passwd or '')}"
            turns.append(_tagged("LOGIN", 1, words))
        else:
            turns.append(_tagged("CAPABILITY", 1, "CAPABILITY"))
        turns.append(Turn("LOGOUT", b"a2 LOGOUT\r\n", re.compile(rb"a2 "), ANY))
        return Dialogue(tuple(turns), "greets" if self.login is None else "accepts the login", self.passwd)


@dataclass(frozen=True)
class PopCheck(TlsCheck):
    """One POP_CHECK. login, passwd: the credentials; None: do not log in."""

    endpoint: Endpoint
    login: str | None = None
    passwd: str | None = None
    tls: Tls | None = None
    name = "POP_CHECK"
    steps = 1

    def converse(self, _step: int) -> Conversation:
        """Start one session."""
        turns = [Turn("greeting", b"", _STATUS, _OK)]
        if self.login is not None:
            turns.append(Turn("USER", octets(f"USER {self.login}\r\n"), _STATUS, _OK))
            turns.append(Turn("PASS", octets(f"PASS {self.passwd or ''}\r\n"), _STATUS, _OK))
        turns.append(Turn("QUIT", b"QUIT\r\n", _STATUS, ANY))
        return Dialogue(tuple(turns), "greets" if self.login is None else "accepts the login", self.passwd)


def _tagged(name: str, number: int, words: str) -> Turn:
    tag = f"a{number} "
    good = re.compile(octets(f"{tag}OK\\b"), re.IGNORECASE)
    return Turn(name, octets(f"{tag}{words}\r\n"), re.compile(octets(tag)), good)


def _string(text: str) -> str:
    """Quote a string for IMAP."""
    escaped = text.replace("\\", "\\\\").replace('"', '\\"')
    return f'"{escaped}"'
