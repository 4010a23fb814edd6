---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Gather the facts
  ansible.builtin.setup:
    gather_subset: [min, network]
  loop: "{{ lvs_facts.facts_of }}"
  delegate_to: "{{ item }}"
  delegate_facts: true
  run_once: true

- name: Read the descriptions with the facts
  ansible.builtin.import_tasks: read.yml
