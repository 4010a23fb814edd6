# SPDX-License-Identifier: GPL-3.0-or-later
# The demo's cluster with a tracked script. Tests change it by the variables at the top.
all:
  vars:
    instance: {}
    globals: {}
    grouped: false
    servers: real_servers
    weight: 1
    check: exit 0
    director_scripts:
      - {dest: /etc/keepalived/check.sh, content: "#!/bin/sh\n{{ check }}\n"}
      - {dest: /etc/keepalived/peer.key, content: made-up-key-0123456789abcdef0123, mode: "0600"}
    usual_instance:
      name: V
      interface: eth0
      virtual_router_id: 51
      virtual_ipaddress: [192.168.140.140/24]
      track_script: [check]
    second_instance: {name: W, interface: eth0, virtual_router_id: 61, virtual_ipaddress: [192.168.140.160/24]}
    lvs_cluster:
      global_defs: "{{ {'enable_script_security': true, 'script_user': 'root'} | combine(globals) }}"
      vrrp_scripts:
        - {name: check, script: "{{ check_path | default('/etc/keepalived/check.sh') }}", interval: 2, timeout: 8}
      vrrp_sync_groups: "{{ [{'name': 'G', 'group': ['V', 'W']}] if grouped else [] }}"
      vrrp_instances: "{{ [usual_instance | combine(instance)] + ([second_instance] if grouped else []) }}"
      virtual_servers:
        - address: "{{ service_address | default('192.168.140.140') }}"
          port: "{{ service_port | default(80) }}"
          protocol: "{{ service_protocol | default('TCP') }}"
          lvs_method: "{{ service_method | default('DR') }}"
          lvs_sched: wrr
          weight: "{{ weight }}"
          real_servers: "{{ servers }}"
          TCP_CHECK: "{{ {'connect_timeout': 10} | combine(service_check | default({})) }}"
  children:
    directors:
      hosts:
        d1: {lvs_address: 192.168.140.141}
        d2: {lvs_address: 192.168.140.143}
    real_servers:
      hosts:
        r1: {lvs_address: 192.168.140.137}
        r2: {lvs_address: 192.168.140.139}
