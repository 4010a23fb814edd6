---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Observe the segment from each host
  lvs.cluster.arp_probe:
    interface: "{{ drill_interface or omit }}"
    address: ["{{ drill_address }}"]
    route_to: "{{ drill_route_to if inventory_hostname in drill_gateways else '' }}"
  register: lvs_drill_seen

- name: Check the results for faults
  lvs.cluster.cluster_findings:
    address: ["{{ drill_address }}"]
    directors: "{{ drill_directors }}"
    real_servers: "{{ drill_real_servers }}"
    gateways: "{{ drill_gateways }}"
    allowed: "{{ drill_allowed_macs }}"
    views: >-
      {{ dict(ansible_play_hosts | zip(ansible_play_hosts | map('extract', hostvars, ['lvs_drill_seen', 'view']))) }}
  register: lvs_drill_judged
  run_once: true
