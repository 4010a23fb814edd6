# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The plays pass results from host to host, so they must not follow a `strategy` in the user's ansible.cfg."""

from __future__ import annotations

from pathlib import Path

import yaml

FOLDER = Path(__file__).parents[2] / "playbooks"


def test_every_play_names_the_linear_strategy():
    plays = []
    for path in sorted(FOLDER.rglob("*.yml")):
        plays += [entry for entry in yaml.safe_load(path.read_text()) if isinstance(entry, dict) and "hosts" in entry]
    assert plays
    assert [play["name"] for play in plays if play.get("strategy") != "ansible.builtin.linear"] == []
