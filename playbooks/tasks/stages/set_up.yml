---
# SPDX-License-Identifier: GPL-3.0-or-later
# The turn of a director that needs more than a new file.
- name: Run the role
  ansible.builtin.include_role:
    name: lvs.cluster.director
  when: not lvs_change_request.hands_over

- name: Run the role on a master, without its VIPs if its engine changes
  ansible.builtin.include_tasks: "{{ ansible_search_path[0] }}/upgrade_master.yml"
  when: lvs_change_request.hands_over

# The play ignores a lost connection, so the result is read back.
- name: Read the result of director_state
  lvs.cluster.director_info:
  register: lvs_left
  when: lvs_change_request.leaves
