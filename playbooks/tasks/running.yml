---
# SPDX-License-Identifier: GPL-3.0-or-later
# The verdict on directors that run another revision than the cluster configuration, as after a rollback.
- name: Find what the directors run
  ansible.builtin.include_tasks: "{{ ansible_search_path[0] }}/stages/describe.yml"

- name: Examine the hosts and report
  ansible.builtin.include_tasks: "{{ ansible_search_path[0] }}/{{ verify_step }}.yml"
  loop: [probe, stages/verdict]
  loop_control:
    loop_var: verify_step
  vars:
    health_expected: "{{ lvs_running_clusters }}"
