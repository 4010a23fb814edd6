# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Explanations of the findings about settings that users often misunderstand."""

from __future__ import annotations

CATALOGUE = r"""
@ nopreempt-weight
If a check with a weight fails, it only reduces the priority of the master. A backup with nopreempt does not take
over from a master with a lower priority, so the addresses stay on the faulty director. Without a weight, a failed
check puts the instance into the FAULT state: the master gives up the addresses, and a backup takes over.
  vrrp_script check {
      script /usr/bin/true
-     weight -50
  }
  vrrp_instance VI_1 {
      ... interface and VRID
      nopreempt
      track_script {
          check
      }
  }

@ unwatched-route
If another program deletes a route, keepalived and the agent add it again or stop being master. That only works if
the route names its interface.
  vrrp_instance VI_1 {
      ... interface and VRID
      virtual_routes {
-         10.9.0.0/16 via 10.0.0.254
+         10.9.0.0/16 via 10.0.0.254 dev eth0
      }
  }

@ two-garp-groups
Several garp_group blocks name the same interface. The first one determines the rate of its gratuitous ARP
messages.
  garp_group {
      garp_interval 0.1
      interface eth0
  }
- garp_group {
-     garp_interval 0.5
-     interface eth0
- }

@ hash-without-fallback
The schedulers sh and mh select the real server by the client's address, even if that server has the weight 0. Its
clients are then refused. With the flags sh-fallback and mh-fallback, the kernel selects another server instead.
  virtual_server 10.0.0.1 80 {
      lvs_sched sh
+     sh-fallback
      real_server 10.1.0.1 80 {
          weight 0
      }
  }

@ hash-weight
With sh and mh, the weights determine which client belongs to which server. If a script changes a weight, clients
move to other servers and their connections break.
  virtual_server 10.0.0.1 80 {
-     lvs_sched mh
-     mh-fallback
+     lvs_sched wlc
      real_server 10.1.0.1 80 {
          MISC_CHECK {
              misc_path /usr/bin/true
              misc_dynamic
          }
      }
  }

@ agent-hash
With sh, mh and dh, the weights determine which client belongs to which server. Weights that follow the load would
constantly move clients to other servers and break their connections.
  virtual_server 10.0.0.1 80 {
-     lvs_sched sh
+     lvs_sched wlc
      @lvs_agent agent_check 3333
      real_server 10.1.0.1 80 {
          weight 100
      }
  }

@ agent-weight
Weights are whole numbers. If a load agent reports 50%, a weight of 100 becomes 50, but a weight of 1 stays 1.
  virtual_server 10.0.0.1 80 {
      @lvs_agent agent_check 3333
      real_server 10.1.0.1 80 {
-         weight 1
+         weight 100
      }
  }

@ udp-clients-stay
IPVS remembers the real server of a UDP client by the client's address and port, for as long as the client sends.
DNS resolvers, phones and syslog clients always use the same port, so they continue to send to a server that has
been removed. net.ipv4.vs.expire_nodest_conn=1 prevents that. With keepalived, also leave inhibit_on_failure out.
  virtual_server 10.0.0.1 53 {
      protocol UDP
+     lvs_method DR
+     ops
      real_server 10.1.0.1 53 {
      }
      real_server 10.1.0.2 53 {
      }
  }

@ ops-with-nat
With ops, IPVS keeps no entry for a datagram. NAT needs that entry to put the VIP into the response, so the client gets
it from the server's own address and discards it, while all checks pass. Only traffic without responses works that way.
  virtual_server 10.0.0.1 53 {
      protocol UDP
      lvs_method NAT
-     ops
      real_server 10.1.0.1 53 {
      }
  }

@ requests-stay
IPVS sends a repeated SYN to the same server as the first, even if that has failed since. With
net.ipv4.vs.expire_nodest_conn=1 it chooses a live one. The director role sets that for redispatch. On other hosts, put
it into /etc/sysctl.d and ip_vs into /etc/modules-load.d; the keyword alone does nothing.
  virtual_server 10.0.0.1 80 {
      protocol TCP
      inhibit_on_failure
-     @lvs_agent redispatch
      real_server 10.1.0.1 80 {
          TCP_CHECK {
          }
      }
  }

@ redispatch-obstacle
redispatch needs net.ipv4.vs.expire_nodest_conn=1, which applies to all services, and resets the connections of each
server that leaves the table. So the role sets it only if each service has inhibit_on_failure or reset_connections, no
dns_pool has to be sorted for sh or mh, and the director is not behind routers. UDP has no SYN that could be repeated.
  virtual_server 10.0.0.1 80 {
      protocol TCP
+     inhibit_on_failure
      @lvs_agent redispatch
      real_server 10.1.0.1 80 {
          TCP_CHECK {
          }
      }
  }

@ keep-or-reset
A service must choose what happens to the open connections of a failed server. inhibit_on_failure keeps them, so a
false alarm does no harm. reset_connections ends them, so the clients of a database connect to the new primary.
  virtual_server 10.0.0.1 80 {
      protocol TCP
-     inhibit_on_failure
      @lvs_agent reset_connections
      ... real server
      real_server 10.1.0.2 80 {
      }
  }

@ sloppy-tcp-off
sloppy_tcp needs net.ipv4.vs.sloppy_tcp=1. The director role sets that. On other hosts, put it into /etc/sysctl.d and
ip_vs into /etc/modules-load.d, or remove the keyword.
  virtual_server 10.0.0.1 80 {
      protocol TCP
-     @lvs_agent sloppy_tcp
      ... real server
  }

@ sloppy-tcp-obstacle
The sync daemon tells a backup of a new connection after up to three seconds. With net.ipv4.vs.sloppy_tcp=1, a new
master schedules a connection that it does not know, and with mh or fo it chooses the same server again. The sysctl
applies to all services, so the director role sets it only if every TCP service has one of these schedulers. With
other schedulers, add maxlen 44 to lvs_sync_daemon, which then holds back only the newest connection.
  virtual_server 10.0.0.1 80 {
      protocol TCP
-     lvs_sched wlc
+     lvs_sched mh
      @lvs_agent sloppy_tcp
      ... real server
      real_server 10.1.0.2 80 {
      }
  }

@ quiet-connections
By default the sync daemon repeats a connection every 50 packets. A database pool or a websocket can need hours for
those, and the backup forgets it after 15 minutes. With net.ipv4.vs.sync_threshold="0 0" and sync_refresh_period=1, any
packet renews the backup's copy, at most once a second. The director role sets both. On other hosts, put them into
/etc/sysctl.d and ip_vs into /etc/modules-load.d.
- global_defs {
-     lvs_sync_daemon eth0
- }
  virtual_server 10.0.0.1 80 {
      protocol TCP
      ... real server
      real_server 10.1.0.2 80 {
      }
  }

@ persistent-clients-stay
With inhibit_on_failure, a failed server stays in the table with weight 0. IPVS still sends it the clients that
persistence has bound to it, and each attempt renews that binding, so they reach no other, backup or sorry server.
net.ipv4.vs.expire_quiescent_template=1 prevents that. It also moves the persistent clients of a drained server.
A server that has left a dns_pool stays with weight 0 too, until its drain_timeout.
  virtual_server 10.0.0.1 80 {
      persistence_timeout 300
-     inhibit_on_failure
      sorry_server 10.1.0.9 80
      real_server 10.1.0.1 80 {
          TCP_CHECK {
          }
      }
  }

@ no-such-interface
The file is in /etc of this host, but the host does not have this interface. An instance whose interface is missing
stays in FAULT until the interface appears.
keepalived ignores the settings of a missing interface (interface_up_down_delays, linkbeat_interfaces, garp_group).
  vrrp_instance VI_1 {
-     interface nonexistent0
+     interface eth0
      virtual_router_id 51
  }

@ no-such-address
The file is in /etc of this host, but no interface has this source address, so adverts or checks cannot be sent.
  vrrp_instance VI_1 {
      ... interface and VRID
-     unicast_src_ip 192.0.2.99
  }

@ script-below-link
From version 2.3.0 on, keepalived does not run a script of root if a directory on its path is a symbolic link (such
as /bin on most distributions), and continues without the check. The agent runs it. The real path works with all
versions.
  vrrp_script check {
-     script /linked/true
+     script /usr/bin/true
  }
"""
