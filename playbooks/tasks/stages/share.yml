---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Read the drains and weights of the other directors
  lvs.cluster.director_ledger:
  loop: "{{ lvs_change_request.hosts | list }}"
  delegate_to: "{{ item }}"
  register: lvs_ledgers
  vars:
    lvs_query: warn
  ignore_errors: true # a dead director stops no other

- name: Merge the drains and weights
  lvs.cluster.director_ledger:
    others: "{{ lvs_ledgers.results | selectattr('ledger', 'defined') | map(attribute='ledger') | list }}"
  register: lvs_result
  ignore_errors: true # the report names it

- name: Record the outcome
  ansible.builtin.set_fact:
    lvs_outcomes: "{{ lvs_outcomes + lvs_result | lvs.cluster.change_outcomes(lvs_plan.stage, inventory_hostname) }}"

- name: Plan the next stage
  ansible.builtin.import_tasks: plan.yml
