# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The elections on the disk: what 1.5 has stored opens whole, and keeps all that 1.5 reads after a rollback."""

from __future__ import annotations

import json
import shutil
from pathlib import Path

from lvs_agent.ipc import messages
from lvs_agent.parent.primaries_file_io import PrimariesFile
from lvs_agent.primary_evidence import BYTES, make_position

VECTOR = Path(__file__).parents[2] / "vectors/state/primaries-1.5.json"


def select_keys(document, model):
    if not isinstance(model, dict):
        return document
    return {key: select_keys(document[key], value) for key, value in model.items()}


def test_the_elections_of_1_5_open_whole_and_keep_their_keys_beside_the_positions(tmp_path):
    path = shutil.copy(VECTOR, tmp_path / "primaries.json")
    file = PrimariesFile(str(tmp_path))
    ((name, record),) = file.facts[0].records.items()
    assert (record.term, record.rejected, list(file.list_problems())) == (3, {"7/2"}, [])

    position = make_position([("7", 40)], BYTES, "0/28")
    record = record._replace(lineage=record.lineage._replace(position=position), settled=position)
    file.keep(messages.OwnPrimaries({}, {name: record}))
    file.maintain(1.0)
    original = json.loads(VECTOR.read_text())
    assert select_keys(json.loads(Path(path).read_text()), original) == original
    assert PrimariesFile(str(tmp_path)).facts[0].records == {name: record}
