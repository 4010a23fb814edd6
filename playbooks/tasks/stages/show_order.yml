---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Show the order of the directors
  ansible.builtin.debug:
    msg: "{{ lvs_plan.text }}"
