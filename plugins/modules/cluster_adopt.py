# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_adopt
short_description: (Playbook step) Write the inventory of an LVS cluster that was set up with other tools
version_added: 1.0.0
description:
  - A step of the playbook C(lvs.cluster.adopt). Use the playbook instead of this module.
  - Writes C(inventory.yml), C(group_vars) and C(host_vars) on the controller, from what
    M(lvs.cluster.cluster_host_info) found on the hosts.
  - A director that runs keepalived keeps its file unchanged. Files of ldirectord, heartbeat and piranha are
    converted like C(lvs-agent convert) does; without such files the kernel's IPVS table is converted.
  - Changes no host. RV(findings) lists what was not converted and what is left to do.
author:
  - lvs.cluster authors (@lvs-cluster)
extends_documentation_fragment:
  - lvs.cluster.attributes
  - lvs.cluster.attributes.controller
options:
  views:
    description: The return value RV(lvs.cluster.cluster_host_info#module:host) of each host, by host name.
    type: dict
    required: true
  dest:
    description: The directory for the files on the controller. It is created if it does not exist.
    type: path
    required: true
  force:
    description: Replace files in that directory that have other content.
    type: bool
    default: false
"""

EXAMPLES = r"""
- name: Read the settings of each host
  lvs.cluster.cluster_host_info:
  register: result
  no_log: true

- name: Describe the cluster
  lvs.cluster.cluster_adopt:
    views: "{{ dict(ansible_play_hosts | zip(ansible_play_hosts | map('extract', hostvars, ['result', 'host']))) }}"
    dest: adopted
  run_once: true
"""

RETURN = r"""
dest:
  description: The absolute path of the directory.
  type: str
  returned: success
  sample: /home/ops/adopted
files:
  description: The files that were written.
  type: list
  elements: str
  returned: success
  sample: [adopted/inventory.yml, adopted/group_vars/all.yml]
findings:
  description: What was not converted, and what is left to do. Empty if there is nothing.
  type: list
  elements: str
  returned: success
  sample: ["r1: /etc/rc.local:3 has 192.0.2.80, which is on lo: take it out after the first play"]
tables:
  description:
    - For each director, what the configuration would change in its current IPVS table. Empty if it changes nothing.
  type: dict
  returned: success
  sample: {d1: []}
directors:
  description: The hosts that are directors. The one that holds the addresses comes first.
  type: list
  elements: str
  returned: success
real_servers:
  description: The hosts that are real servers.
  type: list
  elements: str
  returned: success
"""
