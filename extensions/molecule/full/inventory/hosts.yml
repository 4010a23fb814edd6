---
# SPDX-License-Identifier: GPL-3.0-or-later
all:
  children:
    directors:
      hosts:
        d1: {lvs_address: 192.168.140.141}
        d2: {lvs_address: 192.168.140.143}
    real_servers:
      hosts:
        r1: {lvs_address: 192.168.140.137}
        r2: {lvs_address: 192.168.140.139}
  vars:
    vip: 192.168.140.140
    # Where the guests are kept: short, as ssh's sockets are in it.
    lab: "{{ lookup('env', 'LVS_LAB') | default(lookup('env', 'MOLECULE_PROJECT_DIRECTORY') ~ '/.cache/lab', true) }}"
    ansible_host: "{{ inventory_hostname }}{{ '' if inventory_hostname == 'localhost' else '.lab.invalid' }}"
    ansible_connection: "{{ 'local' if inventory_hostname == 'localhost' else 'ssh' }}"
    ansible_user: root
    ansible_pipelining: true
    ansible_ssh_args: "-F {{ lab }}/ssh_config"
    ansible_python_interpreter: /usr/bin/python3
    # What the scenario starts on the real servers, and how it asks as a client.
    full_web_unit: web
    full_client: ["{{ lookup('env', 'MOLECULE_PROJECT_DIRECTORY') }}/tests/lab/hosts/lab", exec]
    lvs_protect_services: true
    lvs_cluster:
      vrrp_instances:
        - name: VI_1
          interface: eth0
          virtual_router_id: 51
          virtual_ipaddress: ["{{ vip }}/24"]
      virtual_servers:
        - address: "{{ vip }}"
          port: 80
          protocol: TCP
          lvs_sched: rr
          lvs_method: DR
          delay_loop: 3
          real_servers: real_servers
          TCP_CHECK: {connect_timeout: 3}
