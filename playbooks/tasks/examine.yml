---
# SPDX-License-Identifier: GPL-3.0-or-later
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
