---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Find what the directors run
  ansible.builtin.import_tasks: ../describe.yml

- name: Plan the next stage
  ansible.builtin.import_tasks: plan.yml
