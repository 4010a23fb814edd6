# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: director_commit
short_description: (Role step) Change a director, and revert the change if service gets worse
version_added: 1.0.0
description:
  - A step of the role P(lvs.cluster.director#role). Use the role instead of this module.
  - Does what M(lvs.cluster.keepalived_config) and M(lvs.cluster.director_engine) do, as one change that is watched.
    With O(host), scripts, kernel settings, firewall rules and the version of the agent are part of that change.
  - A change that an earlier play left unconfirmed is reverted first.
  - A process on the director, which needs no connection to the controller, records the state, makes the change and
    watches the result. It reverts the change at once if the engine ends or refuses the file, a C(vrrp_instance)
    enters FAULT, a tracked script begins to fail,
    a VIP is on two hosts or on none, a virtual router has two masters or none, a virtual
    service loses servers that were up, or a virtual service that responded to this director no longer does.
  - Only what gets worse counts. A server that was down before may stay down.
  - The module then confirms a good change from the controller. If the controller or the network to it fails, the
    director reverts the change after O(confirm_within).
  - The change is also reverted if that process is killed or the director loses power before the confirmation. Until
    then the old file is in C(/var/lib/lvs-cluster/unconfirmed), and C(lvs-take-back.service) restores it and its
    engine at once, or at the next boot before any engine starts. If that was not possible, the next run of this
    module does it first and warns.
  - The task fails with the reasons if the change was reverted.
  - If the change replaces a file that was edited on the director, the task warns and shows the edit. The director
    keeps the edited files as a revision.
  - The director stores what was confirmed, for O(state=previous), and what was there before the first change, for
    O(lvs.cluster.keepalived_config#module:state=absent) and O(lvs.cluster.director_engine#module:state=restored).
  - In check mode it shows the difference of the files and of their meaning, the systemctl commands, and the changes
    in the kernel's IPVS table with the connections of each changed server.
author:
  - lvs.cluster authors (@lvs-cluster)
extends_documentation_fragment:
  - lvs.cluster.attributes
  - lvs.cluster.attributes.linux
attributes:
  idempotent:
    support: partial
    details:
      - With O(restart) a running engine is restarted each time.
      - O(state=previous) switches between the last two confirmed files at each run.
requirements:
  - systemd on the host
options:
  content:
    description: The text of the file. O(state=present) requires one of O(content), O(config) and O(description).
    type: str
  config:
    description: The configuration as a mapping; see O(lvs.cluster.keepalived_config#module:config).
    type: dict
  description:
    description:
      - The cluster configuration; see O(lvs.cluster.keepalived_config#module:description).
    type: raw
  path:
    description: The path of the file on the director.
    type: path
    default: /etc/keepalived/keepalived.conf
  engine:
    description: The program that runs the file. If another one ran before, it is stopped and disabled.
    type: str
    choices: [agent, keepalived]
    default: agent
  restart:
    description: Restart the engine if it is already running, because its program was updated.
    type: bool
    default: false
  watch:
    description:
      - The longest time in seconds to watch a change.
      - The actual time is what new or changed checks and scripts need to fail. It is at least three VRRP intervals and
        4 seconds, or 1 second if only virtual servers change. If O(watch) is shorter than that, the task warns.
    type: int
    default: 20
  confirm_within:
    description:
      - The time in seconds within which the controller must confirm the change. Otherwise the director reverts it.
      - If the watch finds no fault, the controller always has at least 8 seconds to confirm.
    type: int
    default: 28
  state:
    description:
      - V(present) installs the file and runs the engine.
      - V(previous) restores the last confirmed file and engine. If these are in place, it restores those that were
        confirmed before them.
      - V(absent) deletes the record of confirmed changes, and of servers that M(lvs.cluster.real_server_state)
        keeps out with keepalived. It changes neither the file nor the engine.
      - V(settled) only ends a pending change, and announces the VIPs that the director has.
      - V(confirmed) is a step of the playbooks. It confirms or reverts a change while its guard waits for requests.
      - V(finished) is a step of the playbooks too. It waits for the clients of removed servers, and changes nothing.
    type: str
    choices: [present, previous, absent, settled, confirmed, finished]
    default: present
  host:
    description: What else belongs to the revision. With this option the module also installs the agent.
    type: dict
    suboptions:
      scripts:
        description: Scripts and key files, like O(lvs.cluster.director_scripts#module:scripts).
        type: list
        elements: dict
        default: []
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
  change:
    description: This director's part in a change of the whole cluster. Only the playbooks of this collection set it.
    type: dict
    default: {}
  private_needs:
    description: Has no effect. Earlier versions of the action plugin set it.
    aliases: [_needs]
    type: dict
  private_table:
    description: Has no effect. Earlier versions of the action plugin set it.
    aliases: [_table]
    type: bool
    default: true
  private_version:
    description: Has no effect. Earlier versions of the action plugin set it.
    aliases: [_version]
    type: str
  private_archive:
    description: Has no effect. Earlier versions of the action plugin set it.
    aliases: [_archive]
    type: path
  private_token:
    description: Has no effect. Earlier versions of the action plugin set it.
    aliases: [_token]
    type: str
  private_step:
    description: Has no effect. Earlier versions of the action plugin set it.
    aliases: [_step]
    type: str
    choices: [look, apply]
  private_expected:
    description: Has no effect. Earlier versions of the action plugin set it.
    aliases: [_expected]
    type: dict
  private_digest:
    description: Has no effect. Earlier versions of the action plugin set it.
    aliases: [_digest]
    type: str
  private_source:
    description: Has no effect. Earlier versions of the action plugin set it.
    aliases: [_source]
    type: path
  private_request:
    description:
      - Set by the action plugin; do not set it.
      - The request to preview or to apply the change.
    aliases: [_request]
    type: dict
  private_contents:
    description:
      - Set by the action plugin; do not set it.
      - The contents of the scripts, which are kept out of the host's log.
    aliases: [_contents]
    type: str
"""

EXAMPLES = r"""
- name: Apply a new configuration, and revert it if service gets worse
  lvs.cluster.director_commit:
    content: "{{ lookup('ansible.builtin.template', 'keepalived.conf.j2') }}"

- name: Run keepalived instead of the agent
  lvs.cluster.director_commit:
    description: "{{ lvs_cluster }}"
    engine: keepalived

- name: Restore the previous configuration
  lvs.cluster.director_commit:
    state: previous
"""

RETURN = r"""
orders:
  description: The arguments of the systemctl commands that were run, or that would be run in check mode.
  type: list
  elements: str
  returned: O(state=present) or O(state=previous)
  sample: [reload lvs-agent.service]
reasons:
  description: The reasons why the change was reverted. A long list is shortened; the director's journal has all.
  type: list
  elements: str
  returned: the change was taken back
  sample: [TCP 192.0.2.80:80 has no server any more]
watched:
  description: The shortest time in seconds for which the change was watched.
  type: float
  returned: changed
findings:
  description: The warnings about the configuration.
  type: list
  elements: str
  returned: success with O(state=present)
revision:
  description: The id of the revision that the director runs afterwards. Empty if the change failed.
  type: str
  returned: O(state=present) or O(state=previous)
  sample: 5c0f1b8b2a9d
engine:
  description: The engine that runs on the director.
  type: str
  returned: O(state=present) or O(state=previous)
"""

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.lvs.cluster.plugins.module_utils.steps import commit_io
from ansible_collections.lvs.cluster.plugins.module_utils.steps.task import run_as_module


def main() -> None:
    module = AnsibleModule(argument_spec=commit_io.OPTIONS, supports_check_mode=True)  # type: ignore[no-untyped-call]
    run_as_module(module, commit_io.run)


if __name__ == "__main__":
    main()
