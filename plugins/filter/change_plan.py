# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: change_plan
short_description: Decide the next step of a change of directors
version_added: 1.0.0
description:
  - This filter is internal to the playbooks C(site), C(rollback) and C(verify), and may change.
  - It reads the results that their earlier plays have registered.
author:
  - lvs.cluster authors (@lvs-cluster)
positional: groups, question
options:
  _input:
    description: The variable C(hostvars), or V(none) if it is not defined.
    type: raw
    required: true
  groups:
    description: The variable C(groups).
    type: dict
    required: true
  question:
    description: What to decide, followed by its arguments.
    type: str
    required: true
"""

EXAMPLES = r"""
- name: Show the order in which the directors are changed
  ansible.builtin.debug:
    msg: "{{ hostvars | lvs.cluster.change_plan(groups, 'turns') }}"
"""

RETURN = r"""
_value:
  description: The hosts of a play, or the arguments of a task.
  type: raw
"""

from collections.abc import Mapping, Sequence
from typing import Any, Callable

from ansible_collections.lvs.cluster.plugins.plugin_utils.change import results
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import inventory


def change_plan(
    hostvars: Mapping[str, Any] | None, groups: Mapping[str, Sequence[str]], question: str, *arguments: object
) -> object:
    """The answer of the method `question` of results.Plan. --syntax-check and --list-hosts have no hostvars."""
    if hostvars is None:
        return results.NOBODY
    first = hostvars[groups["all"][0]] if groups["all"] else {}
    names = {name: first.get(name) for name in (inventory.DIRECTORS_GROUP, inventory.REAL_SERVERS_GROUP)}
    plan = results.Plan(inventory.of_task({"hostvars": hostvars, "groups": groups, **names}))
    return getattr(plan, question)(*arguments)


class FilterModule:
    """The filters of this file."""

    def filters(self) -> dict[str, Callable[..., object]]:
        """The filters by name."""
        return {"change_plan": change_plan}
