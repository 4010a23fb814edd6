# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which running agents this collection can work with; pure."""

from __future__ import annotations

import re

OLDEST = (1, 5)


def describe_too_old(version: str) -> str:
    """Return why a play must leave an agent of this version alone, or ''. An empty version means that none responds."""
    numbers = tuple(map(int, re.findall("[0-9]+", version)))
    if not numbers or numbers >= OLDEST:
        return ""
    release = ".".join(map(str, OLDEST))
    return (
        f"lvs-agent {version} is too old for this collection: install lvs.cluster {release}, run lvs.cluster.upgrade,"
        " and then return to this release"
    )
