# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""FTP_CHECK: logs in and, if a file is given, checks that it exists. RFC 959, 4.2 and 5.4; RFC 3659, 4.

It opens no data connection; SIZE shows whether the file exists.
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

_FIRST = re.compile(rb"[1-5][0-9][0-9]-")
_LAST = re.compile(rb"[2-5][0-9][0-9](?: |\Z)")  # another reply follows a preliminary one (1xx)
_ANONYMOUS = "anonymous@"


@dataclass(frozen=True)
class FtpCheck(TlsCheck):
    """One FTP_CHECK. login, passwd: the credentials; file: a file that must exist, or None."""

    endpoint: Endpoint
    login: str = "anonymous"
    passwd: str = _ANONYMOUS
    file: str | None = None
    tls: Tls | None = None
    name = "FTP_CHECK"
    steps = 1

    def converse(self, _step: int) -> Conversation:
        """Start one session."""
        turns = [
            Turn("greeting", b"", _LAST, _code("220")),
            Turn("USER", octets(f"USER {self.login}\r\n"), _LAST, _code("230|331"), _code("230")),
            Turn("PASS", octets(f"PASS {self.passwd}\r\n"), _LAST, _code("230|202")),
        ]
        if self.file is not None:
            turns.append(Turn("TYPE", b"TYPE I\r\n", _LAST, _code("200")))
            turns.append(Turn("SIZE", octets(f"SIZE {self.file}\r\n"), _LAST, _code("213")))
        turns.append(Turn("QUIT", b"QUIT\r\n", _LAST, ANY))
        secret = None if self.passwd == _ANONYMOUS else self.passwd
        return _Session(tuple(turns), "accepts the login" if self.file is None else "has the file", secret)


class _Session(Dialogue):
    """A reply of several lines ends with the code of its first line. The lines between may begin with any number."""

    _open_code = b""

    def _ends_reply(self, turn: Turn, line: bytes) -> bool:
        if self._open_code and line[:4].rstrip() != self._open_code:
            return False
        self._open_code = line[:3] if _FIRST.match(line) else b""
        return super()._ends_reply(turn, line)


def _code(codes: str) -> re.Pattern[bytes]:
    return re.compile(octets(f"(?:{codes})(?: |\\Z)"))
