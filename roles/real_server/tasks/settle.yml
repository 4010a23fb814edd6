---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Apply the settings for real_server_state
  lvs.cluster.real_server:
    derive: "{{ real_server_virtual_ipaddress | length == 0 and real_server_clusters is not defined }}"
    name: "{{ real_server_name }}"
    virtual_ipaddress: "{{ real_server_virtual_ipaddress }}"
    clusters: "{{ omit if real_server_virtual_ipaddress else real_server_clusters | default(omit) }}"
    lvs_method: "{{ real_server_lvs_method }}"
    route: "{{ real_server_route }}"
    firewall: "{{ real_server_firewall }}"
    tunnel_mtu: "{{ real_server_tunnel_mtu | default(omit) }}"
    phase: "{{ real_server_phase }}"
    only: "{{ real_server_only | default(omit, true) }}"
    load_agent: "{{ real_server_load_agent_settings if real_server_load_agent | bool else omit }}"
    service_manager: "{{ real_server_service_manager }}"
    state: "{{ real_server_state }}"
    unchanged: "{{ real_server_unchanged | default(omit, true) }}"
  register: lvs_real_server_settled
