# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: peer_key_plan
short_description: Decide where a director gets the key of the peer link (role step)
version_added: 1.1.0
author: lvs.cluster authors (@lvs-cluster)
extends_documentation_fragment: [lvs.cluster.internal]
"""

EXAMPLES = """
# Use the roles and playbooks.
"""

RETURN = ""

from collections.abc import Mapping, Sequence
from typing import TYPE_CHECKING, Any, Callable

from ansible_collections.lvs.cluster.plugins.plugin_utils import scope
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import peer_link

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.plugin_utils.change import playbook_values


def peer_key_plan(
    hostvars: playbook_values.HostVariables,
    groups: playbook_values.Groups,
    host: str,
    batch: Sequence[str],
    results: Sequence[Mapping[str, Any]] = (),
) -> dict[str, object]:
    """Return the `directors` to ask, and a KeyPlan. results: those of director_peer_key, in a loop over them."""
    fingerprints = {str(result["item"]): result.get("fingerprint") for result in results}
    directors = scope.read_inventory(hostvars, groups).directors(host)
    return {"directors": directors, **peer_link.plan_key(fingerprints, batch, host)._asdict()}


class FilterModule:
    """The filters of this file."""

    def filters(self) -> dict[str, Callable[..., object]]:
        """The filters by name."""
        return {"peer_key_plan": peer_key_plan}
