---
# SPDX-License-Identifier: GPL-3.0-or-later
# The variables of the preflight and the verdict. They need site_check, the result of cluster_check.
# That check has read the inventory. `vars` of import_playbook are not in there, and may say something else.
health_expected: >-
  {{ site_check.expected if director_state | default('present') == hostvars[inventory_hostname].director_state | default('present')
  and (inventory_hostname not in site_check.directors or director_config | default(lvs_cluster | default(none))
  == hostvars[inventory_hostname].director_config | default(hostvars[inventory_hostname].lvs_cluster | default(none)))
  else {} }}
health_ignored: "{{ lvs_ignore_findings | default([]) }}"
health_ports: "{{ lvs_verify_ports | default([]) }}"
health_required: "{{ lvs_require_serving | default(false) | bool and health_verdict.dark | length > 0 }}"
# The preflight's report still holds for a real server that `site` has not changed.
health_unchanged_report: >-
  {{ health_probed.report | default({}) if director_inspection is undefined and real_server_settled is defined
  and not real_server_settled.changed else {} }}
