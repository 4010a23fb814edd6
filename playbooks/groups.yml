---
# SPDX-License-Identifier: GPL-3.0-or-later
# The other playbooks import this one first. It fails if the inventory has no director, and changes no host. The plays after
# it can then use the groups that lvs_directors_group and lvs_real_servers_group name.
- name: Find the directors in the inventory
  # A play without hosts would pass.
  hosts: "{{ 'all' if groups['all'] else undef('the inventory has no host') if ansible_limit is defined else 'localhost' }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  tags: always
  tasks:
    - name: Read the variables
      ansible.builtin.import_tasks: tasks/variables.yml
      vars:
        lvs_variables_ignored: [lvs_cluster, director_config, director_scripts, lvs_real_server]

    - name: Check that there are directors
      ansible.builtin.assert:
        that: groups[lvs_groups_directors] | default([]) | length > 0
        fail_msg: >-
          the inventory has no host in the group {{ lvs_groups_directors }}: put the directors into it, or name their group in
          lvs_directors_group
        quiet: true
      vars:
        lvs_groups_directors: "{{ lvs_directors_group | default('directors') }}"
      run_once: true
