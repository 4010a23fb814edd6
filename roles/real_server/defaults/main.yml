---
# SPDX-License-Identifier: GPL-3.0-or-later
real_server_name: default
real_server_virtual_ipaddress: []
real_server_lvs_method: DR
real_server_route: policy
real_server_firewall: auto
real_server_phase: all
real_server_load_agent: false
real_server_load_agent_settings: {}
real_server_service_manager: "{{ 'container' if lvs_container | default(false) | bool else 'systemd' }}"
real_server_state: present
