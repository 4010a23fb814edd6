# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Escapes control characters in the commands' output, except our own colours and screen sequences.

Data that is to be read back (`fmt`, `dump --format conf`) is written unchanged, unless stdout is a terminal.
"""

from __future__ import annotations

import contextlib
import os
import re
import sys
from collections.abc import Iterator
from typing import TextIO, cast

from ansible_collections.lvs.cluster.plugins.module_utils.text import octets, printable

_UNPRINTABLE = re.compile(
    r"(?P<ours>\033\[(?:[0-9;]*m|[HJK]|\?(?:25|1049)[hl]))|[^ -~\n\t]+"  # colours, and what draws the screen of --watch
)


class _Output:
    """A stream that escapes its text; other attributes are those of the original stream."""

    def __init__(self, stream: TextIO) -> None:
        self._stream = stream

    def write(self, text: str) -> int:
        """Write text with unprintable characters escaped."""
        self._stream.write(_UNPRINTABLE.sub(lambda match: match["ours"] or printable(match[0]), text))
        return len(text)

    def __getattr__(self, name: str) -> object:
        return getattr(self._stream, name)


@contextlib.contextmanager
def escaped() -> Iterator[None]:
    """Escape everything printed within the context."""
    before = sys.stdout, sys.stderr
    sys.stdout, sys.stderr = (cast("TextIO", _Output(stream)) if stream else stream for stream in before)
    try:
        yield
    finally:
        sys.stdout, sys.stderr = before


def has_colour(stream: TextIO) -> bool:
    """Whether it is a terminal, and the user has not turned colours off."""
    return stream.isatty() and "NO_COLOR" not in os.environ


def data(text: str) -> None:
    """Print a file's text unchanged, or escaped if stdout is a terminal."""
    if sys.stdout.isatty():
        sys.stdout.write(text)
        return
    sys.stdout.flush()
    sys.stdout.buffer.write(octets(text))
    sys.stdout.buffer.flush()
