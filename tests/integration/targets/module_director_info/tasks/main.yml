---
# SPDX-License-Identifier: GPL-3.0-or-later
# A host on which no engine runs: the modules that look say so.
- name: Inspect the director
  lvs.cluster.director_info:
  register: director_info_seen

- name: Look at its table
  lvs.cluster.ipvs_info:
  register: director_info_table
  failed_when: director_info_table is failed and 'ip_vs' not in director_info_table.msg

- name: Nothing serves
  ansible.builtin.assert:
    that:
      - director_info_seen is not changed
      - not director_info_seen.director.holds
      - director_info_table.virtual_servers | default([]) == []
