---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Record the outcome
  ansible.builtin.set_fact:
    lvs_outcomes: "{{ lvs_outcomes + change_result | lvs.cluster.change_outcomes('turn', inventory_hostname) }}"
  vars:
    change_result:
      failed: true
      msg: "{{ ansible_failed_result.msg | default(ansible_failed_task.name, true) }}"
