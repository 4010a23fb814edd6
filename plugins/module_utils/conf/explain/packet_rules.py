# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Explanations of the findings about `ports` and `snat`."""

from __future__ import annotations

CATALOGUE = r"""
@ ports-incomplete
The rule that sets a firewall mark needs the mark, its ip_family, ports, ports_address and ports_protocol. In a
cluster configuration, write address, protocol and ports, and no port; the rest is derived.
  virtual_server fwmark 1 {
      lvs_sched rr
      lvs_method DR
      ip_family inet
      @lvs_agent ports 80 443
      @lvs_agent ports_address 10.0.0.1
+     @lvs_agent ports_protocol TCP
      real_server 10.0.0.11 {
      }
  }

@ ports-overlap
Two services have the same address, protocol and port. IPVS looks for a firewall mark first, so one of them would get
no clients there.
  virtual_server fwmark 1 {
      lvs_sched rr
      lvs_method DR
      ip_family inet
-     @lvs_agent ports 80-90
+     @lvs_agent ports 81-90
      @lvs_agent ports_address 10.0.0.1
      @lvs_agent ports_protocol TCP
      real_server 10.0.0.11 {
      }
  }
  virtual_server 10.0.0.1 80 {
      ... rr, NAT and TCP
      real_server 10.0.0.11 80 {
      }
  }

@ ports-announced
The agent announces the addresses of services to routers, but a service with a firewall mark has no address in the
kernel. List the ports in a virtual_server_group, or as services of their own.
  global_defs {
      @lvs_agent announce_table 9651
  }
- virtual_server fwmark 1 {
+ virtual_server 10.0.0.1 80 {
      lvs_sched rr
      lvs_method DR
-     ip_family inet
-     @lvs_agent ports 80
-     @lvs_agent ports_address 10.0.0.1
-     @lvs_agent ports_protocol TCP
-     real_server 10.0.0.11 {
-     }
+     protocol TCP
+     real_server 10.0.0.11 80 {
+     }
  }

@ mark-shared
A service with ports has the firewall mark of another service, so the kernel would have one service for both. In a
cluster configuration the number is derived; set another one with fwmark.
  virtual_server fwmark 1 {
      lvs_sched rr
      lvs_method DR
      ip_family inet
      @lvs_agent ports 80
      @lvs_agent ports_address 10.0.0.1
      @lvs_agent ports_protocol TCP
      real_server 10.0.0.11 {
      }
  }
- virtual_server fwmark 1 {
+ virtual_server fwmark 2 {
      lvs_sched rr
      lvs_method DR
      ip_family inet
      @lvs_agent ports 443
      @lvs_agent ports_address 10.0.0.1
      @lvs_agent ports_protocol TCP
      real_server 10.0.0.11 {
      }
  }

@ snat-obstacle
snat needs the method NAT for all servers of the service. It does not work with ops, because the kernel then expects no
answer. snat_address has no effect without snat.
  virtual_server 10.0.0.1 80 {
      lvs_sched rr
-     lvs_method DR
+     lvs_method NAT
      protocol TCP
      @lvs_agent snat
      real_server 10.0.0.11 80 {
      }
  }

@ snat-address
The real servers respond to snat_address, so the director that has the service's address must have it too. It cannot be
the address of a DR or TUN service, because those servers have it themselves.
  vrrp_instance V {
      ... interface and VRID
      ... VIP/24
  }
  virtual_server 10.0.0.1 80 {
      ... rr, NAT and TCP
      @lvs_agent snat
-     @lvs_agent snat_address 10.0.0.2
+     @lvs_agent snat_address 10.0.0.1
      real_server 10.0.0.11 80 {
      }
  }
"""
