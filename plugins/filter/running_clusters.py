# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: running_clusters
short_description: Describe the clusters as their directors run them (playbook step)
version_added: 1.1.0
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
from ansible_collections.lvs.cluster.plugins.plugin_utils.change import playbook_values, running


def running_clusters(
    hostvars: playbook_values.HostVariables,
    groups: playbook_values.Groups,
    results: Sequence[running.Result],
    configured: Mapping[str, Any],
) -> object:
    """Return the descriptions. They quote the directors' files, so they must never be templated."""
    clusters = running.describe_running(scope.read_inventory(hostvars, groups), results, configured)
    return mark_as_data(clusters)


class FilterModule:
    """The filters of this file."""

    def filters(self) -> dict[str, Callable[..., object]]:
        """The filters by name."""
        return {"running_clusters": running_clusters}
