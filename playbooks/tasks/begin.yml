---
# SPDX-License-Identifier: GPL-3.0-or-later
# Forgets the results of an earlier playbook in the same run. plugins/plugin_utils/change/results.py lists the variables.
- name: Begin the records
  ansible.builtin.set_fact:
    lvs_change:
      kind: "{{ lvs_change_kind }}"
      time: "{{ now().timestamp() }}"
      clusters: "{{ lvs_clusters | default([]) }}"
      revision: "{{ rollback_revision | default('') }}"
      is_check_mode: "{{ ansible_check_mode }}"
      is_protected: "{{ hostvars[inventory_hostname].lvs_protect_services is undefined and lvs_protect_services | default(false) | bool }}"
      lvs_strict: "{{ hostvars[inventory_hostname].lvs_strict is undefined and lvs_strict | default(false) | bool }}"
      lvs_accept_forecast: "{{ hostvars[inventory_hostname].lvs_accept_forecast is undefined and lvs_accept_forecast | default(false) | bool }}"
      accepted: "{{ lvs_accept_regressions | default([]) if hostvars[inventory_hostname].lvs_accept_regressions is undefined else [] }}"
    lvs_changes_directors: false
    lvs_changes_servers: false
    lvs_lacks_nft: false
    lvs_outcomes: []
    lvs_plan: {}
    lvs_left: {}
    lvs_health_first: {}
    lvs_health_probed: {}
    lvs_health_preflight: {}
    lvs_health_again: {}
    lvs_health_renewed: {}
    lvs_health_compared: {}
    lvs_inspection: {}
    lvs_committed: {}
    lvs_director_written: {}
  run_once: true
