# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Explanations of the findings about virtual servers and real servers."""

from __future__ import annotations

CATALOGUE = r"""
@ unknown-forwarding
The forwarding methods are NAT, DR and TUN, in capital letters. keepalived uses NAT for any other value, and
packets are then not forwarded as intended.
  virtual_server 10.0.0.1 80 {
-     lvs_method dr
+     lvs_method DR
      ... real server
  }

@ tunnel-port
Generic UDP encapsulation needs a port. Other tunnels have none.
  virtual_server 10.0.0.1 80 {
-     lvs_method TUN type gue
+     lvs_method TUN type gue port 6080
      ... real server
  }

@ tunnel-checksum
This type of tunnel does not have this checksum option.
  virtual_server 10.0.0.1 80 {
-     lvs_method TUN type gre remcsum
+     lvs_method TUN type gre csum
      ... real server
  }

@ missing-protocol
Without a protocol, keepalived makes this a UDP service, even if its checks use TCP. All checks then succeed, but
TCP clients cannot connect.
  virtual_server 10.0.0.1 80 {
      lvs_sched rr
      lvs_method NAT
+     protocol TCP
      ... real server
  }

@ missing-scheduler
Without lvs_sched, the scheduler is wlc.
  virtual_server 10.0.0.1 80 {
-     protocol TCP
+     lvs_sched rr
      lvs_method NAT
+     protocol TCP
      ... real server
  }

@ unknown-scheduler
Linux has no scheduler of this name. keepalived ignores the line and uses wlc. lvs-agent uses the kernel module of
that name, and refuses the file on a machine that cannot load it.
  virtual_server 10.0.0.1 80 {
-     lvs_sched carousel
+     lvs_sched rr
      lvs_method NAT
      protocol TCP
      ... real server
  }

@ missing-method
Without lvs_method, packets are forwarded with NAT.
  virtual_server 10.0.0.1 80 {
-     protocol TCP
      lvs_sched rr
+     lvs_method NAT
+     protocol TCP
      ... real server
  }

@ no-real-servers
The virtual server has no real servers, and keepalived removes it.
  virtual_server 10.0.0.1 80 {
      ... rr, NAT and TCP
+     ... real server
  }

@ duplicate-server
The same real server is listed twice. keepalived removes the second one.
  virtual_server 10.0.0.1 80 {
      ... rr, NAT and TCP
      ... real server
-     ... real server
  }

@ duplicate-service
The same virtual server is defined twice. The first block gives its settings; the real servers of both are served.
  virtual_server 10.0.0.1 80 {
      ... rr, NAT and TCP
      ... real server
  }
- virtual_server 10.0.0.1 80 {
-     ... rr, NAT and TCP
-     ... real server
- }

@ all-weights-zero
All real servers have the weight 0, so none of them gets connections.
  virtual_server 10.0.0.1 80 {
      ... rr, NAT and TCP
      real_server 10.1.0.1 80 {
-         weight 0
+         weight 1
      }
  }

@ port-mismatch
DR and TUN forward packets unchanged, with the port of the virtual server. keepalived therefore changes the port of
the real server to that one.
  virtual_server 10.0.0.1 80 {
      protocol TCP
      lvs_method DR
-     real_server 10.1.0.1 8080 {
-     }
+     ... real server
  }

@ port-ignored
A service with a firewall mark accepts packets to any port, and DR and TUN cannot change the port.
  virtual_server fwmark 7 {
      lvs_method DR
-     ... real server
+     real_server 10.1.0.1 {
+     }
  }

@ floor-out-of-reach
The floor is larger than the number of servers, so dead ones keep their clients. If you mean a percentage, add the %
sign.
  virtual_server 10.0.0.1 80 {
      ... rr, NAT and TCP
-     @lvs_agent floor 50
+     @lvs_agent floor 50%
      ... real server
  }

@ quorum-out-of-reach
The quorum is larger than the sum of all weights. keepalived reduces it.
  virtual_server 10.0.0.1 80 {
      ... rr, NAT and TCP
-     quorum 9
+     quorum 1
      ... real server
  }

@ hysteresis-range
The quorum is lost when the sum of weights falls below quorum - hysteresis, which must be larger than 0.
  virtual_server 10.0.0.1 80 {
      ... rr, NAT and TCP
-     hysteresis 3
+     hysteresis 0
      ... real server
  }

@ no-sorry-server
The keyword applies to the sorry server, but there is none.
  virtual_server 10.0.0.1 80 {
      ... rr, NAT and TCP
+     sorry_server 10.2.0.1 80
      sorry_server_inhibit
      ... real server
  }

@ wrong-order
keepalived reads line by line. The keyword needs another one that comes after it, and is therefore ignored.
  virtual_server 10.0.0.1 80 {
      ... rr, NAT and TCP
-     sorry_server_inhibit
      sorry_server 10.2.0.1 80
+     sorry_server_inhibit
      ... real server
  }

@ any-port
Without a port, the service accepts all ports. That requires persistence, so keepalived enables it (360 s).
  virtual_server 10.0.0.1 {
      ... rr, NAT and TCP
+     persistence_timeout 360
      real_server 10.1.0.1 {
      }
  }

@ odd-netmask
The netmask has zeros before ones, so it groups clients in an unexpected way.
  virtual_server 10.0.0.1 80 {
      ... rr, NAT and TCP
-     persistence_granularity 255.0.255.0
+     persistence_granularity 255.255.255.0
      ... real server
  }

@ threshold-range
The lower threshold of a real server is larger than its upper one. The kernel refuses that.
  virtual_server 10.0.0.1 80 {
      ... rr, NAT and TCP
      real_server 10.1.0.1 80 {
-         uthreshold 10
-         lthreshold 20
+         uthreshold 20
+         lthreshold 10
      }
  }

@ server-is-service
A real server has the address of the virtual server, so its packets would return to the virtual server.
  virtual_server 10.0.0.1 80 {
      ... rr, NAT and TCP
-     real_server 10.0.0.1 8080 {
-     }
+     ... real server
  }
"""
