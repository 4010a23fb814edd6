# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Adds the file and the line to an error about a path such as lvs_cluster.services[0].port."""

from __future__ import annotations

import re
from collections.abc import Mapping

from ansible_collections.lvs.cluster.plugins.plugin_utils.ansible_private import find_position

_PATH = re.compile(r"(?:\S+: )?(lvs_cluster|director_config)((?:\.[\w-]+|\[\d+\])+): error\[")
_STEP = re.compile(r"\.([\w-]+)|\[(\d+)\]")


def add_line(error: str, variables: Mapping[str, object]) -> str:
    """Name the innermost part of the path that the user has written. variables: with their templates."""
    found = _PATH.match(error)
    if found is None:
        return error
    value, position = variables.get(found[1]), None
    for name, index in _STEP.findall(found[2]):
        if isinstance(value, dict) and name in value:
            position = find_position(next(key for key in value if key == name)) or position
            value = value[name]
        elif isinstance(value, list) and index and int(index) < len(value):
            value = value[int(index)]
            position = find_position(value) or position
        else:
            break
    return f"{error}\n  at: {position.file}:{position.line}" if position and position.line else error
