# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Scripts as keepalived shows them in its dumps and tables. Pure."""

from __future__ import annotations

from typing import TYPE_CHECKING, Optional

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model


def command(script: Optional[model.Script]) -> Optional[str]:
    """A script with quoted arguments as in keepalived; a first word that begins with < or > is not quoted."""
    if script is None or not script.argv:
        return None
    first, *rest = script.argv
    return " ".join([first if first[:1] in ("<", ">") else f"'{first}'", *(f"'{word}'" for word in rest)])


def path(script: Optional[model.Script]) -> Optional[str]:
    """The program of a script."""
    return script.argv[0] if script is not None and script.argv else None
