# SPDX-License-Identifier: GPL-3.0-or-later
# The cluster of `make demo`: that of the quick start, with persistence on request. inventory.yml has the same hosts without
# the peer link, as a text that earlier versions can play too.
# How the hosts are reached is in the lab's own inventory.ini.
all:
  vars:
    persistence_timeout: 0
    lvs_cluster:
      vip: 192.168.140.140
      services:
        - type: http
          real_servers: real_servers
          persistence_timeout: "{{ persistence_timeout | int or false }}"
  children:
    directors:
      hosts:
        d1: {lvs_address: 192.168.140.141}
        d2: {lvs_address: 192.168.140.143}
    real_servers:
      hosts:
        r1: {lvs_address: 192.168.140.137}
        r2: {lvs_address: 192.168.140.139}
