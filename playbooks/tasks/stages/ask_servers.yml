---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Read the settings of those real servers
  lvs.cluster.real_server_health_info:
    expected: {}
    clusters: "{{ lvs_change_request.hosts[item] }}"
    route: "{{ hostvars[item].real_server_route | default('policy') }}"
  loop: "{{ lvs_change_request.hosts | list }}"
  delegate_to: "{{ item }}"
  register: lvs_result
  ignore_errors: true # the planner decides what follows

- name: Record the outcome
  ansible.builtin.set_fact:
    lvs_outcomes: "{{ lvs_outcomes + lvs_result | lvs.cluster.change_outcomes(lvs_plan.stage, inventory_hostname) }}"

- name: Plan the next stage
  ansible.builtin.import_tasks: plan.yml
