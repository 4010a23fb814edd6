---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Restore the previous revision
  lvs.cluster.director_commit:
    state: previous
    change: "{{ lvs_change_commit }}"
    watch: "{{ director_watch | default(omit) }}"
    confirm_within: "{{ director_confirm_within | default(omit) }}"
  register: lvs_result
  ignore_errors: true # the planner decides what follows

- name: Record the outcome
  ansible.builtin.set_fact:
    lvs_outcomes: "{{ lvs_outcomes + lvs_result | lvs.cluster.change_outcomes(lvs_plan.stage, inventory_hostname) }}"
