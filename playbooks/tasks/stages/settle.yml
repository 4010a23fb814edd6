---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Settle what is pending
  lvs.cluster.director_commit:
    state: settled
    change: "{{ lvs_change_settle }}"
  register: lvs_result
  ignore_errors: true # the planner decides what follows

- name: Record the outcome
  ansible.builtin.set_fact:
    lvs_outcomes: "{{ lvs_outcomes + lvs_result | lvs.cluster.change_outcomes(lvs_plan.stage, inventory_hostname) }}"

- name: Plan the next stage
  ansible.builtin.import_tasks: plan.yml
