---
# SPDX-License-Identifier: GPL-3.0-or-later
# The plays of `site` and `rollback` before any director changes.
- name: Plan the change
  hosts: "{{ hostvars[groups['all'][0]].lvs_directors_group | default('directors') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  max_fail_percentage: 0
  tags: always
  tasks:
    - name: Put the directors in order
      ansible.builtin.assert:
        that: not lvs_plan.refused
        success_msg: "{{ lvs_plan.text }}"
        fail_msg: "{{ lvs_plan.text }}"
      vars:
        lvs_plan: "{{ hostvars | lvs.cluster.change_plan(groups, 'summary') }}"
      run_once: true

- name: Prepare the real servers, including directors that are also real servers
  hosts: "{{ hostvars | default(none) | lvs.cluster.change_plan(groups, 'real_servers') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  max_fail_percentage: 0
  tags: real_servers
  tasks:
    - name: Prepare the real server
      ansible.builtin.import_role:
        name: lvs.cluster.real_server
        tasks_from: settle
      vars:
        real_server_phase: add
        real_server_clusters: "{{ hostvars | lvs.cluster.change_plan(groups, 'settings', inventory_hostname, 'add') }}"
