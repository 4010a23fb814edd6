# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the newest ansible-core accepts and 2.16 does not. `make release-check` runs changes with the older ones."""

from __future__ import annotations

from pathlib import Path

import yaml

ROOT = Path(__file__).parents[2]


def list_rescues(tasks):
    for task in tasks or ():
        yield [one.get("ansible.builtin.meta") for one in task.get("rescue", ())]
        for key in ("pre_tasks", "tasks", "post_tasks", "block", "rescue", "always"):
            yield from list_rescues(task.get(key))


def test_a_rescue_that_ends_a_play_clears_the_error_first():
    """The director would stay failed, and the later plays would neither settle it nor report its rejection."""
    files = [*(ROOT / "playbooks").rglob("*.yml"), *ROOT.glob("roles/*/tasks/*.yml")]
    ends = [
        (path.name, rescue[-2:])
        for path in files
        if "meta: end_play" in (text := path.read_text())
        for rescue in list_rescues(yaml.safe_load(text))
        if "end_play" in rescue
    ]
    assert ends
    assert [name for name, last in ends if last != ["clear_host_errors", "end_play"]] == []
