# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Joins a keepalived.conf and the files that it includes into one text; pure.

A director gets one file, so that a change, its revert and a rollback each replace the whole configuration at once.
"""

from __future__ import annotations

import fnmatch
import glob
import posixpath
import re
from collections.abc import Iterable, Iterator, Mapping
from typing import NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils import conf
from ansible_collections.lvs.cluster.plugins.module_utils.conf.files_io import expand_braces
from ansible_collections.lvs.cluster.plugins.module_utils.paths import CONFIG_FILE

MAIN = CONFIG_FILE
KEYS = frozenset(("content", "includes"))
"""The keys of a description that is a text with its included files."""
_INCLUDE = re.compile(r"\s*((?:@\S+\s+)*)include[rmwba]?[ \t]+(.*?)\s*\Z")
_FOLDER_VARIABLE = re.compile(r"\$\{_PWD\}|\$_PWD\b")


class Line(NamedTuple):
    """A line of the joined text, with the file and line number where it was written."""

    text: str
    file: str
    number: int


class Files:
    """Texts by their path on the director; a relative path starts at the folder of keepalived.conf."""

    def __init__(self, texts: Mapping[str, str]) -> None:
        self._texts = {_absolute(path, MAIN): text for path, text in texts.items()}

    def __call__(self, pattern: str, including: str, _variant: str = "") -> list[tuple[str, str | None]]:
        """(path, text) of the files that an include line names, in keepalived's order (expand.Opener)."""
        files: list[tuple[str, str | None]] = []
        for alternative in expand_braces(pattern):
            absolute_pattern = _absolute(alternative, including)
            paths = sorted(path for path in self._texts if _matches(path, absolute_pattern))
            files += [
                (path, self._texts.get(path))
                for path in (paths if glob.has_magic(absolute_pattern) else [absolute_pattern])
            ]
        return files


def has_includes(description: object) -> bool:
    """Whether a description is a text with its included files."""
    return isinstance(description, dict) and bool(KEYS & set(description))


def join(description: Mapping[str, object], config_id: str | None) -> list[Line]:
    """The lines of the one file. Raises ValueError with the place, the reason and the remedy."""
    content, texts = description.get("content"), description.get("includes") or {}
    if set(description) - KEYS or not isinstance(content, str) or not isinstance(texts, dict):
        raise ValueError("write only `content`, the text of keepalived.conf, and `includes`, the texts by their paths")
    for path, text in texts.items():
        if not isinstance(text, str):
            raise ValueError(f"includes: {path} needs the text of that file")  # noqa: TRY004 - a user's mistake
    files = Files(texts)
    lines = list(_expand(content, (MAIN,), "", files))
    original = conf.read(content, MAIN, opener=files, config_id=config_id)
    for finding in original.findings:
        if finding.code == "include-not-read" and (finding.tolerated or finding.level == conf.ERROR):
            raise ValueError(f"{finding.file}:{finding.line}: {finding.message}: add its text to `includes`")
    if conf.read(text_of(lines), MAIN, config_id=config_id).document != original.document:
        raise ValueError(
            "these includes cannot be merged into one file, because a variable or a ~SEQ makes an include line or its"
            " path: write the paths out"
        )
    return lines


def text_of(lines: Iterable[Line]) -> str:
    """The file with these lines."""
    return "".join(f"{line.text}\n" for line in lines)


def _expand(text: str, stack: tuple[str, ...], conditions: str, files: Files) -> Iterator[Line]:
    """stack: the including files, and this one last. conditions: the @ words before their include lines."""
    file = stack[-1]
    for number, source_line in enumerate(text.removesuffix("\n").split("\n"), 1):
        line = _FOLDER_VARIABLE.sub(lambda _match: posixpath.dirname(file), source_line)
        include = _INCLUDE.match(line)
        if include is None:
            yield Line(conditions + line if line.strip()[:1] not in ("", "#", "!") else line, file, number)
            continue
        yield Line(f"# {line.strip()}", file, number)
        for path, included in files(re.sub(r"\s+[#!].*", "", include[2]), file):
            if included is None and conditions + include[1]:
                continue  # it may be meant for another director; `join` reports it if it is for this one
            if included is None:
                raise ValueError(f"{file}:{number} includes {path}: add its text to `includes`")
            if path in stack:
                raise ValueError(f"{file}:{number}: {path} includes itself: remove that line")
            yield Line(f"# Copied from {path}, which is not read any more:", file, number)
            yield from _expand(included, (*stack, path), conditions + include[1], files)


def _absolute(path: str, including: str) -> str:
    return posixpath.normpath(posixpath.join(posixpath.dirname(including), path))


def _matches(path: str, pattern: str) -> bool:
    """As glob(3): a wildcard matches neither a slash nor a leading dot."""
    names, parts = path.split("/"), pattern.split("/")
    return len(names) == len(parts) and all(
        fnmatch.fnmatchcase(name, part) and (part.startswith(".") or not name.startswith("."))
        for name, part in zip(names, parts)
    )
