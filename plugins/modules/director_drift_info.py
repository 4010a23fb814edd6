# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: director_drift_info
short_description: (Role step) Check with one task whether a director needs changes
version_added: 1.0.0
author: lvs.cluster authors (@lvs-cluster)
extends_documentation_fragment: [lvs.cluster.internal]
options:
  description: {description: Internal., type: raw}
  engine: {description: Internal., type: str, choices: [agent, keepalived], default: agent}
  modules: {description: Internal., type: list, elements: str}
  sysctls: {description: Internal., type: dict, default: {}}
  conn_tab_bits: {description: Internal., type: int}
  firewall: {description: Internal., type: str, choices: [auto, nftables, firewalld, ufw, none], default: auto}
  service_manager: {description: Internal., type: str, choices: [systemd, none, container], default: systemd}
  scripts: {description: Internal., type: list, elements: dict, default: []}
  path: {description: Internal., type: path, default: /etc/keepalived/keepalived.conf}
  earlier: {description: Internal., type: dict}
  needs: {description: Internal., type: dict, default: {}}
  digest: {description: Internal., type: str, default: ''}
  version: {description: Internal., type: str, default: ''}
  revision: {description: Internal., type: str, default: ''}
  state: {description: Internal., type: str, choices: [present, absent], default: present}
  private_contents: {description: Internal., aliases: [_contents], type: str}
"""

EXAMPLES = """
# Use the roles and playbooks.
"""

RETURN = ""

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.lvs.cluster.plugins.module_utils.steps import look_io
from ansible_collections.lvs.cluster.plugins.module_utils.steps.task import run_as_module


def main() -> None:
    module = AnsibleModule(argument_spec=look_io.OPTIONS, supports_check_mode=True)  # type: ignore[no-untyped-call]
    run_as_module(module, look_io.run)


if __name__ == "__main__":
    main()
