# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the configuration file that the engine has loaded, which is not the one on disk after an edit without a reload.

Such an edit has never served a client, so a revert must not put it into force.
"""

from __future__ import annotations

import os
from collections.abc import Sequence
from typing import TYPE_CHECKING

from ..director_files import file_io
from ..engine.commands import ENGINES
from .snapshot_io import run

if TYPE_CHECKING:
    from .revision import Revision
    from .snapshot_io import DirectorState

_LOAD_MESSAGES = ("Opening file", "Reloading", "Starting")
"""What keepalived or systemd logs when keepalived reads its file."""


def find_loaded(director: DirectorState, history: Sequence[Revision]) -> bytes | None:
    """Return the file that the engine runs instead of the one on disk. None if it runs that one, or nothing is stored.

    An edit that was loaded and then overwritten is gone, so the last confirmed file stands for it.
    """
    if not director.engine or not history or history[0].path != director.path or director.before == history[0].data:
        return None
    if director.before and _has_loaded_file(director):
        return None
    for revision in history:
        if file_io.checksum(revision.data or b"") == director.loaded_digest:
            return revision.data
    return history[0].data


def _has_loaded_file(director: DirectorState) -> bool:
    """keepalived does not tell what it runs, but its journal says when it has read the file."""
    if director.engine == "agent":
        return bool(director.loaded_digest) and not director.stale
    edited = f"@{os.stat(director.path).st_ctime:.6f}"
    journal = ["journalctl", "--quiet", "--output=cat"]
    status, since, _error = run([*journal, f"--unit={ENGINES['keepalived']}", f"--since={edited}"])
    if status or any(message in since for message in _LOAD_MESSAGES):
        return True
    # An edit that is older than the journal has probably been in use for long.
    return not run([*journal, "--reverse", "--lines=1", f"--until={edited}"])[1]
