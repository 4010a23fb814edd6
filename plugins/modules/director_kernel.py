# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: director_kernel
short_description: (Role step) Set the kernel modules and sysctls of an LVS director, or restore them
version_added: 1.0.0
description:
  - A step of the role P(lvs.cluster.director#role). Use the role instead of this module.
  - Loads modules, sets sysctls, and writes C(/etc/modules-load.d/lvs-director.conf) and
    C(/etc/sysctl.d/zz-lvs-director.conf) for the next boot. Warns if another file sets one of them to another
    value.
  - Before it switches on IPv6 forwarding, sets C(accept_ra) to 2 on each interface whose routes the kernel has learned
    from router advertisements, so that they stay.
  - Writes the size of the IPVS connection table to C(/etc/modprobe.d/00-lvs-director.conf) before it loads C(ip_vs).
    A module that is loaded already keeps its size until the next boot.
  - M(lvs.cluster.keepalived_config) returns what a C(keepalived.conf) needs.
  - Stores the previous settings in C(/var/lib/lvs-cluster/host.json). O(state=absent) restores them; a module that
    is in use stays loaded.
author:
  - lvs.cluster authors (@lvs-cluster)
extends_documentation_fragment:
  - lvs.cluster.attributes
  - lvs.cluster.attributes.linux
requirements:
  - kmod on the host
options:
  modules:
    description: The names of the kernel modules to load.
    type: list
    elements: str
    default: []
  sysctls:
    description: The sysctls to set, as a mapping of their dotted names to values.
    type: dict
    default: {}
  conn_tab_bits:
    description:
      - The size of the IPVS connection table as a power of two, from 8 to 20. For example, V(12) gives 4096 buckets.
        V(0) leaves the size to the kernel.
      - By default it has one bucket for each 8 KiB of memory. An option of your own in C(modprobe.d) or on the kernel's
        command line takes precedence.
    type: int
  container:
    description: Leave out what a container cannot set, with a warning.
    type: bool
    default: false
    version_added: 1.2.0
  state:
    description: V(present) sets them, V(absent) restores all of them.
    type: str
    choices: [present, absent]
    default: present
"""

EXAMPLES = r"""
- name: Prepare a director for direct routing with two schedulers
  lvs.cluster.director_kernel:
    modules: [ip_vs, ip_vs_wrr, ip_vs_sh]

- name: Prepare a director for NAT
  lvs.cluster.director_kernel:
    modules: [ip_vs, ip_vs_wlc]
    sysctls:
      net.ipv4.ip_forward: 1

- name: Restore the previous settings
  lvs.cluster.director_kernel:
    state: absent
"""

RETURN = r"""#"""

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
