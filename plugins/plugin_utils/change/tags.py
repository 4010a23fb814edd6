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
        running = own if "never" in own else own | {"all", "tagged"}
        skipping = own | {"tagged"} if "always" in own else own | {"all", "tagged"}
        if ("always" in own or running.intersection(run)) and not skipping.intersection(skipped):
            selected.append(tag)
    return selected
