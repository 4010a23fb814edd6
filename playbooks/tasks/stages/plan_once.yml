---
# SPDX-License-Identifier: GPL-3.0-or-later
# next.yml for many hosts. A plan reads the variables of all, so one for each host would take quadratic time.
- name: Plan the next stage
  ansible.builtin.set_fact:
    lvs_planned: "{{ hostvars | lvs.cluster.change_plan(groups, change_play, lvs_plan.position | default(0)) }}"
  run_once: true

- name: Go to that stage
  ansible.builtin.include_tasks: "{{ ansible_search_path[0] }}/{{ change_next }}.yml"
