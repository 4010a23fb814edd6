---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs inside the sandbox, which makes these groups. Real servers come second, as they may need the directors' facts.
- name: Set up the directors
  hosts: lvs_sandbox_directors
  gather_facts: false
  strategy: ansible.builtin.linear
  any_errors_fatal: true
  pre_tasks:
    - name: Gather the facts that the configuration uses
      ansible.builtin.setup:
        gather_subset: ["!all", "!min", platform, network]
      when: lvs_sandbox_facts
  roles: [lvs.cluster.director]

- name: Set up the real servers
  hosts: lvs_sandbox_servers
  gather_facts: false
  strategy: ansible.builtin.linear
  roles: [lvs.cluster.real_server]
