# SPDX-License-Identifier: GPL-3.0-or-later
# A floating IPv6 address on three directors, with a tracked script. Tests change it by the variables at the top.
all:
  vars:
    address: fd00:7::100
    router_id: 51
    check: exit 0
    script: {}
    director_scripts:
      - {dest: /etc/keepalived/check.sh, content: "#!/bin/sh\n{{ check }}\n"}
    usual_script: {name: check, script: /etc/keepalived/check.sh, interval: 3}
    lvs_verify_ports: [80]
    lvs_cluster:
      global_defs: {enable_script_security: true, script_user: root}
      vrrp_scripts: ["{{ usual_script | combine(script) }}"]
      vrrp_instances:
        - name: V
          interface: eth0
          virtual_router_id: "{{ router_id }}"
          virtual_ipaddress: ["{{ address }}/64"]
          track_script: [check]
  children:
    directors:
      hosts:
        d1: {lvs_address: 10.7.0.1}
        d2: {lvs_address: 10.7.0.2}
        d3: {lvs_address: 10.7.0.3}
