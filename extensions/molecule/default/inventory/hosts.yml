---
# SPDX-License-Identifier: GPL-3.0-or-later
all:
  children:
    directors:
      hosts:
        d1: {priority: 101}
        d2: {priority: 100}
      vars:
        director_service_manager: none
        director_kernel_modules: []
        director_config: |
          global_defs {
              router_id {{ inventory_hostname }}
          }
          vrrp_instance VI_1 {
              state BACKUP
              interface eth0
              virtual_router_id 51
              priority {{ priority }}
              advert_int 1
              virtual_ipaddress {
                  {{ vip }}
              }
          }
    real_servers:
      hosts:
        r1:
        r2:
      vars:
        real_server_virtual_ipaddress: ["{{ vip }}"]
  vars:
    vip: 10.99.0.100
    addresses: {d1: 10.99.0.1, d2: 10.99.0.2, r1: 10.99.0.11, r2: 10.99.0.12}
    ansible_connection: local
    ansible_python_interpreter: >-
      {{ '/usr/bin/python3' if inventory_hostname == 'localhost'
         else lookup('env', 'MOLECULE_EPHEMERAL_DIRECTORY') ~ '/' ~ inventory_hostname ~ '/python3' }}
