---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Compare the reports of the hosts
  lvs.cluster.cluster_verdict:
    expected: "{{ health_expected }}"
    results: "{{ dict(ansible_play_hosts | zip(ansible_play_hosts | map('extract', hostvars, 'health_probed'))) }}"
    after_change: "{{ health_changed }}"
    ignore: "{{ health_ignored }}"
  register: health_verdict
  run_once: true

- name: Show the verdict
  ansible.builtin.debug:
    msg: "{{ health_verdict.lines + (health_advice | default([]) if health_verdict.dark else []) }}"
  failed_when: health_required | bool or (health_strict | default(false) and not health_verdict.serves)
  run_once: true
