---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Gather the facts
  lvs.cluster.delegated:
    builtin: setup
    options:
      gather_subset: [min, network]
  loop: "{{ site_check.facts_of }}"
  delegate_to: "{{ item }}"
  delegate_facts: true
  register: lvs_gathered
  no_log: true # one unreachable host would make Ansible print the results of all
  ignore_errors: true # the director is skipped and named
  ignore_unreachable: true
  run_once: true

- name: Read the descriptions with the facts
  ansible.builtin.include_tasks: >-
    {{ ansible_search_path[0] }}/{{ 'some_facts.yml' if lvs_gathered.results | selectattr('msg', 'defined') | list else 'read.yml' }}
  run_once: true
