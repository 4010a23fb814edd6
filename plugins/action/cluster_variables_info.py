# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The whole of cluster_variables_info: it runs on the controller only."""

from __future__ import annotations

from contextlib import suppress
from typing import Any

from ansible.errors import AnsibleError
from ansible_collections.lvs.cluster.plugins.plugin_utils import ansible_private, facts, project_findings
from ansible_collections.lvs.cluster.plugins.plugin_utils.change import tags
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import inventory
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form import members
from ansible_collections.lvs.cluster.plugins.plugin_utils.scope import ScopedAction

_SPEC = {"ignore": {"type": "list", "elements": "str", "default": []}}


class ActionModule(ScopedAction):
    """Tells a playbook what it needs to see the variables that a play of the user would."""

    _requires_connection = False

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, object]:
        """See the documentation of the module."""
        result: dict[str, object] = super().run(tmp, task_vars)
        _validated, args = self.validate_argument_spec(_SPEC)  # type: ignore[no-untyped-call]
        variables = task_vars or {}
        known = inventory.of_task(variables)
        result.update(changed=False, facts_of=[], lacking=[], imported=self.scope.read_imported(known.list_members()))
        result["servers"] = []
        if tags.select_tags(ansible_private.list_play_tags(self), variables["ansible_run_tags"], ()):
            use = facts.find_use(self.scope, known, args["ignore"])
            result.update(
                warnings=project_findings.list_warnings(self.scope, known, use, variables),
                facts_of=facts.list_hosts_to_ask(use, variables["ansible_play_hosts_all"]),
                lacking=facts.list_lacking_hosts(use),
                subsets=use.list_subsets(),
                servers=_list_ungrouped_servers(known),
            )
        return result


def _list_ungrouped_servers(known: inventory.Inventory) -> list[str]:
    """An inventory that has the group decides by it which hosts the plays may change."""
    if known.real_servers_group in known.groups:
        return []
    hosts: list[str] = []
    for director in known.every_director():
        with suppress(AnsibleError, ValueError):  # cluster_check reports it
            hosts += members.list_named_servers(director, known)
    return list(dict.fromkeys(hosts))
