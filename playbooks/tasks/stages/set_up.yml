---
# SPDX-License-Identifier: GPL-3.0-or-later
# The turn of a director that needs more than a new file.
- name: Move the VIPs of a master away before its engine changes
  ansible.builtin.include_tasks: "{{ ansible_search_path[0] }}/hand_over.yml"
  when: lvs_change_request.hands_over

- name: Run the role, unless clients have failed at the successor
  ansible.builtin.include_role:
    name: lvs.cluster.director
  when: lvs_committed.rejection is undefined

- name: Let the VIPs return
  ansible.builtin.include_tasks: "{{ ansible_search_path[0] }}/hand_back.yml"
  when: lvs_change_request.hands_over

# The play ignores a lost connection, so the result is read back.
- name: Read the result of director_state
  lvs.cluster.director_info:
  register: lvs_left
  when: lvs_change_request.leaves
