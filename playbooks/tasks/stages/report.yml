---
# SPDX-License-Identifier: GPL-3.0-or-later
# The end of a play that has no verdict.
- name: Report the result
  lvs.cluster.cluster_verdict:
    step: text
    expected: {}
    results: {}
    show:
      failure: "{{ lvs_plan.failure }}"
      notes: "{{ lvs_plan.notes }}"
