# SPDX-License-Identifier: GPL-3.0-or-later
# The LVS-DR example of the handbooks. How the four hosts are reached is in the lab's own inventory.ini.
all:
  vars:
    vip: 192.168.140.140
    persistence_timeout: 50
  children:
    directors:
      hosts:
        d1: {vrrp_state: MASTER, vrrp_priority: 101}
        d2: {vrrp_state: BACKUP, vrrp_priority: 100}
      vars:
        director_config: |
          global_defs {
              router_id {{ inventory_hostname }}
          }
          vrrp_instance VI_1 {
              state {{ vrrp_state }}
              interface eth0
              virtual_router_id 51
              priority {{ vrrp_priority }}
              advert_int 1
              authentication {
                  auth_type PASS
                  auth_pass 1111
              }
              virtual_ipaddress {
                  {{ vip }}
              }
          }
          virtual_server {{ vip }} 80 {
              delay_loop 6
              lb_algo wrr
              lb_kind DR
          {% if persistence_timeout | int %}
              persistence_timeout {{ persistence_timeout }}
          {% endif %}
              protocol TCP
          {% for address in ['192.168.140.137', '192.168.140.139'] %}
              real_server {{ address }} 80 {
                  weight 1
                  TCP_CHECK {
                      connect_timeout 10
                  }
              }
          {% endfor %}
          }
    real_servers:
      hosts:
        r1:
        r2:
      vars:
        real_server_virtual_ipaddress: ["{{ vip }}"]
