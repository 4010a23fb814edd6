# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Reads a configuration file with its includes, in the same way as keepalived.

Patterns can contain braces. Relative names start at the directory of the including file. A plain `include` skips
missing files and patterns without a match. The variants are stricter: m requires a file that is named without
wildcards, w requires a match for wildcards, b requires a match for every alternative in braces, and a requires all of
these.
"""

from __future__ import annotations

import errno
import glob
import os
import socket
from collections.abc import Iterator
from functools import partial
from itertools import islice
from typing import TYPE_CHECKING, Callable

from .parse import read
from .rules.machine import Machine, OwnHost

if TYPE_CHECKING:
    from .cache import Cache
    from .result import Reading

Noted = Callable[[str, str, object], None]
"""Called for everything that an include reads: ("file", path, its text or None), ("folder", path, its names or None)
where wildcards are in the last part of a pattern, and ("pattern", path, None) where they are in an earlier one.
Either comes with ("glob", pattern, None)."""
_MAX_FILE_SIZE = 32 << 20
_CHUNK_SIZE = 1 << 20  # read in parts of this size, so that a small file needs little memory


def read_file(
    path: str,
    *,
    config_id: str | None = None,
    ask_machine: bool = True,
    cache: Cache | None = None,
    text: str | None = None,
    noted: Noted | None = None,
    is_own: bool = False,
) -> Reading:
    """Read a keepalived.conf with its includes. Raises OSError if the file itself cannot be read.

    config_id: like keepalived's option -i (None: the short host name). ask_machine: check whether the scripts exist on
    this host, and for a file in /etc also the interfaces and addresses. cache: the results of earlier reads
    (cache.Cache), so that a reload parses only what has changed. text: the file's content, if it was read already.
    is_own: treat it like a file in /etc.
    """
    name = os.path.abspath(path)
    machine = OwnHost() if is_own or name.startswith("/etc/") else Machine()
    return read(
        read_text(name) if text is None else text,
        path,
        opener=Opener(name, noted),
        config_id=host_id(config_id),
        environ=dict(os.environ),
        exists=machine if ask_machine else None,
        cache=cache,
    )


def host_id(config_id: str | None) -> str:
    """The name for @ID lines: the given one, or else the short host name."""
    return socket.gethostname().partition(".")[0] if config_id is None else config_id


def read_text(path: str) -> str:
    """The text of a regular file. Bytes that are not valid UTF-8 become surrogates. Raises OSError."""
    with open(path, "rb") as opened:
        size = os.fstat(opened.fileno()).st_size
        if size > _MAX_FILE_SIZE:
            raise OSError(errno.EFBIG, f"larger than {_MAX_FILE_SIZE >> 20} MiB", path)
        content = b"".join(islice(iter(partial(opened.read, _CHUNK_SIZE), b""), _MAX_FILE_SIZE // _CHUNK_SIZE + 1))
    if len(content) > _MAX_FILE_SIZE:
        raise OSError(errno.EFBIG, f"larger than {_MAX_FILE_SIZE >> 20} MiB", path)
    return content.decode("utf-8", "surrogateescape")


class Opener:
    """Finds and reads included files (expand.Opener)."""

    def __init__(self, main: str, noted: Noted | None = None) -> None:
        self._main = main
        self._noted = noted or _ignore

    def __call__(self, pattern: str, including: str, variant: str) -> list[tuple[str, str | None]]:
        """(path, text) of every file that matches the pattern. The text is None if the file is missing. Raises
        OSError."""
        folder = os.path.dirname(os.path.abspath(including) if os.path.exists(including) else self._main)
        paths: list[str] = []
        for alternative in expand_braces(pattern):
            path = os.path.join(folder, alternative)
            wild = glob.has_magic(alternative)
            if wild:
                where = os.path.dirname(path)
                self._noted("glob", path, None)
                self._noted(*(("pattern", path, None) if glob.has_magic(where) else ("folder", where, _names(where))))
            matches = sorted(glob.glob(path)) if wild else [path]
            missing = not matches or (not wild and not os.path.exists(path))
            if missing and variant and (not wild or variant in ("w", "b", "a")):
                raise FileNotFoundError(errno.ENOENT, os.strerror(errno.ENOENT), path)
            paths += matches
        texts: list[tuple[str, str | None]] = []
        size = 0
        for path in paths:
            text = _text(path) if os.path.lexists(path) else None
            self._noted("file", path, text)
            texts.append((path, text))
            size += len(text or "")
            if size > _MAX_FILE_SIZE:  # these are refused as too large; further ones would only fill the memory
                break
        return texts


def _ignore(_kind: str, _path: str, _content: object) -> None:
    """Note nothing."""


def _names(folder: str) -> list[str] | None:
    try:
        return os.listdir(folder)
    except OSError:
        return None


def _text(path: str) -> str:
    if os.path.isdir(path):
        raise IsADirectoryError(errno.EISDIR, os.strerror(errno.EISDIR), path)
    if not os.path.isfile(path):
        raise OSError(errno.EINVAL, "not a regular file", path)
    return read_text(path)


def expand_braces(pattern: str) -> Iterator[str]:
    """The patterns that result when the braces in a pattern are expanded."""
    start = pattern.find("{")
    end = pattern.find("}", start)
    if start < 0 or end < 0:
        yield pattern
        return
    depth, parts, last = 0, [], start + 1
    for at in range(start, len(pattern)):
        char = pattern[at]
        depth += (char == "{") - (char == "}")
        if (char == "," and depth == 1) or depth == 0:
            parts.append(pattern[last:at])
            last = at + 1
            if depth == 0:
                break
    if depth:
        yield pattern
        return
    for part in parts:
        yield from expand_braces(pattern[:start] + part + pattern[last:])
