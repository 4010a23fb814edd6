---
# SPDX-License-Identifier: GPL-3.0-or-later
# Registers site_check. Facts are gathered only if a description uses some that are not known yet, such as
# ansible_default_ipv4.interface.
- name: Check every director's configuration
  lvs.cluster.cluster_check:
    partial: true
    await_facts: true
  register: site_check
  run_once: true

- name: Gather the facts that it uses
  ansible.builtin.include_tasks: "{{ ansible_search_path[0] }}/{{ 'facts.yml' if site_check.facts_of is defined else 'stages/idle.yml' }}"
  run_once: true
