# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: change_hosts
short_description: List the hosts of a play of a change (playbook step)
version_added: 1.1.0
author: lvs.cluster authors (@lvs-cluster)
extends_documentation_fragment: [lvs.cluster.internal]
"""

EXAMPLES = """
# Use the roles and playbooks.
"""

RETURN = ""

from typing import Callable

from ansible_collections.lvs.cluster.plugins.plugin_utils.change.playbook_values import list_hosts as change_hosts


class FilterModule:
    """The filters of this file."""

    def filters(self) -> dict[str, Callable[..., object]]:
        """The filters by name."""
        return {"change_hosts": change_hosts}
