# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Findings between the files of several directors. In an example each file starts with `# director NAME`.

Long because it is a catalogue of texts, each with a wrong and a right example that are tested.
"""

from __future__ import annotations

CATALOGUE = """

@ router-alone
Only one director has this vrrp_instance. If it fails, no other director takes over.
  # director d1
  ... instance VI_1 at priority 150
  ... instance VI_2 on eth1 at priority 150
  # director d2
  ... instance VI_1 at priority 100
+ ... instance VI_2 on eth1 at priority 100

@ vrid-differs
Directors recognise the instances of one virtual router by the VRID. With different VRIDs, each director becomes
master.
  # director d1
  ... instance VI_1 at priority 150
  # director d2
  vrrp_instance VI_1 {
      interface eth0
-     virtual_router_id 52
+     virtual_router_id 51
      priority 100
      ... VIP/24
  }

@ shared-vrid
Two virtual routers on one segment have the same VRID. Each takes the adverts of the other for its own, so one of
them never becomes master.
  # director d1
  ... instance VI_1 at priority 150
  # director d2
  vrrp_instance VI_9 {
      interface eth0
-     virtual_router_id 51
+     virtual_router_id 59
      priority 100
      virtual_ipaddress {
          10.0.0.9/24
      }
  }

@ version-differs
Directors drop adverts of another VRRP version, so both become master.
  # director d1
  vrrp_instance VI_1 {
      ... interface and VRID
      priority 150
      version 3
      ... VIP/24
  }
  # director d2
  vrrp_instance VI_1 {
      ... interface and VRID
      priority 100
+     version 3
      ... VIP/24
  }

@ interval-differs
With VRRPv2, directors drop adverts with a different interval, so both become master. With VRRPv3, a backup uses
the interval of the master, which then also determines how long a takeover takes.
  # director d1
  vrrp_instance VI_1 {
      ... interface and VRID
      priority 150
-     advert_int 1
      ... VIP/24
  }
  # director d2
  vrrp_instance VI_1 {
      ... interface and VRID
      priority 100
-     advert_int 2
      ... VIP/24
  }

@ auth-differs
Directors drop adverts with a different password or key, so both become master.
  # director d1
  vrrp_instance VI_1 {
      ... interface and VRID
      priority 150
      authentication {
          auth_type PASS
          auth_pass one
      }
      ... VIP/24
  }
  # director d2
  vrrp_instance VI_1 {
      ... interface and VRID
      priority 100
      authentication {
          auth_type PASS
-         auth_pass two
+         auth_pass one
      }
      ... VIP/24
  }

@ addresses-differ
At a takeover, the new master adds the addresses in its own file. An address that is missing there is no longer
served.
  # director d1
  ... instance VI_1 at priority 150
  # director d2
  vrrp_instance VI_1 {
      ... interface and VRID
      priority 100
      virtual_ipaddress {
-         10.0.0.2/24
+         10.0.0.1/24
      }
  }

@ priority-equal
With equal priorities, both directors become master at the same time, until the one with the lower IP address steps
down.
  # director d1
  ... instance VI_1 at priority 150
  # director d2
  vrrp_instance VI_1 {
      ... interface and VRID
-     priority 150
+     priority 100
      ... VIP/24
  }

@ priority-close
Before a takeover, a backup waits for its skew time, which is (256 - priority) / 256 of a second (VRRPv2) or of the
advert interval (VRRPv3). If the priorities of two backups are too close, the second one becomes master before it
receives an advert of the first one.
  # director d1
  ... instance VI_1 at priority 150
  # director d2
  vrrp_instance VI_1 {
      ... interface and VRID
-     priority 101
+     priority 120
      ... VIP/24
  }
  # director d3
  ... instance VI_1 at priority 100

@ two-masters
With state MASTER on several directors, all of them add the addresses when they start.
  # director d1
  vrrp_instance VI_1 {
      ... interface and VRID
      priority 150
      state MASTER
      ... VIP/24
  }
  # director d2
  vrrp_instance VI_1 {
      ... interface and VRID
      priority 100
-     state MASTER
+     state BACKUP
      ... VIP/24
  }

@ master-not-highest
This director starts as MASTER, but loses the addresses again as soon as it receives an advert with a higher
priority.
  # director d1
  vrrp_instance VI_1 {
      ... interface and VRID
      priority 150
-     state BACKUP
+     state MASTER
      ... VIP/24
  }
  # director d2
  vrrp_instance VI_1 {
      ... interface and VRID
      priority 100
-     state MASTER
+     state BACKUP
      ... VIP/24
  }

@ unicast-mixed
A director that uses unicast does not receive the multicast adverts of another one.
  # director d1
  vrrp_instance VI_1 {
      ... interface and VRID
      priority 150
      unicast_src_ip 10.0.0.11
      unicast_peer {
          10.0.0.12
      }
      ... VIP/24
  }
  # director d2
  vrrp_instance VI_1 {
      ... interface and VRID
      priority 100
+     unicast_src_ip 10.0.0.12
+     unicast_peer {
+         10.0.0.11
+     }
      ... VIP/24
  }

