---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Plan the first stage
  ansible.builtin.set_fact:
    lvs_plan: "{{ hostvars | lvs.cluster.change_plan(groups, change_play) }}"
  run_once: true

- name: Go to that stage
  ansible.builtin.include_tasks: "stages/{{ change_next }}.yml"
