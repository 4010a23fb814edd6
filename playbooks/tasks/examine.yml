---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Examine the hosts
  ansible.builtin.import_tasks: probe.yml

- name: Report the verdict
  ansible.builtin.import_tasks: verdict.yml
