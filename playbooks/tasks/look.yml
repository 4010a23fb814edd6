---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Find the directors that need a change
  ansible.builtin.import_role:
    name: lvs.cluster.director
    tasks_from: look
  vars:
    # The check has read the inventory. `vars` of import_playbook are not in there, and may say something else.
    director_known: >-
      {{ site_check.directors[inventory_hostname] | default({})
      if director_state == 'present' and director_config | default(lvs_cluster | default(none)) == site_checked else {} }}
    site_checked: >-
      {{ hostvars[inventory_hostname].director_config | default(hostvars[inventory_hostname].lvs_cluster | default(none)) }}
