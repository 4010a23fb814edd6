---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Examine the hosts
  ansible.builtin.import_tasks: probe.yml

- name: Compare the services before and after the change
  lvs.cluster.cluster_verdict:
    step: change
    expected: "{{ health_expected }}"
    results: "{{ dict(ansible_play_hosts | zip(ansible_play_hosts | map('extract', hostvars, 'health_probed'))) }}"
    baseline: "{{ health_preflight.baseline | default({}) }}"
    directors: "{{ hostvars | lvs.cluster.change_plan(groups, 'changed') }}"
    ignore: "{{ health_ignored }}"
  register: health_compared
  run_once: true

- name: Keep or reject the change
  ansible.builtin.include_tasks: "{{ 'reject.yml' if inventory_hostname in health_compared.to_revert else 'keep.yml' }}"
