---
# SPDX-License-Identifier: GPL-3.0-or-later
# restore.yml for the master in a rollback.
- name: Change the director
  vars:
    director_change: "{{ change_commit }}"
  block:
    - name: Restore the previous revision
      lvs.cluster.director_commit:
        state: previous
        change: "{{ director_change }}"
        watch: "{{ director_watch | default(omit) }}"
        confirm_within: "{{ director_confirm_within | default(omit) }}"
      register: director_committed

    - name: Confirm it if clients are served
      ansible.builtin.import_role:
        name: lvs.cluster.director
        tasks_from: witness
  rescue:
    - name: Stop the change of this cluster
      ansible.builtin.set_fact:
        lvs_outcomes: "{{ lvs_outcomes + change_failure | lvs.cluster.change_outcomes('turn', inventory_hostname) }}"
