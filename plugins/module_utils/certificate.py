# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads when a server's certificate expires (RFC 5280, 4.1), for the health checks and the client probe; pure.

Python's ssl decodes only a certificate that it has verified, and a director rarely trusts a site's authority.
"""

from __future__ import annotations

import functools
from datetime import datetime, timezone
from typing import NamedTuple

DAY = 86400
WARNING_DAYS = 14
WARNING_SHARE = 1 / 5
"""Of the lifetime. ACME clients commonly renew when a third is left, and need some time for their retries."""
_VERSION, _UTC_TIME = 0xA0, 0x17


class Certificate(NamedTuple):
    """Times are seconds since the epoch."""

    valid_from: float
    expires_at: float
    is_placeholder: bool
    """It is self-signed, and not for the site. No client that checks certificates has ever accepted it."""

    def find_warning_time(self, days: int | None) -> float:
        """Return from when its renewal is overdue. days: what the user has chosen, if anything."""
        if days is not None:
            return self.expires_at - days * DAY
        return self.expires_at - min(WARNING_DAYS * DAY, WARNING_SHARE * (self.expires_at - self.valid_from))

    def is_refused(self, now: float) -> bool:
        """Return whether clients refuse it now because of its date."""
        return now > self.expires_at and not self.is_placeholder


@functools.lru_cache(maxsize=1024)
def read_certificate(der: bytes | None, site: str | None) -> Certificate | None:
    """Return None if there is no certificate, or if it cannot be read. site: the server name that was sent."""
    if not der:
        return None
    try:
        signed = _split(_split(der)[0][1])[0][1]
        _serial, _algorithm, issuer, validity, subject, *_rest = (one for one in _split(signed) if one[0] != _VERSION)
        valid_from, expires_at = (_parse_time(*one) for one in _split(validity[1]))
    except (IndexError, ValueError):
        return None
    return Certificate(valid_from, expires_at, issuer == subject and not _names_site(signed, site))


def describe_expiry(expires_at: float, now: float) -> str:
    """Return words such as `expired on 2026-03-01 12:00 UTC`. They stay the same until it has expired."""
    moment = datetime.fromtimestamp(expires_at, timezone.utc)
    return f"{'expired' if now > expires_at else 'expires'} on {moment:%Y-%m-%d %H:%M} UTC"


def _names_site(signed: bytes, site: str | None) -> bool:
    """A name stands in the subject or an extension as plain text, after its length."""
    names = (site, f"*.{site.partition('.')[2]}") if site else ()
    return any(f"{chr(len(name))}{name.lower()}".encode() in signed.lower() for name in names)


def _split(data: bytes) -> list[tuple[int, bytes]]:
    """Return the tag and the content of each element (X.690, 8.1)."""
    elements, position = [], 0
    while position < len(data):
        tag, length = data[position : position + 2]
        position += 2
        if length & 0x80:
            size = length & 0x7F
            length = int.from_bytes(data[position : position + size], "big")
            position += size
        elements.append((tag, data[position : position + length]))
        position += length
    return elements


def _parse_time(tag: int, content: bytes) -> float:
    text = content.decode("ascii")
    if tag == _UTC_TIME:
        text = ("19" if text >= "50" else "20") + text
    return datetime.strptime(text, "%Y%m%d%H%M%S%z").timestamp()
