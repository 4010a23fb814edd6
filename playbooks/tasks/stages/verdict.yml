---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Compare the reports of the hosts
  lvs.cluster.cluster_verdict:
    expected: "{{ health_expected }}"
    results: "{{ health_results }}"
    after_change: "{{ lvs_plan.has_changed | default(false) }}"
    ignore: "{{ health_ignored }}"
    partial: "{{ not health_strict | default(false) }}"
    required: "{{ health_strict | default(false) or lvs_require_serving | default(false) | bool }}"
  register: health_verdict
  run_once: true

- name: Show the verdict
  ansible.builtin.assert:
    that: verdict_passes | bool
    success_msg: "{{ verdict_lines }}"
    fail_msg: "{{ ([verdict_failure] + verdict_lines) | select | join(health_newline) }}"
  vars:
    verdict_failure: "{{ lvs_plan.failure | default(health_failure | default('')) }}"
    verdict_lines: >-
      {{ health_verdict.lines + lvs_plan.notes | default([])
      + lvs_plan.advice | default({}) | dict2items | selectattr('key', 'in', health_verdict.dark) | map(attribute='value') | list }}
    verdict_passes: >-
      {{ not verdict_failure and (health_verdict.serves or not health_strict | default(false))
      and not (health_verdict.dark and lvs_require_serving | default(false) | bool) }}
  run_once: true
