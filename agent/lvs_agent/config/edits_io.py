# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the edits on disk that the agent has not loaded. The next reload or boot would put them into force."""

from __future__ import annotations

import glob
import os
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.module_utils.host.detach import is_locked
from ansible_collections.lvs.cluster.plugins.module_utils.paths import INSTALL_LOCK, UNDO_SCRIPT
from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import Finding, list_names, make_finding

from .prepared_table import FILE
from .prepared_table_io import answer

if TYPE_CHECKING:
    from .load import Config


def list_problems(config: Config) -> list[Finding]:
    """Report the files that differ from what runs, unless a play is just changing them."""
    loaded = {key.removeprefix(FILE): digest for key, digest in config.inputs.items() if key.startswith(FILE)}
    included = [path for pattern in config.patterns for path in sorted(glob.glob(pattern))]
    edited = [path for path in dict.fromkeys([*included, *loaded]) if _is_edited(path, loaded.get(path, ""))]
    if not edited or _is_play_changing():
        return []
    if not os.path.exists(config.file):
        cause = f"{config.file} is missing, so the agent cannot reload or start"
        return [make_finding("not-reloaded", "", cause, "restore the file, or run lvs.cluster.site")]
    return [make_finding("not-reloaded", "", f"the agent has not loaded the change on disk to {list_names(edited)}")]


def _is_edited(path: str, digest: str) -> bool:
    """Return whether a file's content no longer has this digest. A pipe is not read, because that would block."""
    is_special = os.path.exists(path) and not os.path.isfile(path)
    return not is_special and answer(f"{FILE}{path}") != digest


def _is_play_changing() -> bool:
    try:
        return os.path.exists(UNDO_SCRIPT) or is_locked(INSTALL_LOCK)
    except OSError:
        return False
