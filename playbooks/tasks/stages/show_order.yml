---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Show the order of the directors
  lvs.cluster.cluster_verdict:
    step: text
    expected: {}
    results: {}
    show:
      notes: "{{ lvs_plan.text.splitlines() }}"
      warnings: "{{ lvs_plan.warnings }}"
