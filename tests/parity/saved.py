# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What was seen of each row last, a file a row: the page is made of them, so that one row can be played anew alone."""

from __future__ import annotations

import json
import os
from collections.abc import Iterable
from pathlib import Path

from . import ROOT
from .play import Played

FOLDER = Path(os.environ.get("PARITY_SEEN", ROOT / ".cache" / "parity"))


def save(played: Played) -> None:
    """Keep it, beside what was seen of engines that did not play this time."""
    FOLDER.mkdir(parents=True, exist_ok=True)
    for before in load([played.row]).values():
        played = Played(played.row, {**before.seen, **played.seen}, {**before.logs, **played.logs})
    path = FOLDER / f"{played.row}.json"
    new = path.with_suffix(".new")
    new.write_text(json.dumps({"seen": played.seen, "logs": played.logs}, indent=1))
    new.replace(path)  # a guest may end at any moment


def load(rows: Iterable[str], folder: Path = FOLDER) -> dict[str, Played]:
    """Those of these rows that were ever played."""
    paths = {name: folder / f"{name}.json" for name in rows}
    return {name: Played(name, **json.loads(path.read_text())) for name, path in paths.items() if path.exists()}
