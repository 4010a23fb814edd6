---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Record the result
  ansible.builtin.set_fact:
    lvs_judged:
      token: "{{ director_inspection.token | default('') }}"
      is_final: "{{ director_inspection is defined and hostvars | lvs.cluster.change_plan(groups, 'is_final') }}"
