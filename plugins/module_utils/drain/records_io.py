# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Saves the weights of drained servers, and writes the files that keep servers out of service with keepalived.

The saved weights are in /run, because after a reboot the table has the weights of the configuration again. The previous
contents of the files are saved permanently.
"""

from __future__ import annotations

import os
from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, NamedTuple

from ..paths import DRAINED_WEIGHTS_FILE, MAINTENANCE_FILE
from ..state_file_io import StateFile
from .plan import split

if TYPE_CHECKING:
    from ..conf import model
    from .plan import Target

WEIGHTS = DRAINED_WEIGHTS_FILE
FILES = MAINTENANCE_FILE


class HoldRecord(NamedTuple):
    """A file that keeps servers (`ADDRESS:PORT`) out of service. content: its content for that. original: its previous
    content, or None if it did not exist."""

    servers: list[str]
    content: str
    original: str | None

    def of(self, target: Target) -> bool:
        """Whether the file keeps this server out of service."""
        return any(target.matches(server, None) for server in self.servers)


def weights() -> dict[str, int]:
    """The saved weights, by `service -> destination`."""
    return StateFile(WEIGHTS, _parse_weights).read() or {}


def remember_weights(record: Mapping[str, int]) -> None:
    """Save the weights."""
    StateFile(WEIGHTS, _parse_weights).write(dict(record))


def read_hold_records() -> dict[str, HoldRecord]:
    """The files that keep servers out of service, by path."""
    return StateFile(FILES, _parse_holds).read() or {}


def hold(texts: Mapping[str, str], servers: list[str]) -> None:
    """Save the previous contents of these files, then write the new ones. texts: the new contents by path."""
    records = read_hold_records()
    for path, content in texts.items():
        present = text(path)
        unchanged = path in records and records[path].content == present
        records[path] = HoldRecord(servers, content, records[path].original if unchanged else present)
    _save_files(records)
    for path, content in texts.items():
        _write_in_place(path, content)


def release_drain(target: Target) -> None:
    """Restore the previous contents of the files for this server, except those that another program has changed
    since."""
    records = read_hold_records()
    _restore_contents({path: one for path, one in records.items() if one.of(target)})
    _save_files({path: one for path, one in records.items() if not one.of(target)})


def list_record_paths() -> list[str]:
    """The paths of the existing records."""
    return [path for path in (WEIGHTS, FILES) if os.path.exists(path)]


def forget() -> None:
    """Return all servers to service, and delete the records."""
    _restore_contents(read_hold_records())
    for path in list_record_paths():
        _remove(path)


def _restore_contents(files: Mapping[str, HoldRecord]) -> None:
    """Restore the previous content of each file, unless another program has changed it since."""
    for path, one in files.items():
        if text(path) != one.content:
            continue
        if one.original is None:
            os.unlink(path)
        else:
            _write_in_place(path, one.original)


def document(path: str) -> model.Document | None:
    """The document of keepalived's configuration file. None if it cannot be read."""
    from ..conf import files_io  # noqa: PLC0415 - takes half a second, and only hosts with keepalived need it

    try:
        return files_io.read_file(path, ask_machine=False).document
    except OSError:
        return None


def _write_in_place(path: str, content: str) -> None:
    """Write the file in place, so that it keeps its mode and owner."""
    with open(path, "w", encoding="utf-8", errors="surrogateescape") as file:
        file.write(content)


def text(path: str) -> str | None:
    """The text of a file, or None if it does not exist."""
    try:
        with open(path, encoding="utf-8", errors="surrogateescape") as file:
            return file.read()
    except FileNotFoundError:
        return None


def _save_files(records: Mapping[str, HoldRecord]) -> None:
    folder = os.path.dirname(FILES)
    if records:
        os.makedirs(folder, mode=0o755, exist_ok=True)
        StateFile(FILES, _parse_holds).write(dict(records))
    elif os.path.exists(FILES):
        StateFile(FILES, _parse_holds).write(None)
        if not os.listdir(folder):
            os.rmdir(folder)


def _remove(path: str) -> None:
    """Remove the file, and its directory if that is then empty."""
    folder = os.path.dirname(path)
    os.unlink(path)
    if not os.listdir(folder):
        os.rmdir(folder)


def list_damage() -> list[str]:
    """Return a warning for each record that is or was damaged."""
    files: list[StateFile[Any]] = [StateFile(WEIGHTS, _parse_weights), StateFile(FILES, _parse_holds)]
    for file in files:
        file.read()
    return [damage for file in files if (damage := file.describe_damage())]


def _parse_weights(content: Any) -> dict[str, int]:
    for name in content:
        split(name)
    return {name: int(weight) for name, weight in content.items()}


def _parse_holds(content: Any) -> dict[str, HoldRecord]:
    return {path: HoldRecord(*words) for path, words in content.items()}
