---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Show the verdict
  # After --check, an uninstall or the failure of every cluster there is nothing to judge, and only the texts are shown.
  lvs.cluster.cluster_verdict:
    step: "{{ 'verdict' if verdict_is_due else 'text' }}"
    expected: "{{ health_expected if verdict_is_due else {} }}"
    results: "{{ health_results }}"
    after_change: "{{ lvs_plan.has_changed | default(false) }}"
    baseline: "{{ health_baseline }}"
    ignore: "{{ health_ignored }}"
    partial: "{{ not health_strict | default(false) }}"
    required: "{{ health_strict | default(false) or (lvs_require_serving | default(false) | bool and not health_in_container | bool) }}"
    show:
      failure: "{{ lvs_plan.failure | default(health_failure | default('')) }}"
      notes: "{{ lvs_plan.notes | default([]) }}"
      advice: "{{ lvs_plan.advice | default({}) }}"
      is_strict: "{{ health_strict | default(false) }}"
  vars:
    verdict_is_due: "{{ lvs_plan.stage | default('verdict') == 'verdict' }}"
  run_once: true
