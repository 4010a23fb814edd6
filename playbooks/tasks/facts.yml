---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Gather the facts
  ansible.builtin.setup:
    gather_subset: [min, network]
  loop: "{{ lvs_facts.facts_of }}"
  delegate_to: "{{ item }}"
  delegate_facts: true
  register: lvs_gathered
  no_log: true # one unreachable host would make Ansible print the results of all
  ignore_errors: true # the director is skipped and named
  ignore_unreachable: true
  run_once: true

- name: Check every director's configuration
  lvs.cluster.cluster_check:
    partial: true
    without_facts: "{{ lvs_gathered.results | selectattr('msg', 'defined') | map(attribute='item') | list }}"
  register: site_check
  run_once: true
