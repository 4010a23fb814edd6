---
# SPDX-License-Identifier: GPL-3.0-or-later
# The tasks are delegated, because a configuration also needs the facts of hosts that --limit leaves out.
- name: Gather the facts
  lvs.cluster.delegated:
    builtin: setup
    options:
      gather_subset: "{{ lvs_variables.subsets }}"
  loop: "{{ lvs_variables.facts_of }}"
  delegate_to: "{{ item }}"
  delegate_facts: true
  register: lvs_gathered
  no_log: true # one unreachable host would make Ansible print the results of all
  ignore_errors: true # the host is skipped and named
  ignore_unreachable: true
  run_once: true

# Ansible keeps no facts of a loop in which one item has failed.
- name: Gather the facts of the hosts that respond
  lvs.cluster.delegated:
    builtin: setup
    options:
      gather_subset: "{{ lvs_variables.subsets }}"
  loop: "{{ lvs_facts_responding if lvs_facts_responding != lvs_variables.facts_of else [] }}"
  vars:
    lvs_facts_responding: "{{ lvs_gathered.results | rejectattr('msg', 'defined') | map(attribute='item') | list }}"
  delegate_to: "{{ item }}"
  delegate_facts: true
  run_once: true

- name: Read the variables with the facts
  lvs.cluster.cluster_variables_info:
    ignore: "{{ lvs_variables_ignored | default([]) }}"
  register: lvs_variables
  run_once: true
