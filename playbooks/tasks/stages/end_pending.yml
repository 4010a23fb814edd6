---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: End the change of an interrupted play
  ansible.builtin.include_tasks: settle.yml

- name: Inspect the director again
  ansible.builtin.include_tasks: "../{{ change_inspection }}.yml"
