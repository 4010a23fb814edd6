---
# SPDX-License-Identifier: GPL-3.0-or-later
# The role registers its result, and the planner decides what follows from a failure.
- name: Add the new settings of a real server
  ansible.builtin.import_role:
    name: lvs.cluster.real_server
    tasks_from: settle
  vars:
    real_server_phase: add
    real_server_clusters: "{{ lvs_change_request.clusters }}"
    real_server_only: "{{ lvs_change_request.only or [] }}"
  ignore_errors: true # noqa: ignore-errors

- name: Record the outcome
  ansible.builtin.set_fact:
    lvs_outcomes: "{{ lvs_outcomes + lvs_real_server_settled | lvs.cluster.change_outcomes(lvs_plan.stage, inventory_hostname) }}"
