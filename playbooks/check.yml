---
# SPDX-License-Identifier: GPL-3.0-or-later
# ansible-playbook -i inventory.yml lvs.cluster.check [-e check_dest=review]
# Validates the inventory and its cluster configurations. It contacts no host and needs no root.
- name: Check the clusters on the controller
  # A play without hosts would pass.
  hosts: "{{ 'all' if groups['all'] else undef('the inventory has no host') if ansible_limit is defined else 'localhost' }}"
  gather_facts: false
  strategy: ansible.builtin.linear
  any_errors_fatal: true
  vars:
    # Ansible loads these plugins and their passwords even for a task that does not connect.
    ansible_connection: local
    ansible_become: false
  tasks:
    - name: Read the variables
      lvs.cluster.cluster_variables_info:
      register: lvs_variables
      run_once: true

    - name: Find the real servers
      ansible.builtin.import_tasks: tasks/servers.yml

    - name: Check every director's configuration
      lvs.cluster.cluster_check:
        offline: true
        dest: "{{ check_dest | default(omit) }}"
      register: lvs_check_result
      run_once: true

    - name: Show the result
      ansible.builtin.debug:
        msg: "{{ lvs_check_result.lines }}"
      run_once: true
