# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Host and port names, which the old tools resolved at start. Pure: the caller provides the look-up functions."""

from __future__ import annotations

from ipaddress import ip_address
from typing import Callable, NamedTuple


class Names(NamedTuple):
    """host: the address of a name in a family (4 or 6); port: the number of a service's name for "tcp" or "udp". None
    where there is none. link: the interface and prefix length of the director's network that contains an address.
    """

    host: Callable[[str, int], str | None]
    port: Callable[[str, str], int | None]
    link: Callable[[str], tuple[str, int] | None] | None = None


NO_RESOLVER = Names(lambda _name, _family: None, lambda _name, _protocol: None)
"""Resolves no names."""


def is_address(text: str) -> bool:
    """Whether the text is an IPv4 or IPv6 address."""
    try:
        ip_address(text)
    except ValueError:
        return False
    return True


def parse_port(text: str) -> int | None:
    """Parse a numeric port from 0 to 65535, else None."""
    return int(text) if text.isascii() and text.isdigit() and int(text) <= 0xFFFF else None
