---
# SPDX-License-Identifier: GPL-3.0-or-later
# For playbooks that skip a director that needs no change. It changes nothing.
# lvs_director_known is the result of cluster_check for this director. A playbook sets it if it has checked all directors at
# once; without it, the description is read here. lvs_director_earlier is what the preflight has already found.
- name: Check whether the director needs a change
  lvs.cluster.director_drift_info:
    description: "{{ omit if lvs_director_known is defined or director_state != 'present' else lvs_director_description }}"
    digest: "{{ lvs_director_known.digest | default(omit) }}"
    needs: "{{ lvs_director_known.needs | default(omit) }}"
    version: "{{ lvs_director_known.version | default(omit) }}"
    revision: "{{ lvs_director_known.revision | default(omit) }}"
    state: "{{ director_state }}"
    engine: "{{ director_engine }}"
    modules: "{{ director_kernel_modules | default(omit) }}"
    sysctls: "{{ director_sysctls }}"
    conn_tab_bits: "{{ director_conn_tab_bits | default(omit) }}"
    firewall: "{{ director_firewall }}"
    service_manager: "{{ director_service_manager }}"
    scripts: "{{ director_scripts }}"
    earlier: "{{ lvs_director_earlier | default(omit) }}"
  register: lvs_inspection
