# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Installs the check and notify scripts of a play on a director, and restores the files that they replaced."""

from __future__ import annotations

import grp
import json
import os
import pwd
from collections.abc import Mapping, Sequence
from typing import NamedTuple

from . import file_io, original_state

LIST = "/var/lib/lvs-cluster/scripts.json"
"""The file with the paths of all scripts that were written and not yet restored."""
DEFAULTS = {"owner": "root", "group": "root", "mode": "0755"}


class Script(NamedTuple):
    """A script with its path, content, mode and owner."""

    path: str
    data: bytes
    mode: int
    uid: int
    gid: int

    @classmethod
    def of(cls, options: Mapping[str, object], data: bytes) -> Script:
        """The script from the options of the module. Raises KeyError for an unknown user or group, ValueError for a
        mode."""
        options = {**DEFAULTS, **{key: value for key, value in options.items() if value is not None}}
        owner, group = str(options["owner"]), str(options["group"])
        uid = int(owner) if owner.isdigit() else pwd.getpwnam(owner).pw_uid
        gid = int(group) if group.isdigit() else grp.getgrnam(group).gr_gid
        return cls(str(options["dest"]), data, int(str(options["mode"]), 8), uid, gid)

    @property
    def file(self) -> original_state.File:
        """The state that its file should have."""
        return original_state.File(self.data.decode("latin-1"), True, self.mode, self.uid, self.gid)

    @property
    def settled(self) -> bool:
        """Whether the host already has the script with this content, mode and owner."""
        now = original_state.read_file_state(self.path)
        return (now.data, now.mode, now.uid, now.gid, now.link) == (self.data, self.mode, self.uid, self.gid, None)


def split_contents(scripts: Sequence[Mapping[str, object]]) -> tuple[list[dict[str, object]], str]:
    """The scripts without their contents, and these as one text for the option `_contents`.

    Ansible writes a module's options to the host's log, and a script can be a key. Only `_contents` has no_log: a
    value with no_log is blanked wherever it occurs in the result, which for a single script would be its own diff.
    """
    contents = json.dumps({"contents": [script.get("content") for script in scripts]})
    return [{**script, "content": None} for script in scripts], contents


def join_contents(scripts: Sequence[Mapping[str, object]], contents: str | None) -> list[dict[str, object]]:
    """The reverse of `split_contents`. Without `contents` the scripts are complete."""
    texts = json.loads(contents)["contents"] if contents else [script.get("content") for script in scripts]
    return [{**script, "content": text} for script, text in zip(scripts, texts)]


def write(scripts: Sequence[Script]) -> None:
    """Write the scripts, each in one atomic step. Files that were there before the first run are saved."""
    note_written([script.path for script in scripts])
    for script in scripts:
        original_state.remember(script.path, original_state.read_file_state(script.path))
        original_state.write_file_state(script.path, script.file)


def note_written(paths: Sequence[str]) -> None:
    """Add these paths to LIST."""
    file_io.replace(LIST, json.dumps(sorted({*written(), *paths})).encode())


def written() -> list[str]:
    """The paths of the scripts that this collection has written."""
    data = file_io.content(LIST)
    return [] if data is None else [str(path) for path in json.loads(data)]


def put_back() -> None:
    """Restore the files that were at these paths before, and remove the other scripts."""
    if file_io.content(LIST) is None:
        return
    paths = written()
    os.unlink(LIST)
    for path in paths:
        original_state.put_back(path)
    folder = os.path.dirname(LIST)
    if os.path.isdir(folder) and not os.listdir(folder):
        os.rmdir(folder)
