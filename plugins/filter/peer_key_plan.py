# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: peer_key_plan
short_description: Decide where a director gets the key of the peer link (role step)
version_added: 1.1.0
description:
  - This filter is internal to the role P(lvs.cluster.director#role), and may change.
author:
  - lvs.cluster authors (@lvs-cluster)
positional: groups, host, batch, results
options:
  _input:
    description: The variable C(hostvars).
    type: raw
    required: true
  groups:
    description: The variable C(groups).
    type: dict
    required: true
  host:
    description: The director that needs the key.
    type: str
    required: true
  batch:
    description: The variable C(ansible_play_batch).
    type: list
    elements: str
    required: true
  results:
    description: The results of M(lvs.cluster.director_peer_key), in a loop over the directors.
    type: list
    elements: dict
    default: []
"""

EXAMPLES = r"""
- name: Show the directors that share a key with this one
  ansible.builtin.debug:
    msg: "{{ (hostvars | lvs.cluster.peer_key_plan(groups, inventory_hostname, ansible_play_batch)).directors }}"
"""

RETURN = r"""
_value:
  description: The C(directors) to ask, the C(source) of the key, and a C(note) for the operator.
  type: dict
"""

from collections.abc import Mapping, Sequence
from typing import Any, Callable

from ansible_collections.lvs.cluster.plugins.plugin_utils.change import playbook_values
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import peer_link


def peer_key_plan(
    hostvars: playbook_values.HostVariables,
    groups: playbook_values.Groups,
    host: str,
    batch: Sequence[str],
    results: Sequence[Mapping[str, Any]] = (),
) -> dict[str, object]:
    """Return the plan, as the filter documents it."""
    fingerprints = {str(result["item"]): result.get("fingerprint") for result in results}
    directors = playbook_values.read_inventory(hostvars, groups).directors(host)
    return {"directors": directors, **peer_link.plan_key(fingerprints, batch, host)._asdict()}


class FilterModule:
    """The filters of this file."""

    def filters(self) -> dict[str, Callable[..., object]]:
        """The filters by name."""
        return {"peer_key_plan": peer_key_plan}
