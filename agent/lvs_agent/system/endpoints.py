# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""An address with a port as text: 192.0.2.1:80 and [2001:db8::1]:80 (RFC 5952, section 6). Pure."""

from __future__ import annotations

from ipaddress import ip_address


def parse_server(text: str) -> tuple[str, int | None]:
    """Parse ADDRESS, ADDRESS:PORT or [ADDRESS]:PORT. Raises ValueError with a text for the operator."""
    address, port = text, None
    if text.startswith("["):
        address, _bracket, rest = text[1:].partition("]")
        port = rest[1:] if rest else None
    elif text.count(":") == 1:
        address, _colon, port = text.partition(":")
    try:
        packed, number = ip_address(address), None if port is None else int(port)
    except ValueError:
        raise ValueError(f"{text!r} is no server: ADDRESS, ADDRESS:PORT or [ADDRESS]:PORT") from None
    if number is not None and not 0 < number < 65536:
        raise ValueError(f"{text!r}: a port is 1 to 65535")
    return str(packed), number