@ peer-missing
A director that is missing in the unicast_peer list of the master receives no adverts from it, and becomes master
too.
  # director d1
  vrrp_instance VI_1 {
      ... interface and VRID
      priority 150
      unicast_src_ip 10.0.0.11
      unicast_peer {
-         10.0.0.13
+         10.0.0.12
      }
      ... VIP/24
  }
  # director d2
  ... instance VI_1 of d2 with unicast

@ peer-unknown
A unicast_peer is not the address of any director. It is probably mistyped or out of date.
  # director d1
  vrrp_instance VI_1 {
      ... interface and VRID
      priority 150
      unicast_src_ip 10.0.0.11
      unicast_peer {
          10.0.0.12
-         10.0.0.99
      }
      ... VIP/24
  }
  # director d2
  ... instance VI_1 of d2 with unicast

@ address-off-subnet
The address is in no subnet of its interface, so hosts on the segment cannot reach it. This is only checked if the
addresses of the interfaces are known (here, eth0 has 10.0.0.11/24).
  # director d1
  vrrp_instance VI_1 {
      ... interface and VRID
      priority 150
      virtual_ipaddress {
-         10.9.0.1/24
+         10.0.0.1/24
      }
  }
  # director d2
  vrrp_instance VI_1 {
      ... interface and VRID
      priority 100
      virtual_ipaddress {
-         10.9.0.1/24
+         10.0.0.1/24
      }
  }

@ sync-group-differs
Instances that change their state together on one director must do so on all directors. Otherwise a takeover moves
only some of them.
  # director d1
  ... sync group of VI_1 and VI_2
  ... instance VI_1 at priority 150
  ... instance VI_2 on eth1 at priority 150
  # director d2
+ ... sync group of VI_1 and VI_2
  ... instance VI_1 at priority 100
  ... instance VI_2 on eth1 at priority 100

@ service-missing
Only one director has this virtual_server, so it is not served after a takeover.
  # director d1
  ... instance VI_1 at priority 150
  virtual_server 10.0.0.1 80 {
      protocol TCP
      lvs_sched rr
      lvs_method DR
      ... real server
  }
  # director d2
  ... instance VI_1 at priority 100
+ virtual_server 10.0.0.1 80 {
+     protocol TCP
+     lvs_sched rr
+     lvs_method DR
+     ... real server
+ }

@ service-differs
The directors have different schedulers or real servers for a service. A takeover would then break connections.
  # director d1
  ... instance VI_1 at priority 150
  virtual_server 10.0.0.1 80 {
      protocol TCP
      lvs_sched rr
      lvs_method DR
      ... real server
-     real_server 10.1.0.2 80 {
-     }
  }
  # director d2
  ... instance VI_1 at priority 100
  virtual_server 10.0.0.1 80 {
      protocol TCP
      lvs_sched rr
      lvs_method DR
      ... real server
  }

@ sync-daemon-missing
Connections are only synchronised to directors that also have lvs_sync_daemon.
  # director d1
  global_defs {
      lvs_sync_daemon eth0 VI_1 id 7
  }
  ... instance VI_1 at priority 150
  # director d2
+ global_defs {
+     lvs_sync_daemon eth0 VI_1 id 7
+ }
  ... instance VI_1 at priority 100

@ sync-daemon-differs
Sync daemons with a different ID, multicast group or port do not receive each other's messages.
  # director d1
  global_defs {
      lvs_sync_daemon eth0 VI_1 id 7
  }
  ... instance VI_1 at priority 150
  # director d2
  global_defs {
-     lvs_sync_daemon eth0 VI_1 id 8
+     lvs_sync_daemon eth0 VI_1 id 7
  }
  ... instance VI_1 at priority 100

@ nat-without-gateway
Real servers behind NAT respond through the director. The address that is their gateway must move together with the
service address, so it must be in the same instance or sync group.
  # director d1
+ ... sync group of VI_1 and VI_2
  ... instance VI_1 at priority 150
+ ... instance VI_2 on eth1 at priority 150
  virtual_server 10.0.0.1 80 {
      protocol TCP
      lvs_sched rr
      lvs_method NAT
      ... real server
  }
  # director d2
+ ... sync group of VI_1 and VI_2
  ... instance VI_1 at priority 100
+ ... instance VI_2 on eth1 at priority 100
  virtual_server 10.0.0.1 80 {
      protocol TCP
      lvs_sched rr
      lvs_method NAT
      ... real server
  }

@ nopreempt-differs
Only some of the directors have nopreempt. It then depends on which director returns whether the addresses move
again.
  # director d1
  vrrp_instance VI_1 {
      ... interface and VRID
      priority 150
      nopreempt
      ... VIP/24
  }
  # director d2
  vrrp_instance VI_1 {
      ... interface and VRID
      priority 100
+     nopreempt
      ... VIP/24
  }

@ track-too-weak
If the script or check fails, the priority of the master must fall below that of the next director. Otherwise
nothing happens.
  # director d1
  vrrp_script chk {
      script /usr/bin/chk
      weight -20
  }
  vrrp_instance VI_1 {
      ... interface and VRID
-     priority 150
+     priority 110
      track_script {
          chk
      }
      ... VIP/24
  }
  # director d2
  vrrp_script chk {
      script /usr/bin/chk
      weight -20
  }
  vrrp_instance VI_1 {
      ... interface and VRID
      priority 100
      track_script {
          chk
      }
      ... VIP/24
  }
"""
