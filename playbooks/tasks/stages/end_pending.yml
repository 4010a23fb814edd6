---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: End the change of an interrupted play
  lvs.cluster.director_commit:
    state: settled
    change: "{{ change_settle }}"
  register: lvs_ended
  ignore_errors: true # the planner decides what follows

- name: Inspect the director again
  ansible.builtin.include_tasks: "{{ ansible_search_path[0] }}/../{{ change_inspection }}.yml"
