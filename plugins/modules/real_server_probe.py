# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: real_server_probe
short_description: Examine a host that is no director (playbook step)
version_added: 0.1.0
description:
  - What M(lvs.cluster.cluster_probe) runs on a host that is no director, because it is a third of the size. Use that
    module instead. It changes nothing.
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
"""

EXAMPLES = r"""
- name: Examine a real server
  lvs.cluster.real_server_probe:
    expected: "{{ checked.expected }}"
  register: probed
"""

RETURN = r"""
report:
  description: The state of the host, for M(lvs.cluster.cluster_verdict). Its keys are internal.
  type: dict
  returned: success
"""

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.lvs.cluster.plugins.module_utils.health import host_io, server_io


def main() -> None:
    options = {"expected": {"type": "dict", "required": True}}
    module = AnsibleModule(argument_spec=options, supports_check_mode=True)  # type: ignore[no-untyped-call]
    try:
        module.exit_json(changed=False, report=server_io.examine_server(module.params["expected"]))
    except host_io.ProbeError as error:
        module.fail_json(msg=str(error))


if __name__ == "__main__":
    main()
