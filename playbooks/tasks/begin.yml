---
# SPDX-License-Identifier: GPL-3.0-or-later
# Forgets the results of an earlier playbook in the same run. plugins/plugin_utils/change/results.py lists the variables.
- name: Begin the records
  ansible.builtin.set_fact:
    lvs_change:
      kind: "{{ change_kind }}"
      time: "{{ now().timestamp() }}"
      clusters: "{{ lvs_clusters | default([]) }}"
      is_check_mode: "{{ ansible_check_mode }}"
      is_protected: "{{ hostvars[inventory_hostname].lvs_protect_services is undefined and lvs_protect_services | default(false) | bool }}"
      accepted: "{{ lvs_accept_regressions | default([]) if hostvars[inventory_hostname].lvs_accept_regressions is undefined else [] }}"
    lvs_changes_directors: false
    lvs_changes_servers: false
    lvs_outcomes: []
    lvs_plan: {}
    lvs_left: {}
    health_first: {}
    health_probed: {}
    health_preflight: {}
    health_again: {}
    health_renewed: {}
    health_compared: {}
    director_inspection: {}
    director_committed: {}
    director_written: {}
  run_once: true
