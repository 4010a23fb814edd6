---
# SPDX-License-Identifier: GPL-3.0-or-later
# The sandbox runs this after the playbook `check`. It contacts no host.
- name: Describe the inventory for the sandbox
  hosts: all
  gather_facts: false
  strategy: ansible.builtin.linear
  vars:
    ansible_connection: local
    ansible_become: false
  tasks:
    - name: Write the blueprint
      lvs.cluster.sandbox:
        blueprint: "{{ lvs_sandbox_blueprint }}"
      run_once: true
