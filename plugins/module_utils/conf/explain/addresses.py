# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Explanations of the findings about virtual addresses, their announcement to routers, and unicast peers."""

from __future__ import annotations

CATALOGUE = r"""
@ no-addresses
The instance has no addresses, so its master serves nothing. If that is intended, set no_virtual_ipaddress.
  vrrp_instance VI_1 {
      ... interface and VRID
+     ... VIP
  }

@ unusable-address
This address cannot be a VIP, because it is unspecified, loopback, multicast or broadcast.
  vrrp_instance VI_1 {
+     interface eth0
      virtual_router_id 51
      virtual_ipaddress {
-         127.0.0.1
+         10.0.0.1
      }
  }

@ family-mismatch
The list contains IPv4 and IPv6 addresses, but only one family is possible there, because an advert carries only
one family. Put the other addresses into virtual_ipaddress_excluded or into an instance of their own. keepalived
skips the addresses that do not fit.
  vrrp_instance VI_1 {
-     virtual_router_id 51
+     virtual_router_id 52
      virtual_ipaddress {
          10.0.0.1
-         fe80::1
      }
  }

@ not-link-local
The first address in an IPv6 advert must be a link-local address (RFC 9568 section 5.2.9).
  vrrp_instance VI_1 {
-     virtual_router_id 51
+     virtual_router_id 52
      interface eth0
      virtual_ipaddress {
+         fe80::1
          2001:db8::1
      }
  }

@ address-is-source
With DR and TUN, the real servers have the VIP themselves. If an IPv6 address has the prefix length of
its network, the director may use it as its source address (RFC 6724 section 5; among several, the newest one). The
responses of the real servers to health checks then never leave the real servers, and all of them go down at the
first takeover. With /128, both engines mark the address as deprecated, so that it is never used as a source. For
other prefix lengths, preferred_lft 0 does the same.
  vrrp_instance VI_1 {
      ... interface and VRID
      virtual_ipaddress {
          fe80::51
-         2001:db8::80/64
+         2001:db8::80
      }
  }
  virtual_server 2001:db8::80 80 {
      lvs_sched rr
      lvs_method DR
      protocol TCP
      real_server 2001:db8::11 80 {
      }
  }

@ too-many-addresses
An advert has room for 255 IPv4 addresses or, in an Ethernet frame, 90 IPv6 addresses. keepalived treats the rest
as virtual_ipaddress_excluded.
  vrrp_instance VI_1 {
+     interface eth0
      virtual_router_id 51
      virtual_ipaddress {
-         <MANY>
+         10.0.0.1
      }
  }

@ duplicate-address
The instance contains the same address twice.
  vrrp_instance VI_1 {
+     interface eth0
      virtual_router_id 51
      virtual_ipaddress {
          10.0.0.1
-         10.0.0.1
      }
  }

@ shared-address
Two instances have the same address on one interface. Their masters can be different machines, and both would then
answer for the address.
  vrrp_instance VI_1 {
-     virtual_router_id 51
+     virtual_router_id 53
      interface eth0
      ... VIP
  }
  vrrp_instance VI_2 {
-     virtual_router_id 52
+     virtual_router_id 54
      interface eth0
      virtual_ipaddress {
-         10.0.0.1
+         10.0.0.2
      }
  }

@ own-peer
A unicast peer is this machine's own source address, so it would receive its own adverts. Remove it from the list
on this machine.
  vrrp_instance VI_1 {
      ... interface, VRID and VIP
      unicast_src_ip 10.9.0.1
      unicast_peer {
-         10.9.0.1
          10.9.0.2
      }
  }

@ duplicate-peer
The list contains the same peer twice. keepalived skips the second one.
  vrrp_instance VI_1 {
      ... interface, VRID and VIP
      unicast_peer {
          10.9.0.2
-         10.9.0.2
      }
  }

@ ttl-range
min_ttl is larger than max_ttl, so every advert of this peer is dropped.
  vrrp_instance VI_1 {
      ... interface, VRID and VIP
      unicast_peer {
-         10.9.0.2 min_ttl 200 max_ttl 100
+         10.9.0.2 min_ttl 100 max_ttl 200
      }
  }

@ no-peers
An option for unicast is set, but unicast_peer is missing. keepalived then sends multicast, unless
unicast_fault_no_peer is set.
  vrrp_instance VI_1 {
      ... interface, VRID and VIP
      unicast_src_ip 10.9.0.1
+     unicast_peer {
+         10.9.0.2
+     }
  }

@ announced-scheduler
Routers spread the connections over all directors, and move some of them when a director comes or goes. The new
director does not know these connections. With mh or sh it chooses the same real server as the old one, with any other
scheduler usually another one, which ends the connection.
  global_defs {
      @lvs_agent announce_table 9651
  }
  virtual_server 10.0.0.1 80 {
      protocol TCP
-     lvs_sched wlc
+     lvs_sched mh
+     mh-port
      lvs_method DR
      real_server 10.0.0.11 80 {
      }
  }

@ announced-nat
With NAT, the responses of a real server pass the director that has the connection. Behind several directors there is no
route back that fits all connections. With DR and TUN the real servers respond to clients directly.
  global_defs {
      @lvs_agent announce_table 9651
  }
  virtual_server 10.0.0.1 80 {
      protocol TCP
      lvs_sched mh
-     lvs_method NAT
+     lvs_method TUN
      real_server 10.0.0.11 80 {
      }
  }
"""
