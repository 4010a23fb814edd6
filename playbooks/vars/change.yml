---
# SPDX-License-Identifier: GPL-3.0-or-later
# What lvs_plan asks of this host. plugins/plugin_utils/change/stage_requests.py describes the requests.
lvs_change_stage: "{{ lvs_plan.stage if inventory_hostname in lvs_plan.requests else 'none' }}"
lvs_change_request: "{{ lvs_plan.requests[inventory_hostname] | default({}) }}"
lvs_change_settle:
  token: "{{ lvs_inspection.token }}"
  version: "{{ lvs_inspection.version | default('') if lvs_plan.stage == 'reread' else '' }}"
  release: "{{ lvs_change_request.release }}"
  wanted: "{{ lvs_change_request.wanted }}"
lvs_change_wait:
  token: "{{ lvs_inspection.token }}"
  version: "{{ lvs_inspection.version | default('') }}"
lvs_change_commit: >-
  {{ lvs_change_request.change | combine({'token': lvs_inspection.token, 'version': lvs_inspection.version | default(''),
  'returns_rejection': true}) }}
lvs_change_failure: # in the rescue of a turn
  failed: true
  lost: "{{ ansible_failed_result.lost | default(false) }}"
  msg: "{{ ansible_failed_result.msg | default(ansible_failed_task.name, true) }}"
  diff: "{{ ansible_failed_result.diff | default({}) }}"

# For the turn of a master in `upgrade`.
lvs_upgrade_cluster: "{{ lvs_checked.clusters.values() | select('contains', inventory_hostname) | flatten }}"
lvs_upgrade_moves_vips: "{{ lvs_upgrade_successors.moves | length > 0 }}"
