# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tells the planner what --tags and --skip-tags leave out, without a task for each tag; pure."""

from __future__ import annotations

from collections.abc import Collection

TAGS = ("directors", "real_servers")


def select_tags(inherited: Collection[str], run: Collection[str], skipped: Collection[str]) -> list[str]:
    """Return those of TAGS with which Ansible would run a task. inherited: the tags of its play."""
    selected = []
    for tag in TAGS:
        own = {tag, *inherited}
        run_by = set(own)
        if "never" not in own:
            run_by |= {"all", "tagged"}
        skipped_by = own | {"tagged"}
        if "always" not in own:
            skipped_by.add("all")
        is_run = "always" in own or run_by.intersection(run)
        if is_run and not skipped_by.intersection(skipped):
            selected.append(tag)
    return selected
