---
# SPDX-License-Identifier: GPL-3.0-or-later
# ansible-playbook -i inventory.yml lvs.cluster.sandbox, or as the playbook `converge` of a Molecule scenario.
# Tests a copy of the clusters in namespaces of this machine. It contacts no host.
- name: Test a copy of the clusters
  hosts: "{{ undef('--limit would skip this test; use -e lvs_clusters=NAME') if ansible_limit is defined else 'localhost' }}"
  gather_facts: false
  strategy: ansible.builtin.linear
  vars:
    ansible_connection: local
    ansible_become: false
  tasks:
    - name: Build the copy, send requests, and cause faults
      lvs.cluster.sandbox:
        inventory: "{{ lvs_sandbox_inventory | default(omit) }}"
        playbook_dir: "{{ lvs_sandbox_playbook_dir | default(omit) }}"
        arguments: "{{ lvs_sandbox_arguments | default(omit) }}"
        prepare: "{{ lvs_sandbox_prepare | default(omit) }}"
        hosts: "{{ lvs_sandbox_hosts | default(omit) }}"
        faults: "{{ lvs_sandbox_faults | default(omit) }}"
        strict: "{{ lvs_sandbox_strict | default(omit) }}"
