---
# SPDX-License-Identifier: GPL-3.0-or-later
# The first task is that of examine.yml, because ansible-core 2.16 cannot import below a templated include.
- name: Examine the host
  lvs.cluster.cluster_health_info:
    expected: "{{ health_expected }}"
    version: "{{ site_check.directors[inventory_hostname].version | default(omit) }}"
    ports: "{{ health_ports }}"
    modules: "{{ director_kernel_modules | default(omit) }}"
    requests: expected
    wait: true
  register: health_probed
  ignore_errors: true # a broken host must not prevent a revert; the verdict names it

- name: Compare the services before and after the change
  lvs.cluster.cluster_verdict:
    step: change
    expected: "{{ health_expected }}"
    results: "{{ health_results }}"
    baseline: "{{ health_baseline }}"
    directors: "{{ lvs_plan.changed }}"
    ignore: "{{ health_ignored }}"
    warned: "{{ health_warnings }}"
    partial: true
  register: health_compared
  run_once: true

- name: Keep the change, or prepare its revert
  ansible.builtin.include_tasks: >-
    {{ ansible_search_path[0] }}/{{ ('plan_once' if change_is_planned_once else 'next') if health_compared.rejections else 'idle' }}.yml
