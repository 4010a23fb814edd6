# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads what this director runs as a revision, also if no play of this version has installed it."""

from __future__ import annotations

import os
import time
from collections.abc import Sequence
from dataclasses import replace
from typing import TYPE_CHECKING

from ..conf.files_io import read_file
from ..director_files import original_state
from ..engine import install_io as package
from ..host import linux_io
from ..text import from_octets
from . import adverts, history_io, loaded_io, state_io
from .revision import MARKER, Revision, make_unique
from .snapshot_io import own_addresses
from .standing import UNLOADED

if TYPE_CHECKING:
    from ..conf import model
    from .snapshot_io import DirectorState
    from .standing import DirectorStanding


def parse(path: str, data: bytes | None) -> model.Document | None:
    """What an engine would run of this content of the file `path`. None without a content."""
    return read_file(path, ask_machine=False, text=from_octets(data)).served if data else None


def _name(revision: Revision, others: Sequence[Revision], suffix: str = "") -> Revision:
    """A revision that no play has named, with an id and its routers."""
    document = parse(revision.path, revision.data)
    name = adverts.name_by_content(document, revision.engine)
    name = name if name == "none" else make_unique(name + suffix, others)
    return replace(revision, id=name, routers=adverts.list_routers(document))


def read_history(path: str) -> tuple[Revision, ...]:
    """The confirmed revisions in either format, the one that was in use last first."""
    history = history_io.read_history()
    if not history:
        for revision in reversed(history_io.read_earlier_format(path)):
            history = (_name(revision, history), *history)
    return history


def capture(director: DirectorState, history: Sequence[Revision], wanted: Revision) -> tuple[Revision, Revision | None]:
    """Return what runs, and the edit that the engine has not loaded, if any.

    Both have everything that `wanted` or the last confirmed revision covers.
    """
    covered = (wanted, *history[:1])
    files = {path: original_state.read_file_state(path) for one in covered for path in one.files}
    own_paths = (MARKER, *(path for one in covered for path in one.own_files))
    owners = linux_io.read_record().owners
    keepalived = director.units.get("keepalived") if original_state.service() is None else None
    present = Revision(
        id="",
        path=wanted.path,
        engine=director.engine,
        files=files,
        own_files={path: original_state.read_file_state(path) for path in own_paths},
        program=os.path.basename(director.program or "") or package.read_installed_digest() or "",
        wants={owner: owners.get(owner, {}) for one in covered for owner in one.wants},
        foreign=tuple(path for path in files if original_state.file(path) is None),
        keepalived=original_state.Service.of(keepalived) if keepalived else None,
        created=time.time(),
    )
    if not history:
        return _name(present, history), None
    last = history[0]
    # An edit on the director has not changed the real servers, so a rollback to it needs the same settings there.
    present = replace(present, real_servers=last.real_servers)
    edit = None
    if loaded := loaded_io.find_loaded(director, history):
        if present.data:
            edit = _name(present, history, UNLOADED)
        present = replace(present, files={**files, last.path: last.with_data(loaded).files[last.path]})
    is_confirmed = all(present.files[path].content == file.content for path, file in last.files.items())
    if is_confirmed and director.before and director.engine == last.engine:
        return replace(present, id=last.id, created=last.created, routers=last.routers, signature=last.signature), edit
    return _name(present, history), edit


def read_standing(director: DirectorState, path: str) -> DirectorStanding:
    """Where this director stands."""
    history = read_history(path)
    present, edit = capture(director, history, Revision("", path, None, {path: original_state.read_file_state(path)}))
    standing = replace(state_io.make_standing(present, history, own_addresses()), agent_version=director.agent_version)
    if not director.engine and history and history_io.is_in_place(history[0], history[0].engine):
        return replace(standing, stopped=history[0].id)
    return replace(standing, edit=edit.id if edit else "")
