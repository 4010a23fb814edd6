# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: change_plan
short_description: Decide the next stage of a change (playbook step)
version_added: 1.0.0
description:
  - This filter is internal to the playbooks C(site), C(upgrade), C(rollback) and C(verify), and may change.
author:
  - lvs.cluster authors (@lvs-cluster)
positional: groups, play, position
options:
  _input:
    description: The variable C(hostvars).
    type: raw
    required: true
  groups:
    description: The variable C(groups).
    type: dict
    required: true
  play:
    description: The play that asks.
    type: str
    choices: [prepare, turns, judge, reverts, finish]
    required: true
  position:
    description: The key C(position) of the play's previous plan.
    type: int
    default: 0
"""

EXAMPLES = r"""
- name: Plan the turns of the directors
  ansible.builtin.set_fact:
    lvs_plan: "{{ hostvars | lvs.cluster.change_plan(groups, 'turns') }}"
"""

RETURN = r"""
_value:
  description:
    - The C(stage), whether it C(is_last) in its play, and the C(requests) by host, each with its file C(tasks).
    - Stages that print or judge have their texts and hosts in further keys.
  type: dict
"""

from typing import Callable

from ansible.utils.unsafe_proxy import wrap_var
from ansible_collections.lvs.cluster.plugins.plugin_utils.change import playbook_values


def change_plan(
    hostvars: playbook_values.HostVariables, groups: playbook_values.Groups, play: str, position: int = 0
) -> object:
    """Return the plan. Its messages quote hosts and users, so they must never be templated."""
    return wrap_var(playbook_values.dump_plan(hostvars, groups, play, position))  # type: ignore[no-untyped-call]


class FilterModule:
    """The filters of this file."""

    def filters(self) -> dict[str, Callable[..., object]]:
        """The filters by name."""
        return {"change_plan": change_plan}
