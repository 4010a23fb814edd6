# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: change_outcomes
short_description: Reduce the result of a task to what the planner of a change needs (playbook step)
version_added: 1.1.0
author: lvs.cluster authors (@lvs-cluster)
extends_documentation_fragment: [lvs.cluster.internal]
"""

EXAMPLES = """
# Use the roles and playbooks.
"""

RETURN = ""

from typing import Callable

from ansible_collections.lvs.cluster.plugins.plugin_utils.ansible_private import mark_as_data
from ansible_collections.lvs.cluster.plugins.plugin_utils.change import outcomes


def change_outcomes(result: outcomes.Variables, stage: str, host: str) -> object:
    """Return one entry for each host. Their messages quote hosts and users, so they must never be templated."""
    return mark_as_data(outcomes.dump_outcomes(result, stage, host))


class FilterModule:
    """The filters of this file."""

    def filters(self) -> dict[str, Callable[..., object]]:
        """The filters by name."""
        return {"change_outcomes": change_outcomes}
