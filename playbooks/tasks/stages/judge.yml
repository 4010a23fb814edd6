---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Examine the hosts
  ansible.builtin.include_tasks: examine.yml # ansible-core 2.16 cannot import below a templated include

- name: Compare the services before and after the change
  lvs.cluster.cluster_verdict:
    step: change
    expected: "{{ health_expected }}"
    results: "{{ health_results }}"
    baseline: "{{ health_preflight.baseline | default({}) }}"
    directors: "{{ lvs_plan.changed }}"
    ignore: "{{ health_ignored }}"
    partial: true
  register: health_compared
  run_once: true
