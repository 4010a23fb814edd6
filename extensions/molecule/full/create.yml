---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Boot the guests, unless the hosts are your own
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Check that there are hosts to test on
      ansible.builtin.assert:
        that: lookup('env', 'LVS_MOLECULE_INVENTORY') | length > 0 or (lookup('env', 'MOLECULE_PROJECT_DIRECTORY') ~ '/tests/lab') is directory
        fail_msg: only a checkout can boot virtual machines; set LVS_MOLECULE_INVENTORY to the absolute path of your inventory
        quiet: true

    - name: Boot two directors and two real servers
      ansible.builtin.command:
        argv:
          - "{{ lookup('env', 'MOLECULE_PROJECT_DIRECTORY') }}/tests/lab/hosts/lab"
          - up
          - --ttl
          - "1800"
      changed_when: true
      when: not lookup('env', 'LVS_MOLECULE_INVENTORY')
