---
# SPDX-License-Identifier: GPL-3.0-or-later
# dispatch.yml after plan_once.yml.
- name: Select the hosts of the stage
  ansible.builtin.include_tasks: "{{ ansible_search_path[0] }}/{{ change_request.tasks }}.yml"

- name: Plan the next stage
  ansible.builtin.set_fact:
    lvs_planned: "{{ hostvars | lvs.cluster.change_plan(groups, change_play, lvs_plan.position) }}"
  run_once: true

- name: Go to that stage
  ansible.builtin.include_tasks: "{{ ansible_search_path[0] }}/{{ change_next }}.yml"
