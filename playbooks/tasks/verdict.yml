---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Show the result
  # After --check, an uninstall or the failure of every cluster there is nothing to judge, and only the texts are shown.
  lvs.cluster.cluster_verdict:
    step: "{{ 'verdict' if lvs_verdict_is_due else 'text' }}"
    expected: "{{ lvs_health_expected if lvs_verdict_is_due else {} }}"
    results: "{{ lvs_health_results }}"
    after_change: "{{ lvs_plan.has_changed | default(false) }}"
    baseline: "{{ lvs_health_baseline }}"
    ignore: "{{ lvs_health_ignored }}"
    partial: "{{ not lvs_health_strict | default(false) }}"
    required: "{{ lvs_health_strict | default(false) or (lvs_require_serving | default(false) | bool and not lvs_health_in_container | bool) }}"
    show:
      failure: "{{ lvs_plan.failure | default(lvs_health_failure | default('')) }}"
      notes: "{{ lvs_plan.notes | default([]) }}"
      advice: "{{ lvs_plan.advice | default({}) }}"
      is_strict: "{{ lvs_health_strict | default(false) }}"
  vars:
    lvs_verdict_is_due: "{{ lvs_plan.stage | default('verdict') == 'verdict' }}"
  run_once: true
