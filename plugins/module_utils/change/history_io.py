# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Stores the confirmed revisions of this director.

Versions up to 1.4 also save the last two configuration files and their engines by themselves, and the first versions
saved only those. If they differ from the list of revisions, they are the history. So each write deletes them.
"""

from __future__ import annotations

import contextlib
import json
import os
from collections.abc import Sequence
from typing import Any

from ..director_files import file_io
from ..director_files.original_state import File, read_file_state
from ..host.settings import RecordError
from ..paths import REVISION_SIGNATURE_FILE
from ..state_file_io import StateFile, parse_rows
from .revision import MARKER, Revision

STORE = "/var/lib/lvs-cluster/confirmed"
_DAMAGE = (ValueError, KeyError, TypeError, AttributeError, RecordError)


def _open_list() -> StateFile[list[tuple[Revision, bytes | None]]]:
    return StateFile(f"{STORE}/revisions.json", lambda rows: parse_rows(_parse_revision, rows))


def _parse_revision(row: Any) -> tuple[Revision, bytes | None]:
    try:
        revision = Revision.load(row)
    except RecordError as error:
        raise ValueError(str(error)) from error
    return revision, revision.data


def read_history() -> tuple[Revision, ...]:
    """The confirmed revisions, the one that was in use last first. Empty if the list is missing or out of date."""
    rows = _open_list().read() or ()
    history = tuple(revision for revision, _data in rows)
    contents = [data for _revision, data in rows]
    current = file_io.content(f"{STORE}/current.conf")
    is_outdated = bool(current) and contents[:1] != [current]
    return () if is_outdated else history


def describe_damage() -> str:
    """Return a warning if stored revisions cannot be used, or ''."""
    if read_history():
        stored = _open_list()
        stored.read()
        return stored.describe_damage()
    names = ["revisions.json"] if os.path.exists(f"{STORE}/revisions.json") else []
    for name in ("current", "previous"):
        if os.path.exists(f"{STORE}/{name}.conf") and _read_single_file(name) is None:
            names.append(f"{name}.*")
    if not names:
        return ""
    return (
        f"{STORE}: {', '.join(names)}: damaged or out of date, so a rollback cannot return to these revisions."
        " Restore the directory from a backup, or let the next change begin a new history"
    )


def _read_single_file(name: str) -> tuple[bytes, str] | None:
    """Return the content and the engine of `current` or `previous`. None if one is missing or damaged."""
    data = file_io.content(f"{STORE}/{name}.conf")
    try:
        engine = json.loads(file_io.content(f"{STORE}/{name}.json") or b"")["engine"]
    except _DAMAGE:
        return None
    return (data, str(engine)) if data else None


def read_earlier_format(path: str) -> tuple[Revision, ...]:
    """The last two confirmed files with their engines, as revisions without an id, the newer one first."""
    revisions = []
    for name, created in (("current", 2.0), ("previous", 1.0)):
        if stored := _read_single_file(name):
            data, engine = stored
            file = File(data.decode("latin-1"), True, file_io.MODE, os.geteuid(), os.getegid())
            revisions.append(Revision("", path, engine, {path: file}, created=created))
    return tuple(revisions)


def write_history(history: Sequence[Revision]) -> None:
    """Replace the history. Only root can read it, as it contains secrets."""
    _open_list().write([one.dump() for one in history])
    signed = {one.id: list(one.signature) for one in history[:1] if not one.signature.is_empty}
    StateFile(f"{STORE}/{os.path.basename(REVISION_SIGNATURE_FILE)}", dict).write(signed or None)
    for name in ("current.conf", "current.json", "previous.conf", "previous.json"):
        with contextlib.suppress(FileNotFoundError):
            os.unlink(f"{STORE}/{name}")


def read_time() -> float | None:
    """Return when the history was last written, in seconds since 1970. None if there is none."""
    try:
        return os.stat(_open_list().path).st_mtime
    except OSError:
        return None


def is_in_place(revision: Revision, engine: str | None) -> bool:
    """Whether the director runs this revision's files with its engine. engine: the one that runs."""
    same = all(read_file_state(path).content == file.content for path, file in revision.files.items())
    return same and engine == revision.engine


def list_paths() -> list[str]:
    """The paths that `remove` would remove."""
    return [path for path in (STORE, MARKER) if os.path.exists(path)]


def remove() -> None:
    """Delete all revisions."""
    if os.path.exists(MARKER):
        os.unlink(MARKER)
    if os.path.isdir(STORE):
        for name in os.listdir(STORE):
            os.unlink(f"{STORE}/{name}")
        os.rmdir(STORE)
    if os.path.isdir(os.path.dirname(STORE)) and not os.listdir(os.path.dirname(STORE)):
        os.rmdir(os.path.dirname(STORE))
