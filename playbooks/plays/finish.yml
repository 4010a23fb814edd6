---
# SPDX-License-Identifier: GPL-3.0-or-later
# The last plays of a change in `site` and `rollback`. Most have hosts only after a rejection.
- name: Revert the directors if one has rejected the change
  hosts: "{{ hostvars | default(none) | lvs.cluster.change_plan(groups, 'reverts') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  max_fail_percentage: 0
  serial: 1
  tags: directors
  tasks:
    - name: Revert the director
      block:
        - name: Restore the previous revision
          lvs.cluster.director_commit:
            state: previous
            change: "{{ hostvars | lvs.cluster.change_plan(groups, 'revert', inventory_hostname) }}"
            watch: "{{ director_watch | default(omit) }}"
            confirm_within: "{{ director_confirm_within | default(omit) }}"
          register: lvs_reverted
      rescue:
        - name: Keep the director in the later plays # ansible-core 2.16 would count it as failed
          ansible.builtin.meta: clear_host_errors

        - name: Revert no further director
          ansible.builtin.meta: end_play

- name: Settle the directors after a revert
  hosts: "{{ hostvars | default(none) | lvs.cluster.change_plan(groups, 'unsettled') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  max_fail_percentage: 0
  serial: 1
  tags: directors
  tasks:
    - name: Finish or revert what is pending
      lvs.cluster.director_commit:
        state: settled
        change:
          token: "{{ director_inspection.token }}"
          release: "{{ hostvars | lvs.cluster.change_plan(groups, 'release', inventory_hostname) }}"
      register: lvs_final

- name: Remove settings from real servers that no director needs any more
  hosts: "{{ hostvars | default(none) | lvs.cluster.change_plan(groups, 'surplus') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  max_fail_percentage: 0
  tags: real_servers
  tasks:
    - name: Remove the old settings
      ansible.builtin.import_role:
        name: lvs.cluster.real_server
        tasks_from: settle
      vars:
        real_server_phase: remove
        real_server_clusters: "{{ hostvars | lvs.cluster.change_plan(groups, 'settings', inventory_hostname, 'remove') }}"

- name: Report a rejected change
  hosts: "{{ hostvars | default(none) | lvs.cluster.change_plan(groups, 'rejecters') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  max_fail_percentage: 0
  tags: always
  tasks:
    - name: Say where each host stands
      ansible.builtin.fail:
        msg: "{{ hostvars | lvs.cluster.change_plan(groups, 'report') }}"
