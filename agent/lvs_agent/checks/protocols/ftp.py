# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""FTP_CHECK: logs in and, if a file is given, checks that it exists. RFC 959, 4.2 and 5.4; RFC 3659, 4.

It opens no data connection; SIZE shows whether the file exists.
"""

from __future__ import annotations

import re
from dataclasses import dataclass
from typing import TYPE_CHECKING

from ...text import octets
from ..tls_settings import TlsCheck
from .dialogue import ANY, Dialogue, Turn

if TYPE_CHECKING:
    from ..endpoint import Endpoint
    from ..outcome import Conversation
    from ..tls_settings import Tls

_LAST = re.compile(rb"[1-5][0-9][0-9](?: |\Z)")


@dataclass(frozen=True)
class FtpCheck(TlsCheck):
    """One FTP_CHECK. login, passwd: the credentials; file: a file that must exist, or None."""

    endpoint: Endpoint
    login: str = "anonymous"
    passwd: str = "anonymous@"  # noqa: S105 - the usual one for anonymous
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
        return Dialogue(tuple(turns), "takes the login" if self.file is None else "has the file")


def _code(codes: str) -> re.Pattern[bytes]:
    return re.compile(octets(f"(?:{codes})(?: |\\Z)"))
