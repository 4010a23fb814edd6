---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Examine the host
  lvs.cluster.cluster_health_info:
    expected: "{{ health_expected }}"
    engine: "{{ director_engine | default('agent') }}"
    version: "{{ site_check.directors[inventory_hostname].version | default(omit) }}"
    ports: "{{ health_ports }}"
    modules: "{{ director_kernel_modules | default(omit) }}"
    requests: running
    real_server: "{{ health_real_server | default(omit) }}"
  register: health_probed

- name: Check that the play can succeed
  lvs.cluster.cluster_verdict:
    step: preflight
    expected: "{{ health_expected }}"
    results: "{{ dict(ansible_play_hosts | zip(ansible_play_hosts | map('extract', hostvars, 'health_probed'))) }}"
    ignore: "{{ health_ignored }}"
  register: health_preflight
  run_once: true
