---
# SPDX-License-Identifier: GPL-3.0-or-later
# The planner must know what the tags leave out, so only these two tasks have them.
- name: Include the directors
  ansible.builtin.set_fact:
    lvs_changes_directors: true
  run_once: true
  tags: directors

- name: Include the real servers
  ansible.builtin.set_fact:
    lvs_changes_servers: true
  run_once: true
  tags: real_servers
