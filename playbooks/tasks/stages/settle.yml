---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Finish or revert what is pending
  lvs.cluster.director_commit:
    state: settled
    change:
      token: "{{ director_inspection.token }}"
      version: "{{ director_inspection.version | default('') if lvs_plan.stage == 'reread' else '' }}"
      release: "{{ change_request.release }}"
      wanted: "{{ change_request.wanted }}"
  register: lvs_result
  ignore_errors: true # the planner decides what follows

- name: Record the outcome
  ansible.builtin.set_fact:
    lvs_outcomes: "{{ lvs_outcomes + lvs_result | lvs.cluster.change_outcomes(lvs_plan.stage, inventory_hostname) }}"
