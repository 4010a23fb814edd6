---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Show the forecast
  lvs.cluster.cluster_verdict:
    step: text
    expected: {}
    results: {}
    show:
      notes: "{{ lvs_plan.forecast }}"
