---
# SPDX-License-Identifier: GPL-3.0-or-later
# Registers lvs_variables. Facts are gathered only of the hosts whose facts a setting uses.
- name: Find the facts that the variables use
  lvs.cluster.cluster_variables_info:
    ignore: "{{ lvs_variables_ignored | default([]) }}"
    recall: "{{ lvs_recalls_addresses | default(false) }}"
  register: lvs_variables
  run_once: true

- name: Gather these facts
  ansible.builtin.include_tasks: "{{ ansible_search_path[0] }}/facts.yml"
  when: lvs_variables.facts_of | length > 0

- name: Find the real servers and the addresses that the inventory leaves out
  ansible.builtin.include_tasks: "{{ ansible_search_path[0] }}/{{ 'addresses' if lvs_has_names | bool else 'servers' }}.yml"
  when: lvs_variables.servers | length > 0 or lvs_has_names | bool
  vars:
    lvs_has_names: "{{ lvs_variables.found | length + lvs_variables.recall_from | length > 0 }}"
  run_once: true

# The filters that plan a change see only hostvars. Any other host may be left out, and keep the settings of an earlier import.
- name: Note the settings of the import
  ansible.builtin.set_fact:
    lvs_imported: "{{ lvs_variables.imported }}"
  delegate_to: localhost
  delegate_facts: true
  run_once: true
