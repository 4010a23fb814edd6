---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Unpack the agent next to the one that runs
  lvs.cluster.agent_package:
    state: unpacked
  register: lvs_result
  ignore_errors: true # the director's turn tries again, and a failure there reverts its cluster

- name: Record the outcome
  ansible.builtin.set_fact:
    lvs_outcomes: "{{ lvs_outcomes + lvs_result | lvs.cluster.change_outcomes(lvs_plan.stage, inventory_hostname) }}"

- name: Plan the next stage
  ansible.builtin.import_tasks: plan.yml
