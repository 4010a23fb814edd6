---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Finish or revert what is pending
  lvs.cluster.director_commit:
    state: settled
    change: "{{ lvs_change_settle }}"
  register: lvs_result
  ignore_errors: true # the planner decides what follows

- name: Record the outcome
  ansible.builtin.set_fact:
    lvs_outcomes: "{{ lvs_outcomes + lvs_result | lvs.cluster.change_outcomes(lvs_plan.stage, inventory_hostname) }}"

- name: Inspect the director again
  block:
    - name: Compare it with the cluster configuration
      ansible.builtin.include_tasks: "{{ ansible_search_path[0] }}/../look.yml"
      when: lvs_change.kind != 'rollback'

    - name: Read its revisions
      ansible.builtin.include_tasks: "{{ ansible_search_path[0] }}/../revisions.yml"
      when: lvs_change.kind == 'rollback'
  always: # the other hosts go on if this one fails
    - name: Plan the next stage
      ansible.builtin.import_tasks: plan.yml
