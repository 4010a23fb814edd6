# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_findings
short_description: (Playbook step) Find faults in the network of a cluster, from what its hosts see
version_added: 1.0.0
description:
  - A step of the playbook C(lvs.cluster.segment). Use the playbook instead of this module.
  - Compares on the controller what M(lvs.cluster.arp_probe) returned on several hosts at the same time.
  - Finds real servers that answer for a VIP or use it as sender, split brain and the
    reason, VRRP packets that are lost and in which direction, other routers with the same VRID, unknown hosts that
    answer for an address, and real servers behind NAT whose responses bypass the director.
  - Returns the faults and does not fail because of them.
author:
  - lvs.cluster authors (@lvs-cluster)
extends_documentation_fragment:
  - lvs.cluster.attributes
  - lvs.cluster.attributes.controller
attributes:
  diff_mode:
    description: There is nothing to compare.
    support: none
options:
  address:
    description:
      - The VIPs.
    type: list
    elements: str
    required: true
  views:
    description: The return value RV(lvs.cluster.arp_probe#module:view) of each host, by host name.
    type: dict
    required: true
  directors:
    description: The hosts that are directors.
    type: list
    elements: str
    required: true
  real_servers:
    description: The hosts that are real servers.
    type: list
    elements: str
    default: []
  gateways:
    description: For real servers behind NAT, the gateways that each may use for its responses, by host name.
    type: dict
    default: {}
  allowed:
    description: MAC addresses of other devices that may answer for a VIP, such as routers with proxy ARP.
    type: list
    elements: str
    default: []
"""

EXAMPLES = r"""
- name: Observe the segment from each host
  lvs.cluster.arp_probe:
    interface: eth0
    address: [192.0.2.80]
  register: seen

- name: Check the results for faults
  lvs.cluster.cluster_findings:
    address: [192.0.2.80]
    directors: "{{ groups.directors }}"
    real_servers: "{{ groups.real_servers }}"
    views: "{{ dict(ansible_play_hosts | zip(ansible_play_hosts | map('extract', hostvars, ['seen', 'view']))) }}"
  run_once: true
"""

RETURN = r"""
findings:
  description: The faults. Empty if there are none.
  type: list
  elements: dict
  returned: success
  sample:
    - code: answers-for-vip
      host: rs2
      address: 192.0.2.80
      what: real server rs2 (52:54:00:00:00:12) answers for 192.0.2.80
      mend: sysctl -w net.ipv4.conf.all.arp_ignore=1 net.ipv4.conf.all.arp_announce=2
modes:
  description:
    - How each address is served. V(vrrp) means by one director, V(active_active) by all directors on one segment, and
      V(announce) by all directors behind routers.
  type: dict
  returned: success
  sample: {192.0.2.80: vrrp}
holders:
  description: The directors that have each address, or announce it to routers.
  type: dict
  returned: success
  sample: {192.0.2.80: [dir1]}
answering:
  description: The MAC addresses with which directors answer for each address, for M(lvs.cluster.drill_probe).
  type: dict
  returned: success
  sample: {192.0.2.80: ["52:54:00:00:00:01"]}
names:
  description: The host names by MAC and IP address, for M(lvs.cluster.drill_report).
  type: dict
  returned: success
speakers:
  description: All senders of VRRP advertisements on the segment.
  type: list
  elements: dict
  returned: success
"""
