---
# SPDX-License-Identifier: GPL-3.0-or-later
# The variables of the preflight and the verdict.
health_baseline: "{{ health_preflight.baseline | default({}) | combine(health_renewed.baseline | default({})) }}"
health_expected: "{{ lvs_running_clusters if lvs_change.kind == 'rollback' else site_check.expected }}"
health_in_container: "{{ lvs_container | default(false) }}"
health_ignored: "{{ lvs_ignore_findings | default([]) }}"
health_ports: "{{ lvs_verify_ports | default([]) }}"
health_warnings: "{{ [] if lvs_change.kind == 'rollback' else site_check.warned | default([]) }}"
health_newline: "\n"
health_hosts: "{{ lvs_plan.hosts | default(ansible_play_hosts) }}"
health_kept: "{{ lvs_plan.kept | default([]) }}" # real servers whose first report still holds
health_results: >-
  {{ dict(health_hosts | zip(health_hosts | map('extract', hostvars, lvs_plan.reports | default('health_probed'))))
  | combine(dict(health_kept | zip(health_kept | map('extract', hostvars, 'health_first')))) }}
