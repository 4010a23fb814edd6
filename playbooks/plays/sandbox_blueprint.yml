---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs inside the sandbox, after the playbook `check`.
- name: Describe the inventory for the sandbox
  hosts: all
  gather_facts: false
  strategy: ansible.builtin.linear
  tasks:
    - name: Write the blueprint
      lvs.cluster.sandbox:
        blueprint: "{{ lvs_sandbox_blueprint }}"
      run_once: true
