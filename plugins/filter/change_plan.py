# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: change_plan
short_description: Decide the next stage of a change (playbook step)
version_added: 1.0.0
author: lvs.cluster authors (@lvs-cluster)
extends_documentation_fragment: [lvs.cluster.internal]
"""

EXAMPLES = """
# Use the roles and playbooks.
"""

RETURN = ""

from typing import Callable

from ansible_collections.lvs.cluster.plugins.plugin_utils.ansible_private import mark_as_data
from ansible_collections.lvs.cluster.plugins.plugin_utils.change import playbook_values


def change_plan(
    hostvars: playbook_values.HostVariables,
    groups: playbook_values.Groups,
    play: str,
    position: int = 0,
    hosts: list[str] | None = None,
) -> object:
    """Return the result of `dump_plan`. Its messages quote hosts and users, so they must never be templated."""
    return mark_as_data(playbook_values.dump_plan(hostvars, groups, play, position, hosts))


class FilterModule:
    """The filters of this file."""

    def filters(self) -> dict[str, Callable[..., object]]:
        """The filters by name."""
        return {"change_plan": change_plan}
