---
# SPDX-License-Identifier: GPL-3.0-or-later
# The end of a play that has no verdict.
- name: Report the result
  ansible.builtin.assert:
    that: lvs_plan.failure | length == 0
    success_msg: "{{ lvs_plan.notes or 'done' }}"
    fail_msg: "{{ ([lvs_plan.failure] + lvs_plan.notes) | join(health_newline) }}"
