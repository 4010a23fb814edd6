---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Examine the host
  lvs.cluster.cluster_probe:
    expected: "{{ health_expected }}"
    ports: "{{ health_ports }}"
    modules: "{{ director_kernel_modules | default(omit) }}"
    wait: "{{ health_changed }}"
  register: health_probed
