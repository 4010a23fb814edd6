# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_health_info
short_description: (Playbook step) Examine a director or a real server for the preflight and the verdict
version_added: 1.0.0
author: lvs.cluster authors (@lvs-cluster)
extends_documentation_fragment: [lvs.cluster.internal]
options:
  expected: {description: Internal., type: dict, required: true}
  host: {description: Internal., type: str}
  engine: {description: Internal., type: str, choices: [agent, keepalived], default: agent}
  ports: {description: Internal., type: list, elements: int, default: []}
  modules: {description: Internal., type: list, elements: str}
  real_server: {description: Internal., type: dict}
  director: {description: Internal., type: dict}
  version: {description: Internal., type: str, default: ''}
  wait: {description: Internal., type: bool, default: false}
  requests: {description: Internal., type: str, choices: [none, expected, running], default: none}
  watch: {description: Internal., type: dict}
  targets: {description: Internal., type: list, elements: dict}
  path: {description: Internal., type: path, default: /etc/keepalived/keepalived.conf}
"""

EXAMPLES = """
# Use the roles and playbooks.
"""

RETURN = ""

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.lvs.cluster.plugins.module_utils.steps import probe_io
from ansible_collections.lvs.cluster.plugins.module_utils.steps.task import run_as_module


def main() -> None:
    module = AnsibleModule(argument_spec=probe_io.OPTIONS, supports_check_mode=True)  # type: ignore[no-untyped-call]
    run_as_module(module, probe_io.run)


if __name__ == "__main__":
    main()
