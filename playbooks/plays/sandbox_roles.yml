---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs inside the sandbox, which makes these groups.
- name: Set up the directors
  hosts: lvs_sandbox_directors
  gather_facts: false
  strategy: ansible.builtin.linear
  any_errors_fatal: true
  pre_tasks:
    - name: Give the hosts the facts that the check has assumed
      lvs.cluster.sandbox:
        facts: "{{ lvs_sandbox_facts[item] }}"
      loop: "{{ lvs_sandbox_facts | list }}"
      delegate_to: "{{ item }}"
      delegate_facts: true
      run_once: true
  roles: [lvs.cluster.director]

- name: Set up the real servers
  hosts: lvs_sandbox_servers
  gather_facts: false
  strategy: ansible.builtin.linear
  roles: [lvs.cluster.real_server]
