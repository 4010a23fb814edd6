---
# SPDX-License-Identifier: GPL-3.0-or-later
# Registers site_check. Facts are gathered only if a description uses some that are not known yet, such as
# ansible_default_ipv4.interface.
- name: Find the descriptions that use facts
  lvs.cluster.cluster_check:
    facts: true
  register: lvs_facts
  run_once: true

- name: Read the descriptions
  ansible.builtin.include_tasks: "{{ 'facts.yml' if lvs_facts.facts_of else 'read.yml' }}"
  run_once: true
