# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: director_commit
short_description: (Role step) Change a director, and revert the change if service gets worse
version_added: 1.0.0
author: lvs.cluster authors (@lvs-cluster)
extends_documentation_fragment: [lvs.cluster.internal]
options:
  content: {description: Internal., type: str}
  config: {description: Internal., type: dict}
  description: {description: Internal., type: raw}
  path: {description: Internal., type: path, default: /etc/keepalived/keepalived.conf}
  engine: {description: Internal., type: str, choices: [agent, keepalived], default: agent}
  watch: {description: Internal., type: int, default: 20}
  confirm_within: {description: Internal., type: int, default: 28}
  state:
    description: Internal.
    type: str
    choices: [present, previous, absent, settled, confirmed, finished]
    default: present
  host:
    description: Internal.
    type: dict
    suboptions:
      scripts: {description: Internal., type: list, elements: dict, default: []}
      modules: {description: Internal., type: list, elements: str}
      sysctls: {description: Internal., type: dict, default: {}}
      conn_tab_bits: {description: Internal., type: int}
      firewall: {description: Internal., type: str, choices: [auto, nftables, firewalld, ufw, none], default: auto}
  change: {description: Internal., type: dict, default: {}}
  private_request: {description: Internal., aliases: [_request], type: dict}
  private_contents: {description: Internal., aliases: [_contents], type: str}
"""

EXAMPLES = """
# Use the roles and playbooks.
"""

RETURN = ""

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.lvs.cluster.plugins.module_utils.steps import commit_io
from ansible_collections.lvs.cluster.plugins.module_utils.steps.task import run_as_module


def main() -> None:
    module = AnsibleModule(argument_spec=commit_io.OPTIONS, supports_check_mode=True)  # type: ignore[no-untyped-call]
    run_as_module(module, commit_io.run)


if __name__ == "__main__":
    main()
