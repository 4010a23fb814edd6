---
# SPDX-License-Identifier: GPL-3.0-or-later
# The role registers its result, and the planner decides what follows from a failure.
- name: Add the new settings of a real server, or remove the old ones
  ansible.builtin.import_role:
    name: lvs.cluster.real_server
    tasks_from: settle
  vars:
    real_server_phase: "{{ 'add' if lvs_plan.stage == 'prepare' else 'remove' }}"
    real_server_clusters: "{{ change_request.clusters }}"
    real_server_only: "{{ change_request.only or [] }}"
  ignore_errors: true # noqa: ignore-errors

- name: Record the outcome
  ansible.builtin.set_fact:
    lvs_outcomes: "{{ lvs_outcomes + change_result | lvs.cluster.change_outcomes(lvs_plan.stage, inventory_hostname) }}"
  vars:
    change_result: "{{ real_server_settled | combine({'leaves': real_server_state | default('present') == 'absent'}) }}"
