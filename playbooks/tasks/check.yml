---
# SPDX-License-Identifier: GPL-3.0-or-later
# Registers lvs_checked.
- name: Read the variables
  ansible.builtin.import_tasks: variables.yml

- name: Check every director's configuration
  lvs.cluster.cluster_check:
    partial: true
    without_facts: "{{ lvs_variables.lacking }}"
    failures: "{{ lvs_variables.failures }}"
  register: lvs_checked
  run_once: true
