# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: director_drift_info
short_description: (Role step) Check with one task whether a director needs changes
version_added: 1.0.0
description:
  - A step of the role P(lvs.cluster.director#role). Use the role instead of this module.
  - Checks the file, kernel modules and sysctls, firewall, agent and service, for which the role
    P(lvs.cluster.director#role) needs a task each. Changes nothing.
  - The playbook C(lvs.cluster.site) skips directors that need no changes.
author:
  - lvs.cluster authors (@lvs-cluster)
extends_documentation_fragment:
  - lvs.cluster.attributes
  - lvs.cluster.attributes.linux
attributes:
  diff_mode:
    description: There is nothing to compare.
    support: none
options:
  description:
    description: The configuration, like O(lvs.cluster.keepalived_config#module:description).
    type: raw
  engine:
    description: The program that runs the file.
    type: str
    choices: [agent, keepalived]
    default: agent
  modules:
    description: Kernel modules to load instead of those that the file needs.
    type: list
    elements: str
  sysctls:
    description: Sysctls to set in addition to those that the file needs.
    type: dict
    default: {}
  conn_tab_bits:
    description: The size of the connection table, like O(lvs.cluster.director_kernel#module:conn_tab_bits).
    type: int
  firewall:
    description: The firewall, like O(lvs.cluster.director_firewall#module:backend).
    type: str
    choices: [auto, nftables, firewalld, ufw, none]
    default: auto
  service_manager:
    description: V(none) and V(container) skip the check of the service.
    type: str
    choices: [systemd, none, container]
    default: systemd
  scripts:
    description: The scripts, like O(lvs.cluster.director_scripts#module:scripts).
    type: list
    elements: dict
    default: []
  path:
    description: The path of the file on the director.
    type: path
    default: /etc/keepalived/keepalived.conf
  earlier:
    description:
      - The return value RV(lvs.cluster.cluster_health_info#module:inspection).
      - If it is at most five seconds old and was made with the same options, the director is not asked again.
    type: dict
    version_added: 1.3.0
  needs:
    description: The kernel modules, sysctls and firewall rules that the file needs.
    type: dict
    default: {}
  digest:
    description:
      - The digest of the file.
      - With O(description), the action plugin sets O(digest), O(needs) and O(version). Without it, take them from
        RV(lvs.cluster.cluster_check#module:directors).
    type: str
    default: ""
  version:
    description: The version of the agent that should be installed.
    type: str
    default: ""
  revision:
    description: The id of the revision that the director should run.
    type: str
    default: ""
  state:
    description: V(absent) if the director is to be removed.
    type: str
    choices: [present, absent]
    default: present
  private_contents:
    description:
      - Set by the action plugin; do not set it.
      - The contents of the scripts, which are kept out of the host's log.
    aliases: [_contents]
    type: str
"""

EXAMPLES = r"""
- name: Check whether the director matches the cluster configuration
  lvs.cluster.director_drift_info:
    description: "{{ lvs_cluster }}"
  register: director
"""

RETURN = r"""
settled:
  description: Whether the director needs no change.
  type: bool
  returned: success
differs:
  description:
    - The parts that differ. Possible values are V(file), V(scripts), V(kernel), V(firewall), V(agent), V(service),
      V(announce), V(peer_key), V(revision) and V(change).
  type: list
  elements: str
  returned: success
  sample: [file]
director:
  description: The values C(engine), C(holds) and C(real_server_of) of RV(lvs.cluster.director_info#module:director).
  type: dict
  returned: success
  sample: {engine: agent, holds: [192.0.2.80], real_server_of: []}
"""

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.lvs.cluster.plugins.module_utils.steps import look_io
from ansible_collections.lvs.cluster.plugins.module_utils.steps.task import run_as_module


def main() -> None:
    module = AnsibleModule(argument_spec=look_io.OPTIONS, supports_check_mode=True)  # type: ignore[no-untyped-call]
    run_as_module(module, look_io.run)


if __name__ == "__main__":
    main()
