# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Gives the collection's plays the group_vars and host_vars beside the playbook that imports them.

It is here and not in plugins/vars, because each user would have to enable it there. If Ansible does not load it,
`project.check_layout` refuses the layouts that need it.
"""

from __future__ import annotations

from typing import Any

from ansible import constants
from ansible.plugins.loader import vars_loader
from ansible.plugins.vars import BaseVarsPlugin
from ansible.utils.vars import combine_vars
from ansible_collections.lvs.cluster.plugins.plugin_utils import project

DOCUMENTATION = r"""
name: lvs_project_vars
short_description: Read the variables beside a playbook that imports one of lvs.cluster
description: Runs the enabled vars plugins on the directory of the importing playbook, with the usual precedence.
"""


class VarsModule(BaseVarsPlugin):
    """Ansible calls it for each inventory and for the directory of the current play."""

    is_stateless = True

    def __init__(self) -> None:
        super().__init__()
        self._directory = project.find_directory()

    def get_vars(self, loader: Any, path: str, entities: Any) -> dict[str, Any]:
        """Return the variables of these hosts or groups, if the play is one of the collection."""
        if self._directory is None or not project.is_in_collection(path):
            return {}
        variables = {project.DIRECTORY: str(self._directory)}
        for name in filter(None, constants.VARIABLE_PLUGINS_ENABLED):
            plugin = vars_loader.get(name)
            if plugin is None or (plugin.has_option("stage") and plugin.get_option("stage") == "inventory"):
                continue
            variables = combine_vars(variables, plugin.get_vars(loader, str(self._directory), entities))
        return variables
