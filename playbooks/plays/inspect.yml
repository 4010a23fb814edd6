---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Inspect the directors
  hosts: "{{ hostvars | default(none) | lvs.cluster.change_hosts(groups, 'inspect') }}"
  gather_facts: false
  strategy: ansible.builtin.linear
  tags: always
  tasks:
    - name: Inspect the director
      ansible.builtin.import_tasks: ../tasks/look.yml
      vars:
        lvs_director_earlier: "{{ lvs_health_first.inspection | default({}) }}"
