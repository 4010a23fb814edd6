---
# SPDX-License-Identifier: GPL-3.0-or-later
# The turn of a director in a rollback.
- name: Restore the previous revision
  lvs.cluster.director_commit:
    state: previous
    change: "{{ lvs_change_commit }}"
    watch: "{{ director_watch | default(omit) }}"
    confirm_within: "{{ director_confirm_within | default(omit) }}"
  register: lvs_committed

- name: Confirm the rollback of a master if clients are served
  ansible.builtin.include_role:
    name: lvs.cluster.director
    tasks_from: witness
  when: lvs_change_request.change.witnesses | length > 0
