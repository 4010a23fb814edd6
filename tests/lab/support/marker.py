# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Searches a program's output for a word, also in hexadecimal and in base64."""

from __future__ import annotations

import base64
import binascii
import re

_HEX = re.compile(rb"(?:[0-9a-fA-F]{2}){6,}")
_BASE64 = re.compile(rb"[A-Za-z0-9+/_-]{8,}={0,2}")


def shows(output, word, depth=3):
    """Where `word` stands in `output`: the text around it, '' when nowhere."""
    data = output if isinstance(output, bytes) else output.encode("utf-8", "surrogateescape")
    at = data.find(word.encode())
    if at >= 0:
        return repr(data[max(0, at - 200) : at + 100])
    if not depth:
        return ""
    for part in set(_HEX.findall(data)):
        inner = shows(bytes.fromhex(part.decode()), word, depth - 1)
        if inner:
            return f"in hexadecimal: {inner}"
    for part in set(_BASE64.findall(data)):
        for start in range(4):  # the text may begin amid other letters
            inside = part[start:].rstrip(b"=").translate(bytes.maketrans(b"-_", b"+/"))
            try:
                decoded = base64.b64decode(inside[: len(inside) // 4 * 4])
            except binascii.Error:
                continue
            if word.encode() in decoded:
                return f"in base64: {decoded!r}"
    return ""
