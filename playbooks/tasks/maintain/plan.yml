---
# SPDX-License-Identifier: GPL-3.0-or-later
# Sets lvs_maintain_plan of localhost, where the keyword `hosts` can read it. plugins/plugin_utils/change/roll.py makes the decisions.
- name: Ask the directors which real servers they use
  lvs.cluster.director_info:
  loop: "{{ groups[lvs_directors_group | default('directors')] if maintain_servers is defined else [] }}"
  delegate_to: "{{ item }}"
  register: lvs_maintain_asked
  vars:
    lvs_query: warn
  run_once: true

- name: Choose the real servers and their order
  ansible.builtin.set_fact:
    lvs_maintain_plan: >-
      {{ hostvars | lvs.cluster.maintenance_plan(groups, lvs_maintain_options, lvs_maintain_asked.results | default([]), lvs_checked.expected) }}
  vars:
    lvs_maintain_options:
      hosts: "{{ ansible_play_hosts }}"
      servers: "{{ [maintain_servers] if maintain_servers is defined else [] }}"
      has_singular: "{{ maintain_server is defined }}"
      clusters: "{{ lvs_clusters | default([]) }}"
      force: "{{ director_force | default(false) | bool }}"
      numbers:
        maintain_batch: "{{ maintain_batch | default(1) }}"
        maintain_timeout: "{{ maintain_timeout | default(300) }}"
        drain_timeout: "{{ drain_timeout | default(300) }}"
        drain_floor: "{{ drain_floor | default(1) }}"
  delegate_to: localhost
  delegate_facts: true
  run_once: true

- name: Show the plan
  lvs.cluster.cluster_verdict:
    step: text
    expected: {}
    results: {}
    show:
      failure: "{{ hostvars['localhost'].lvs_maintain_plan.refusal }}"
      notes: "{{ hostvars['localhost'].lvs_maintain_plan.notes + hostvars['localhost'].lvs_maintain_plan.forecast }}"
  when: hostvars['localhost'].lvs_maintain_plan.refusal | length > 0 or maintain_servers is defined
  run_once: true
