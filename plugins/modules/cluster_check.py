# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_check
short_description: (Playbook step) Check the configurations of all directors before any host changes
version_added: 1.0.0
description:
  - A step of the playbook C(lvs.cluster.site). Use the playbook instead of this module.
  - Reads each director's configuration on the controller and fails with all errors of all directors at once, each
    with its path in the YAML or its line in the text.
  - Also compares the directors. Virtual routers, versions, intervals, passwords, addresses, sync groups and
    services must be the same on all of them, and priorities must differ.
  - Changes no host. Use it once in a play, with C(run_once), before the plays that change hosts.
author:
  - lvs.cluster authors (@lvs-cluster)
extends_documentation_fragment:
  - lvs.cluster.attributes
  - lvs.cluster.attributes.controller
attributes:
  diff_mode:
    support: none
options:
  directors:
    description:
      - The C(keepalived.conf) of each director by host name, either as text or as a mapping of keywords like
        O(lvs.cluster.keepalived_config#module:config).
      - Without this option, the module checks all directors of the inventory. These are the hosts of the group
        C(directors), or of the group that C(lvs_directors_group) names. The configuration of each is its variable
        C(director_config), or C(lvs_cluster), the cluster configuration (see
        O(lvs.cluster.keepalived_config#module:description)). Directors with the same C(lvs_cluster_name) form one
        cluster.
    type: dict
  engines:
    description:
      - The engine of each director by host name, V(agent) or V(keepalived). The default is V(agent).
      - Keywords that the agent does not support are errors for directors with V(agent).
    type: dict
    default: {}
  facts:
    description:
      - Do not check anything. Return the hosts whose facts a setting uses and that are not known yet, such as
        C(ansible_default_ipv4.interface).
    type: bool
    default: false
  await_facts:
    description: If facts of some hosts are missing, return these hosts as O(facts) does. Otherwise run the check.
    type: bool
    default: false
    version_added: 1.2.0
  offline:
    description:
      - Check as C(lvs.cluster.check) does. It assumes the usual facts, and returns only C(lines), a summary.
    type: bool
    default: false
    version_added: 1.2.0
  dest:
    description: With O(offline), a directory on the controller for the files of each director.
    type: path
    version_added: 1.2.0
  peers:
    description: Do not check anything. Return C(peers), the directors of the cluster of the task's host.
    type: bool
    default: false
    version_added: 1.2.0
  partial:
    description: Fail only if every cluster has errors. Otherwise leave those with errors out, and return RV(refused).
    type: bool
    default: false
    version_added: 1.1.0
  without_facts:
    description: The hosts of RV(facts_of) whose facts could not be gathered. They are left out.
    type: list
    elements: str
    default: []
    version_added: 1.1.0
  failures:
    description: Why the facts of a host of O(without_facts) could not be gathered, by host.
    type: dict
    default: {}
    version_added: 1.4.0
"""

EXAMPLES = r"""
- name: Check all clusters of the inventory
  lvs.cluster.cluster_check:
  run_once: true

- name: Check two files
  lvs.cluster.cluster_check:
    directors:
      d1: "{{ lookup('ansible.builtin.file', 'd1.conf') }}"
      d2: "{{ lookup('ansible.builtin.file', 'd2.conf') }}"
    engines: {d2: keepalived}
"""

RETURN = r"""
expected:
  description: What the directors of each cluster expect of the hosts, for M(lvs.cluster.cluster_health_info).
  type: dict
  returned: success
findings:
  description: The warnings as text, by host name.
  type: dict
  returned: success
masters:
  description:
    - The directors that become master of a virtual router because of their priority.
    - Change the other directors first, so that each VIP moves at most once.
  type: list
  elements: str
  returned: success
clusters:
  description:
    - The directors of each cluster in order, by its C(lvs_cluster_name), without those with C(director_state=absent).
  type: dict
  returned: success
  sample: {default: [d1, d2]}
directors:
  description:
    - What each director needs, by host name. It is the input for O(lvs.cluster.director_drift_info#module:digest),
      O(lvs.cluster.director_drift_info#module:needs) and O(lvs.cluster.director_drift_info#module:version).
  type: dict
  returned: O(directors) is not set
facts_of:
  description: The hosts whose facts are needed.
  type: list
  elements: str
  returned: O(facts=true)
real_servers:
  description:
    - What the clusters need of each real server and director by host name, for
      O(lvs.cluster.real_server#module:clusters).
  type: dict
  returned: success
  sample: {r1: [{name: default, services: [{lvs_method: DR, virtual_ipaddress: [192.0.2.80]}]}]}
refused:
  description: The errors of each cluster that was left out, by its name.
  type: dict
  returned: O(directors) is not set
left_out:
  description: Why a host was left out, by host name.
  type: dict
  returned: O(directors) is not set
local_nodes:
  description: The directors that are also real servers of their own cluster.
  type: list
  elements: str
  returned: success
"""
