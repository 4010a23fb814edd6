# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: maintenance_plan
short_description: Check the options of a maintenance, and plan that of real servers (playbook step)
version_added: 1.5.0
author: lvs.cluster authors (@lvs-cluster)
extends_documentation_fragment: [lvs.cluster.internal]
"""

EXAMPLES = """
# Use the roles and playbooks.
"""

RETURN = ""

from collections.abc import Mapping, Sequence
from typing import Any, Callable

from ansible_collections.lvs.cluster.plugins.plugin_utils import scope
from ansible_collections.lvs.cluster.plugins.plugin_utils.ansible_private import mark_as_data
from ansible_collections.lvs.cluster.plugins.plugin_utils.change import roll
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.inventory import plain


def maintenance_plan(
    hostvars: Mapping[str, Any],
    groups: Mapping[str, Sequence[str]],
    options: object,
    results: object,
    configured: object,
) -> object:
    """Return the result of `plan_roll`. Its messages quote the user, so they must never be templated."""
    by_director = {result["item"]: result for result in plain(results)}
    inventory = scope.read_inventory(hostvars, groups)
    return mark_as_data(roll.plan_roll(inventory, roll.Options(**plain(options)), by_director, plain(configured)))


class FilterModule:
    """The filters of this file."""

    def filters(self) -> dict[str, Callable[..., object]]:
        """The filters by name."""
        return {"maintenance_plan": maintenance_plan}
