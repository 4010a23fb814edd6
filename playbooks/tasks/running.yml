---
# SPDX-License-Identifier: GPL-3.0-or-later
# The verdict on directors that run another revision than the description, as after a rollback.
- name: Find what the directors run
  ansible.builtin.import_tasks: describe.yml

- name: Examine the hosts and report
  ansible.builtin.import_tasks: examine.yml
  vars:
    health_expected: "{{ lvs_running_clusters }}"
