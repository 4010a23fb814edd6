---
# SPDX-License-Identifier: GPL-3.0-or-later
# What lvs_plan asks of this host. plugins/plugin_utils/change/stage_requests.py describes the requests.
change_stage: "{{ lvs_plan.stage if inventory_hostname in lvs_plan.requests else 'none' }}"
change_request: "{{ lvs_plan.requests[inventory_hostname] | default({}) }}"
change_settle:
  token: "{{ director_inspection.token }}"
  version: "{{ director_inspection.version | default('') if lvs_plan.stage == 'reread' else '' }}"
  release: "{{ change_request.release }}"
  wanted: "{{ change_request.wanted }}"
change_commit: >-
  {{ change_request.change | combine({'token': director_inspection.token, 'version': director_inspection.version | default(''),
  'returns_rejection': true}) }}
change_failure: # in the rescue of a turn
  failed: true
  lost: "{{ ansible_failed_result.lost | default(false) }}"
  msg: "{{ ansible_failed_result.msg | default(ansible_failed_task.name, true) }}"
  diff: "{{ ansible_failed_result.diff | default({}) }}"

# For the handover in `upgrade`.
upgrade_agent: /usr/local/sbin/lvs-agent # the full path, because sudo's secure_path may not contain the directory
upgrade_cluster: "{{ site_check.clusters.values() | select('contains', inventory_hostname) | flatten }}"
upgrade_takeovers: "{{ upgrade_handover.moves | selectattr('command', 'eq', 'takeover') | list }}"
upgrade_witnesses: "{{ change_request.change.witnesses }}"
