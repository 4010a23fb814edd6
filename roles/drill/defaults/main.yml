---
# SPDX-License-Identifier: GPL-3.0-or-later
# meta/argument_specs.yml describes each variable.
drill_confirm: ""
drill_confirmed_by: []
drill_directors: "{{ groups[lvs_directors_group | default('directors')] | default([]) }}"
drill_real_servers: "{{ groups[lvs_real_servers_group | default('real_servers')] | default([]) }}"
drill_probe_host: "{{ (groups['drill_probes'] | default([]))[0] | default('') }}"
drill_probe_interface: "{{ (hostvars[drill_probe_host] if drill_probe_host in hostvars else {}).drill_probe_interface | default('') }}"
drill_probe_address: "{{ (hostvars[drill_probe_host] if drill_probe_host in hostvars else {}).drill_probe_address | default('') }}"
drill_interface: "{{ (lvs_drill_seen | default({})).view.interface | default('') }}"
drill_port: 80
drill_protocol: http
drill_path: /
drill_virtualhost: ""
drill_name_header: ""
drill_interval: 0.01
drill_udp_port: 0
drill_mark_port: 8749
drill_engine: "{{ director_engine | default('agent') }}"
drill_real_server_unit: nginx
drill_service_unit: haproxy
drill_target: ""
drill_hold: 10
drill_before: 3
drill_after: 8
drill_abort_after: 30
drill_window: ""
drill_allowed_findings: []
drill_allowed_macs: []
drill_gateways: {}
drill_route_to: "{{ drill_probe_address }}"
drill_dest: "{{ '.' | realpath }}/drill-reports"
drill_extra_scenarios: {}
