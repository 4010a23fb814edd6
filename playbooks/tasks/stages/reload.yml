---
# SPDX-License-Identifier: GPL-3.0-or-later
# The turn of a director that needs only a new file. The planner reads its outcome from director_committed.
- name: Change the director
  vars:
    director_change: "{{ change_commit | combine({'preview': director_inspection.preview | default(none)}) }}"
  block:
    - name: Apply the revision
      ansible.builtin.import_role:
        name: lvs.cluster.director
        tasks_from: commit
  rescue:
    - name: Stop the change of this cluster
      ansible.builtin.set_fact:
        lvs_outcomes: "{{ lvs_outcomes + change_failure | lvs.cluster.change_outcomes('turn', inventory_hostname) }}"
