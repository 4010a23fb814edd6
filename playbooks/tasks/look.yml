---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Find the directors that need a change
  ansible.builtin.import_role:
    name: lvs.cluster.director
    tasks_from: look
  vars:
    lvs_director_known: "{{ lvs_checked.directors[inventory_hostname] | default({}) }}"
