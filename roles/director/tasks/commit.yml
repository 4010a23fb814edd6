---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Apply the revision and watch the result
  lvs.cluster.director_commit:
    description: "{{ lvs_director_description }}"
    engine: "{{ director_engine }}"
    host:
      scripts: "{{ director_scripts }}"
      modules: "{{ director_kernel_modules | default(omit) }}"
      sysctls: "{{ director_sysctls }}"
      conn_tab_bits: "{{ director_conn_tab_bits | default(omit) }}"
      firewall: "{{ director_firewall }}"
    change: "{{ lvs_director_change | default({}) }}"
    watch: "{{ director_watch }}"
    confirm_within: "{{ director_confirm_within }}"
  register: lvs_committed
