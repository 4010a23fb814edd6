---
# SPDX-License-Identifier: GPL-3.0-or-later
# Sets lvs_running_clusters: the clusters as their directors run them.
- name: Read the files of the directors
  lvs.cluster.director_info:
  loop: "{{ groups[lvs_directors_group | default('directors')] | select('in', ansible_play_hosts) | list }}"
  delegate_to: "{{ item }}"
  register: lvs_running
  vars:
    lvs_query: warn
  ignore_errors: true # it is described like another director, and examined next
  ignore_unreachable: true
  run_once: true

- name: Describe what they run
  ansible.builtin.set_fact:
    lvs_running_clusters: "{{ hostvars | lvs.cluster.running_clusters(groups, lvs_running.results | default([]), lvs_checked.expected | default({})) }}"
  run_once: true
