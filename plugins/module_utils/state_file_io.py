# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A JSON file that keeps state, with one rule for all that can be wrong with it. Shared with the agent.

missing       There is no state.
damaged       What can be read is used. The next write keeps the file as NAME.damaged, and it is reported until the
              operator removes that: a message that ends with the process would hide the loss after a restart.
later format  As damaged, so that a downgrade destroys nothing.
unwritable    The old file stays whole, and the error is reported until a write succeeds.
"""

from __future__ import annotations

import json
import os
from typing import Any, Callable, Generic, TypeVar

from .atomic_io import stage_file, sync_folder

DAMAGED_SUFFIX = ".damaged"
_PARSE_ERRORS = (ValueError, TypeError, LookupError, AttributeError, OverflowError, RecursionError)
_T = TypeVar("_T")


class PartlyReadError(ValueError):
    """Raised by a parser that has understood only `value`."""

    def __init__(self, reason: str, value: Any) -> None:
        super().__init__(reason)
        self.value = value


def parse_rows(parse_row: Callable[[Any], _T], document: Any) -> list[_T]:
    """Parse a list, in which a damaged row does not take the others with it. Raises TypeError, PartlyReadError."""
    if not isinstance(document, list):
        raise TypeError("expected a list")
    rows, reason = [], ""
    for number, row in enumerate(document, 1):
        try:
            rows.append(parse_row(row))
        except _PARSE_ERRORS as error:
            reason = f"row {number}: {type(error).__name__}"
    if reason:
        raise PartlyReadError(reason, rows)
    return rows


class StateFile(Generic[_T]):
    """One file. Reading changes nothing, so others than its owner may do it."""

    def __init__(self, path: str, parse: Callable[[Any], _T]) -> None:
        self.path, self._parse = path, parse
        self.damage = ""
        """Why the file, as last seen, cannot be read whole."""
        self.write_error = ""
        """Why the last write has failed."""

    def read(self) -> _T | None:
        """Return the state; None if the file is missing, or nothing of it can be read."""
        return self._load()[1]

    def write(self, document: object) -> None:
        """Replace the file atomically if it differs, and wait for the disk. None removes it. Raises OSError."""
        try:
            if self._load()[0] != document or self.damage:
                self._replace(document)
        except OSError as error:
            self.write_error = f"{self.path} cannot be written: {error.strerror}"
            raise
        self.damage = self.write_error = ""

    def describe_damage(self) -> str:
        """Return the text of the problem `state-damaged`, or ''."""
        if self.damage:
            return f"{self.path} is damaged or of a later format, and cannot be read whole: {self.damage}"
        if os.path.lexists(kept := self.path + DAMAGED_SUFFIX):
            return f"{self.path} was damaged or of a later format; see whether anything is lost, then remove {kept}"
        return ""

    def _load(self) -> tuple[object, _T | None]:
        self.damage = ""
        try:
            with open(self.path, encoding="utf-8") as file:
                document = json.load(file)
            return document, self._parse(document)
        except (FileNotFoundError, NotADirectoryError):
            pass
        except PartlyReadError as error:
            self.damage = str(error)
            return None, error.value
        except (OSError, *_PARSE_ERRORS) as error:
            self.damage = f"{type(error).__name__}: {error}"
        return None, None

    def _replace(self, document: object) -> None:
        folder = os.path.dirname(self.path)
        if document is not None:
            os.makedirs(folder, mode=0o700, exist_ok=True)
            staged = stage_file(self.path, json.dumps(document).encode())
            try:
                if self.damage:
                    self._set_aside()
                os.replace(staged, self.path)
            except OSError:
                os.unlink(staged)
                raise
        elif self.damage:
            self._set_aside()
        else:
            os.unlink(self.path)
        sync_folder(folder)

    def _set_aside(self) -> None:
        kept = self.path + DAMAGED_SUFFIX
        if os.path.lexists(kept):
            os.replace(kept, f"{kept}-{os.urandom(4).hex()}")
        os.replace(self.path, kept)
