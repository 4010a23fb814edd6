# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Quotes a server's response in an outcome, without the password that the server may have echoed."""

from __future__ import annotations

import itertools
import re

from ansible_collections.lvs.cluster.plugins.module_utils.text import octets

TLS_ALERT = b"\x15\x03"
_MASK = b"********"
_FRAGMENT_SIZE = 6
"""So many successive bytes of a password are masked wherever they stand, because a server may cut its echo."""
_MIN_SIZE = 4
"""A shorter password is masked only as a whole word."""


def make_excerpt(response: bytes, size: int, password: str | None) -> bytes:
    """Return the first `size` bytes of a response with the password masked, also where the cut divides it."""
    searched = response[: size + _FRAGMENT_SIZE].lower()
    hidden: set[int] = set()
    for fragment in _list_fragments(octets(password or "").lower()):
        if fragment not in searched:
            continue
        pattern = re.escape(fragment)
        if len(fragment) < _MIN_SIZE:
            pattern = rb"(?<!\w)%s(?!\w)" % pattern
        for match in re.finditer(rb"(?=%s)" % pattern, searched):  # matches may overlap
            hidden.update(range(match.start(), match.start() + len(fragment)))
    excerpt = b""
    for is_hidden, offsets in itertools.groupby(range(min(size, len(response))), hidden.__contains__):
        excerpt += _MASK if is_hidden else bytes(response[offset] for offset in offsets)
    return excerpt


def describe_wrong_response(response: bytes, fault: str, password: str | None = None) -> str:
    """Return the fault with the beginning of the response, or say that this is a TLS alert (RFC 8446, 5.1)."""
    if response.startswith(TLS_ALERT):
        return "the server expects TLS: add `tls` to the check"
    return f"{fault}: {make_excerpt(response, 60, password).decode('ascii', 'backslashreplace')!r}"


def _list_fragments(password: bytes) -> set[bytes]:
    """List the parts by which a password is recognised: as it is, as IMAP quotes it, and word by word."""
    quoted = password.replace(b"\\", b"\\\\").replace(b'"', b'\\"')
    fragments = set()
    for form in filter(None, (password, quoted, *password.split())):
        for start in range(max(1, len(form) - _FRAGMENT_SIZE + 1)):
            fragments.add(form[start : start + _FRAGMENT_SIZE])
    return fragments
