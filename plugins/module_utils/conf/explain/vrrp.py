# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Explanations of the findings about virtual routers: election, authentication, strict mode."""

from __future__ import annotations

CATALOGUE = r"""
@ missing-interface
VRRP needs an interface, or unicast_peer together with unicast_src_ip. keepalived does not start the instance.
  vrrp_instance VI_1 {
+     interface eth0
      virtual_router_id 51
+     ... VIP
  }

@ loopback-interface
VRRP cannot use the loopback interface, because no other host receives its adverts there.
  vrrp_instance VI_1 {
-     interface lo
+     interface eth0
      virtual_router_id 51
+     ... VIP
  }

@ duplicate-vrid
Two virtual routers of the same address family on one interface need different VRIDs. Otherwise each would accept
the adverts of the other.
  vrrp_instance VI_1 {
      ... interface and VRID
  }
  vrrp_instance VI_2 {
      interface eth0
-     virtual_router_id 51
+     virtual_router_id 52
  }

@ duplicate-interface
Two instances have the same name for their VMAC interface.
  vrrp_instance VI_1 {
-     virtual_router_id 51
+     virtual_router_id 53
      use_vmac v1
  }
  vrrp_instance VI_2 {
-     virtual_router_id 52
-     use_vmac v1
+     virtual_router_id 54
+     use_vmac v2
  }

@ owner-by-default
Without a priority, state MASTER makes the instance the owner of its addresses, with priority 255. No other
director can take over while it runs.
  vrrp_instance VI_1 {
      ... interface, VRID and VIP
      state MASTER
+     priority 150
  }

@ owner-backup
An instance with priority 255 is the owner of its addresses, which is never a backup.
  vrrp_instance VI_1 {
      ... interface, VRID and VIP
      state BACKUP
-     priority 255
+     priority 254
  }

@ nopreempt-master
With nopreempt, an instance does not take over from a master with a lower priority. That is impossible for an
instance that starts as MASTER or owns its addresses, so keepalived removes the option. To prevent preemption, set
state BACKUP on both directors.
  vrrp_instance VI_1 {
      ... interface, VRID and VIP
-     state MASTER
+     state BACKUP
      priority 150
      nopreempt
  }

@ preempt-delay-ignored
preempt_delay delays a takeover. It has no effect with nopreempt, or if the instance starts as MASTER.
  vrrp_instance VI_1 {
      ... interface, VRID and VIP
-     nopreempt
      preempt_delay 60
  }

@ advert-int-rounded
The advert interval is in whole seconds in version 2, and in hundredths of a second in version 3. keepalived rounds
the value.
  vrrp_instance VI_1 {
      ... interface, VRID and VIP
+     version 3
      advert_int 1.5
  }

@ advert-int-range
Version 3 has 12 bits for the interval in hundredths of a second (RFC 9568 section 5.2.7), so the maximum is 40.95
s.
  vrrp_instance VI_1 {
      ... interface, VRID and VIP
      version 3
-     advert_int 60
+     advert_int 40
  }

@ version-2-ipv6
VRRP version 2 (RFC 3768) supports only IPv4.
  vrrp_instance VI_1 {
-     virtual_router_id 51
+     virtual_router_id 52
      interface eth0
-     version 2
+     version 3
      virtual_ipaddress {
          fe80::1
      }
  }

@ password-cut
An advert has room for 8 characters (RFC 2338 section 5.3.10). keepalived removes the rest; other implementations
may refuse the password.
  vrrp_instance VI_1 {
      ... interface, VRID and VIP
      authentication {
          auth_type PASS
-         auth_pass much_too_long
+         auth_pass eight_ch
      }
  }

@ authentication-dropped
This authentication is not available with this VRRP version, address family or strict mode. keepalived ignores it
and continues without authentication. auth_hmac works with both versions.
  vrrp_instance VI_1 {
      ... interface, VRID and VIP
-     version 3
+     version 2
      authentication {
          auth_type AH
          auth_pass x
      }
  }

@ ah-master
With AH, an instance must receive the sequence number of the other directors before it sends. It therefore starts
as BACKUP, whatever the file says.
  vrrp_instance VI_1 {
      ... interface, VRID and VIP
-     state MASTER
+     state BACKUP
      priority 150
      authentication {
          auth_type AH
          auth_pass x
      }
  }

@ two-authentications
auth_hmac replaces authentication, so only one of them can be used.
  vrrp_instance VI_1 {
      ... interface, VRID and VIP
-     authentication {
-         auth_type PASS
-         auth_pass x
-     }
      auth_hmac {
          key 1 hex:00112233445566778899aabbccddeeff00112233445566778899aabbccddeeff
          active_key 1
      }
  }

@ key-length
A key of auth_hmac must have 32 to 64 bytes. With another length, keepalived disables the whole authentication and
continues without it.
  vrrp_instance VI_1 {
      ... interface, VRID and VIP
      auth_hmac {
-         key 1 hex:0011
+         key 1 hex:00112233445566778899aabbccddeeff00112233445566778899aabbccddeeff
          active_key 1
      }
  }

@ unknown-key
active_key refers to a key that does not exist. keepalived disables the whole authentication and continues without
it.
  vrrp_instance VI_1 {
      ... interface, VRID and VIP
      auth_hmac {
          key 1 hex:00112233445566778899aabbccddeeff00112233445566778899aabbccddeeff
-         active_key 2
+         active_key 1
      }
  }

@ duplicate-key
Two keys have the same ID.
  vrrp_instance VI_1 {
      ... interface, VRID and VIP
      auth_hmac {
          key 1 hex:00112233445566778899aabbccddeeff00112233445566778899aabbccddeeff
-         key 1 hex:00112233445566778899aabbccddeeff00112233445566778899aabbccddeeff
          active_key 1
      }
  }

@ weight-of-owner
Priority 255 is that of the owner of the addresses, and no tracked object changes it. The weight applies only with a
lower priority.
  track_file load {
      file /run/load
  }
  vrrp_instance VI_1 {
      ... interface and VRID
-     priority 255
+     priority 150
      ... VIP
      track_file {
          load
      }
  }

@ weight-in-group
If an instance is in a sync group, the weights of the objects that it tracks are ignored, unless the group has
sync_group_tracking_weight.
  vrrp_script chk {
      script "/usr/bin/pgrep nginx"
      weight 5
  }
  ... instance VI_1 that tracks chk
  vrrp_sync_group G {
      group {
          VI_1
      }
+     sync_group_tracking_weight
  }

@ weight-too-small
If the script fails, the weight must reduce the priority of the master below that of its backup. With the usual
priority of 100 for the backup, this weight is too small, and the script has no effect.
  vrrp_script chk {
      script "/usr/bin/pgrep nginx"
-     weight 2
+     weight -60
  }
  vrrp_instance VI_1 {
      ... interface, VRID and VIP
      state MASTER
      priority 150
      track_script {
          chk
      }
  }

@ strict-unicast
vrrp_strict allows only what the RFCs define, and they do not define unicast. keepalived's manual forbids it, but
keepalived 2.2.7 and 2.3.3 serve the instance, and so does lvs-agent.
- global_defs {
-     vrrp_strict
- }
  vrrp_instance VI_1 {
      ... interface, VRID and VIP
      unicast_peer {
          10.9.0.2
      }
  }

@ strict-reset
vrrp_strict allows only what the RFCs define, so keepalived resets this keyword.
  vrrp_instance VI_1 {
      ... interface, VRID and VIP
-     strict_mode
      garp_lower_prio_repeat 3
  }

@ strict-state
In strict mode, only the owner of the addresses (priority 255) starts as MASTER.
  vrrp_instance VI_1 {
      ... interface, VRID and VIP
-     strict_mode
      state MASTER
      priority 150
  }

@ shared-without-link
With active_active, all directors serve the addresses, each a part of the clients. They agree on the parts over the link
between lvs-agents.
+ global_defs {
+     lvs_sync_daemon eth0 VI_1
+     @lvs_agent peer 10.0.0.3
+     @lvs_agent peer_key 0123456789abcdef0123456789abcdef
+ }
  ... active_active instance VI_1

@ shared-obstacle
All directors answer for the address with the same MAC address, on the interface of the instance. That works only for
IPv4 addresses on that interface, without macvlans, and not for an address that is a director's own (priority 255).
  global_defs {
      lvs_sync_daemon eth0 VI_1
      @lvs_agent peer 10.0.0.3
      @lvs_agent peer_key 0123456789abcdef0123456789abcdef
  }
  vrrp_instance VI_1 {
      ... interface and VRID
      @lvs_agent active_active
-     priority 255
+     priority 150
      ... VIP
  }

@ shared-without-sync
The kernel's sync daemons tell all directors about each connection. Without them a connection breaks when its client
moves to another director.
  global_defs {
+     lvs_sync_daemon eth0 VI_1
      @lvs_agent peer 10.0.0.3
      @lvs_agent peer_key 0123456789abcdef0123456789abcdef
  }
  ... active_active instance VI_1
- virtual_server 10.0.0.1 80 {
-     lvs_method DR
-     lvs_sched rr
-     protocol TCP
-     real_server 10.0.0.21 80 {
-     }
- }

@ shared-with-nat
With NAT, a real server's responses must pass the director that has the connection. They all go to one default gateway,
but with active_active each director has other connections.
  global_defs {
      lvs_sync_daemon eth0 VI_1
      @lvs_agent peer 10.0.0.3
      @lvs_agent peer_key 0123456789abcdef0123456789abcdef
  }
  ... active_active instance VI_1
  virtual_server 10.0.0.1 80 {
-     lvs_method NAT
+     lvs_method DR
      lvs_sched rr
      protocol TCP
      real_server 10.0.0.21 80 {
      }
  }
"""
