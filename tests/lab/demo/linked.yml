# SPDX-License-Identifier: GPL-3.0-or-later
# The cluster of `make demo`: that of the quick start, with persistence on request. inventory.yml has the same hosts without
# the peer link, as a text that earlier versions can play too.
# How the hosts are reached is in the lab's own inventory.ini.
all:
  vars:
    persistence_timeout: 0
    lvs_cluster:
      peer_link: true
      vrrp_instances:
        - name: VI_1
          interface: eth0
          virtual_router_id: 51
          version: 3
          advert_int: "{{ 1 if director_engine | default('agent') == 'keepalived' else 0.2 }}"
          virtual_ipaddress: [192.168.140.140/24]
      virtual_servers:
        - address: 192.168.140.140
          port: 80
          protocol: TCP
          lvs_sched: mh
          mh_port: "{{ not persistence_timeout | int }}"
          mh_fallback: true
          sloppy_tcp: true
          lvs_method: DR
          persistence_timeout: {by_director: {others: "{{ persistence_timeout | int or none }}"}}
          real_servers: real_servers
          delay_loop: 1
          delay_before_retry: 0.2
          TCP_CHECK: {connect_timeout: 1}
          HTTP_GET: {url: [{path: /}]}
          inhibit_on_failure: true
          redispatch: true
          fail_open: true
  children:
    directors:
      hosts:
        d1: {lvs_address: 192.168.140.141}
        d2: {lvs_address: 192.168.140.143}
    real_servers:
      hosts:
        r1: {lvs_address: 192.168.140.137}
        r2: {lvs_address: 192.168.140.139}
