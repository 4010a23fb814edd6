# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: lock_hosts
short_description: List the directors that a host of a play locks (playbook step)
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
from ansible_collections.lvs.cluster.plugins.plugin_utils.change import play_lock


def lock_hosts(
    hostvars: Mapping[str, Any], groups: Mapping[str, Sequence[str]], host: str, play_hosts: Sequence[str]
) -> list[str]:
    """Return the directors of the host's cluster if it is the first of them in the play, and otherwise none."""
    return play_lock.list_directors(scope.read_inventory(hostvars, groups), host, play_hosts)


class FilterModule:
    """The filters of this file."""

    def filters(self) -> dict[str, Callable[..., object]]:
        """The filters by name."""
        return {"lock_hosts": lock_hosts}
