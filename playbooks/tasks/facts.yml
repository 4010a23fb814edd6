---
# SPDX-License-Identifier: GPL-3.0-or-later
# A host that fails here is skipped. The last task keeps its reason for the check.
- name: Gather the facts of the play's hosts
  lvs.cluster.delegated:
    builtin: setup
    options:
      gather_subset: "{{ lvs_variables.subsets }}"
  when: inventory_hostname in lvs_variables.facts_of
  register: lvs_own_facts
  vars:
    lvs_query: silent
  ignore_errors: true
  ignore_unreachable: true

- name: Gather the facts of the other hosts that the configuration needs
  lvs.cluster.delegated:
    builtin: setup
    options:
      gather_subset: "{{ lvs_variables.subsets }}"
  loop: "{{ lvs_variables.facts_of | reject('in', ansible_play_batch) | list }}"
  delegate_to: "{{ item }}"
  delegate_facts: true
  register: lvs_gathered
  vars:
    lvs_query: silent
  ignore_errors: true
  ignore_unreachable: true
  run_once: true

- name: Read the variables with the facts
  lvs.cluster.cluster_variables_info:
    ignore: "{{ lvs_variables_ignored | default([]) }}"
    recall: "{{ lvs_recalls_addresses | default(false) }}"
  register: lvs_variables
  run_once: true
