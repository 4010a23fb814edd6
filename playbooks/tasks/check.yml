---
# SPDX-License-Identifier: GPL-3.0-or-later
# Registers site_check.
- name: Read the variables
  ansible.builtin.import_tasks: variables.yml

- name: Check every director's configuration
  lvs.cluster.cluster_check:
    partial: true
    without_facts: "{{ lvs_variables.lacking }}"
  register: site_check
  run_once: true
