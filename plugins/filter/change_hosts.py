# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: change_hosts
short_description: List the hosts of a play of a change (playbook step)
version_added: 1.1.0
description:
  - This filter is internal to the playbooks C(site), C(upgrade), C(rollback) and C(verify), and may change.
author:
  - lvs.cluster authors (@lvs-cluster)
positional: groups, play
options:
  _input:
    description: The variable C(hostvars), or V(none) if it is not defined.
    type: raw
    required: true
  groups:
    description: The variable C(groups).
    type: dict
    required: true
  play:
    description: The play that asks.
    type: str
    choices: [examine, inspect, prepare, order, turns, settle, judge, reverts, finish, report]
    required: true
"""

EXAMPLES = r"""
- name: Show the order in which the directors are changed
  ansible.builtin.debug:
    msg: "{{ hostvars | lvs.cluster.change_hosts(groups, 'turns') }}"
"""

RETURN = r"""
_value:
  description: A pattern for the keyword C(hosts).
  type: list
  elements: str
"""

from typing import Callable

from ansible_collections.lvs.cluster.plugins.plugin_utils.change.playbook_values import list_hosts as change_hosts


class FilterModule:
    """The filters of this file."""

    def filters(self) -> dict[str, Callable[..., object]]:
        """The filters by name."""
        return {"change_hosts": change_hosts}
