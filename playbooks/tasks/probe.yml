---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Examine the host
  lvs.cluster.cluster_health_info:
    expected: "{{ health_expected }}"
    version: "{{ site_check.directors[inventory_hostname].version | default(omit) }}"
    ports: "{{ health_ports }}"
    modules: "{{ director_kernel_modules | default(omit) }}"
    requests: expected
  register: health_probed
