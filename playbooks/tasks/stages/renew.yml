---
# SPDX-License-Identifier: GPL-3.0-or-later
# plugins/plugin_utils/change/renewal.py says when the preflight is not enough.
- name: Send requests before the change
  lvs.cluster.cluster_health_info:
    expected: "{{ lvs_plan.wanted }}"
    host: "{{ item }}"
    version: "{{ lvs_checked.directors[item].version | default(omit) }}"
    ports: "{{ lvs_health_ports }}"
    modules: "{{ hostvars[item].director_kernel_modules | default(omit) }}"
    requests: running
  loop: "{{ lvs_change_request.hosts | list }}"
  delegate_to: "{{ item }}"
  register: lvs_health_again
  vars:
    lvs_query: warn
  ignore_errors: true # a dead host is no witness

- name: Record which services work
  lvs.cluster.cluster_verdict:
    step: baseline
    expected: "{{ lvs_plan.wanted }}"
    results: >-
      {{ dict(lvs_plan.examined | zip(lvs_plan.examined | map('extract', hostvars, 'lvs_health_first')))
      | combine(dict(lvs_change_sent | map(attribute='item') | zip(lvs_change_sent))) }}
    ignore: "{{ lvs_health_ignored }}"
    warned: "{{ lvs_health_warnings }}"
    partial: true
  vars:
    lvs_change_sent: "{{ lvs_health_again.results | selectattr('measurements', 'defined') | list }}"
  register: lvs_health_renewed
  run_once: true

- name: Plan the next stage
  ansible.builtin.import_tasks: plan.yml
