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
    - name: Record the failure
      ansible.builtin.include_tasks: failed_turn.yml
