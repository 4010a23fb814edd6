---
# SPDX-License-Identifier: GPL-3.0-or-later
# The play of `site` and `rollback` after the turns of the directors.
- name: Release the held directors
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
      register: lvs_settled
