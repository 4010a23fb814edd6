---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Ask the real servers that the play leaves out whether they are prepared
  lvs.cluster.real_server_health_info:
    expected: {}
    clusters: "{{ change_request.hosts[item] }}"
    route: "{{ hostvars[item].real_server_route | default('policy') }}"
  loop: "{{ change_request.hosts | list }}"
  delegate_to: "{{ item }}"
  register: lvs_asked
  ignore_errors: true # the planner decides what follows
