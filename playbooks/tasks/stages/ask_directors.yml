---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Read the revisions of those directors
  lvs.cluster.director_info:
  loop: "{{ lvs_change_request.hosts | list }}"
  delegate_to: "{{ item }}"
  register: lvs_result
  vars:
    lvs_query: warn
  ignore_errors: true # the planner decides what follows

- name: Record the outcome
  ansible.builtin.set_fact:
    lvs_outcomes: "{{ lvs_outcomes + lvs_result | lvs.cluster.change_outcomes(lvs_plan.stage, inventory_hostname) }}"

- name: Plan the next stage
  ansible.builtin.import_tasks: plan.yml
