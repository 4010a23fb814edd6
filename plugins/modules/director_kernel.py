# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: director_kernel
short_description: (Role step) Set the kernel modules and sysctls of an LVS director, or restore them
version_added: 1.0.0
author: lvs.cluster authors (@lvs-cluster)
extends_documentation_fragment: [lvs.cluster.internal]
options:
  modules: {description: Internal., type: list, elements: str, default: []}
  sysctls: {description: Internal., type: dict, default: {}}
  conn_tab_bits: {description: Internal., type: int}
  container: {description: Internal., type: bool, default: false}
  state: {description: Internal., type: str, choices: [present, absent], default: present}
"""

EXAMPLES = """
# Use the roles and playbooks.
"""

RETURN = ""

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.lvs.cluster.plugins.module_utils.host import (
    connection_table,
    connection_table_io,
    container_io,
)
from ansible_collections.lvs.cluster.plugins.module_utils.host.director import kernel, mistake
from ansible_collections.lvs.cluster.plugins.module_utils.host.learned_routes_io import keep_learned_routes
from ansible_collections.lvs.cluster.plugins.module_utils.host.linux_io import HostError
from ansible_collections.lvs.cluster.plugins.module_utils.host.module import settle
from ansible_collections.lvs.cluster.plugins.module_utils.host.settings import RecordError


def main() -> None:
    module = AnsibleModule(  # type: ignore[no-untyped-call]
        argument_spec={
            "modules": {"type": "list", "elements": "str", "default": []},
            "sysctls": {"type": "dict", "default": {}},
            "conn_tab_bits": {"type": "int"},
            "container": {"type": "bool", "default": False},
            "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
        },
        supports_check_mode=True,
    )
    modules = module.params["modules"]
    sysctls = {str(key): str(value).strip() for key, value in module.params["sysctls"].items()}
    wrong = mistake(modules, sysctls)
    if wrong:
        module.fail_json(msg=wrong)
    if module.params["state"] == "absent":
        settle(module, "director", None)
    try:
        sysctls = keep_learned_routes(sysctls)
        table = connection_table.choose(module.params["conn_tab_bits"], modules, connection_table_io.read_facts())
    except (ValueError, HostError, RecordError) as error:
        module.fail_json(msg=str(error))
    for warning in table.warnings:
        module.warn(warning)
    desired = kernel(modules, sysctls, table.bits)
    if module.params["container"]:
        for warning in container_io.warn_of_omissions(desired):
            module.warn(warning)
        desired = container_io.select_possible(desired)
    settle(module, "director", desired)


if __name__ == "__main__":
    main()
