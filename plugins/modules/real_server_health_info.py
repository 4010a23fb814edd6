# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: real_server_health_info
short_description: (Playbook step) Examine a host that is not a director
version_added: 1.0.0
description:
  - The smaller module that M(lvs.cluster.cluster_health_info) runs on a host that is not a director. Use that module
    instead. It changes nothing.
author:
  - lvs.cluster authors (@lvs-cluster)
extends_documentation_fragment:
  - lvs.cluster.attributes
  - lvs.cluster.attributes.linux
attributes:
  diff_mode:
    description: There is nothing to compare.
    support: none
requirements:
  - iproute2 on the host
options:
  expected:
    description: The return value RV(lvs.cluster.cluster_check#module:expected).
    type: dict
    required: true
  real_server:
    description: All options of M(lvs.cluster.real_server), with their defaults and without a load agent.
    type: dict
  clusters:
    description: A value of O(lvs.cluster.real_server#module:clusters), for RV(unprepared).
    type: list
    elements: dict
    default: []
    version_added: 1.1.0
  route:
    description: The host's value of O(lvs.cluster.real_server#module:route).
    type: str
    choices: [policy, default, none]
    default: policy
    version_added: 1.1.0
"""

EXAMPLES = r"""
- name: Examine a real server
  lvs.cluster.real_server_health_info:
    expected: "{{ checked.expected }}"
  register: probed
"""

RETURN = r"""
report:
  description: The state of the host, for M(lvs.cluster.cluster_verdict). Its keys are internal.
  type: dict
  returned: success
unprepared:
  description: Those of O(clusters) for which the host lacks a VIP, a tunnel or a route.
  type: list
  elements: str
  returned: success
  version_added: 1.1.0
unchanged:
  description: The result that M(lvs.cluster.real_server) would have with O(real_server). Its keys are internal.
  type: dict
  returned: if that module would neither change anything, nor warn, nor fail
"""

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.lvs.cluster.plugins.module_utils.health import host_io, server_io
from ansible_collections.lvs.cluster.plugins.module_utils.host.linux_io import HostError
from ansible_collections.lvs.cluster.plugins.module_utils.host.module import runner
from ansible_collections.lvs.cluster.plugins.module_utils.real_server import request
from ansible_collections.lvs.cluster.plugins.module_utils.real_server.unchanged_io import find_unchanged


def main() -> None:
    options = {
        "expected": {"type": "dict", "required": True},
        "real_server": {"type": "dict"},
        "clusters": {"type": "list", "elements": "dict", "default": []},
        "route": request.OPTIONS["route"],
    }
    module = AnsibleModule(argument_spec=options, supports_check_mode=True)  # type: ignore[no-untyped-call]
    try:
        report = server_io.examine_server(module.params["expected"])
        unprepared = request.list_unprepared(runner(module), module.params["clusters"], module.params["route"])
    except (host_io.ProbeError, HostError, ValueError) as error:
        module.fail_json(msg=str(error))
    wanted = module.params["real_server"]
    unchanged = find_unchanged(runner(module), wanted) if wanted and report["root"] else None
    module.exit_json(
        changed=False, report=report, unprepared=unprepared, **({"unchanged": unchanged} if unchanged else {})
    )


if __name__ == "__main__":
    main()
