---
# SPDX-License-Identifier: GPL-3.0-or-later
# For the hosts of which the inventory has only the name. plugins/plugin_utils/cluster/found_addresses.py has the rules.
- name: Ask the directors for the addresses that an earlier play has found
  ansible.builtin.include_tasks: "{{ ansible_search_path[0] }}/recall.yml"
  when: lvs_variables.recall_from | length > 0
  run_once: true

- name: Note the addresses of the hosts
  ansible.builtin.add_host:
    name: "{{ item.key }}"
    lvs_found: "{{ item.value }}"
  loop: "{{ lvs_variables.found | dict2items }}"
  loop_control:
    label: "{{ item.key }}: {{ item.value.addresses | join(', ') or 'not known' }}"
  changed_when: false
  run_once: true

- name: Find the real servers
  ansible.builtin.include_tasks: "{{ ansible_search_path[0] }}/servers.yml"
  when: lvs_variables.servers | length > 0
  run_once: true
