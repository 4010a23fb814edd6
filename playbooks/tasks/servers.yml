# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Make a group of the real servers, if the inventory has none
  ansible.builtin.add_host:
    name: "{{ item }}"
    groups: "{{ lvs_real_servers_group | default('real_servers') }}"
  loop: "{{ lvs_variables.servers }}"
  changed_when: false
  run_once: true
