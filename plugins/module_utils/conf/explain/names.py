# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Explanations of the findings about names and about the daemon as a whole."""

from __future__ import annotations

CATALOGUE = r"""
@ unknown-name
A block refers to a name that does not exist in this file. keepalived ignores the reference, so the intended object
is not tracked.
+ ... script chk
  ... instance VI_1 that tracks chk

@ defined-later
keepalived reads a file once, from top to bottom. A script, file or process that is defined after the instance that
tracks it is not found, and so it is not tracked.
+ ... script chk
  ... instance VI_1 that tracks chk
- ... script chk

@ duplicate-name
A second block of the same kind with the same name has no effect. keepalived reports an error for an instance or
sync group and skips it. For other blocks it uses the first one and reports nothing.
  ... script chk
- ... script chk

@ duplicate-track
The same object is tracked twice. The second line has no effect.
  ... script chk
  vrrp_instance VI_1 {
      ... interface, VRID and VIP
      track_script {
          chk
-         chk
      }
  }

@ duplicate-member
The group contains the same name twice.
  ... instance VI_1
  vrrp_sync_group G {
      group {
          VI_1
-         VI_1
      }
  }

@ two-groups
An instance can be in only one sync group. keepalived ignores the second one.
  ... instance VI_1
  vrrp_sync_group G {
      group {
          VI_1
      }
  }
- vrrp_sync_group H {
-     group {
-         VI_1
-     }
- }

@ lonely-group
A sync group keeps its members in the same state. With only one member, it does nothing except run its scripts.
  vrrp_sync_group G {
      group {
          VI_1
+         VI_2
      }
  }

@ empty-group
The group has no members, and keepalived removes it.
  vrrp_sync_group G {
      group {
+         VI_1
      }
  }

@ unused
The block is defined, but nothing refers to it.
  ... script chk
+ ... instance VI_1 that tracks chk

@ mail-without-server
There are recipients for mail, but no smtp_server to send it with.
  global_defs {
      notification_email {
          a@example.org
      }
+     smtp_server 127.0.0.1
  }

@ mail-password-in-clear
A password for the mail server is only sent over TLS.
  global_defs {
      notification_email {
          a@example.org
      }
      smtp_server mail.example.org 587
+     @lvs_agent smtp_starttls
      @lvs_agent smtp_auth_user director
      @lvs_agent smtp_auth_pass s3cret
  }

@ peer-without-key
The peer link is authenticated with a key that all directors share. Without a key, the link is not used.
  global_defs {
      @lvs_agent peer 192.0.2.3
+     @lvs_agent peer_key file:/etc/keepalived/peer.key
  }

@ conntrack-sync-unfit
conntrackd copies the connections from one master to one backup. So conntrack_sync needs two directors with a peer
link, whose VIPs all move together.
  global_defs {
+     @lvs_agent peer 192.0.2.3
+     @lvs_agent peer_key file:/etc/keepalived/peer.key
      @lvs_agent conntrack_sync
  }
+ vrrp_instance V {
+     ... interface and VRID
+     virtual_ipaddress {
+         192.0.2.80
+     }
+ }

@ ping-node-alone
Directors compare which ping nodes each of them can reach. They need the peer link for that.
  global_defs {
+     @lvs_agent peer 192.0.2.3
+     @lvs_agent peer_key file:/etc/keepalived/peer.key
      @lvs_agent ping_node 192.0.2.1
  }

@ mail-to-nobody
smtp_alert is on, but notification_email in global_defs has no addresses.
+ global_defs {
+     notification_email {
+         a@example.org
+     }
+     smtp_server 127.0.0.1
+ }
  vrrp_instance VI_1 {
      ... interface, VRID and VIP
      smtp_alert
  }

@ missing-script
The script does not exist on this machine. keepalived logs that when it starts, but not with -t, and continues
without the script.
  global_defs {
-     startup_script /nonexistent/script
+     router_id lb1
  }

@ no-script-security
Scripts are used, but enable_script_security is not set. Any user who can write to a directory on the path of a
script could become root.
+ global_defs {
+     enable_script_security
+     script_user keepalived_script
+ }
  vrrp_instance VI_1 {
      ... interface, VRID and VIP
      notify /etc/keepalived/notify.sh
  }

@ timeout-above-interval
The timeout is longer than the interval, so a script may still be running when it is due again. For a health check
it is a note: the next check only starts later.
  vrrp_script chk {
      script "/usr/bin/pgrep nginx"
-     interval 2
-     timeout 5
+     interval 5
+     timeout 2
  }
  ... instance VI_1 that tracks chk

@ quorum-range
quorum_max is smaller than quorum, so no number of processes can be right.
  vrrp_track_process p {
      process nginx
-     quorum 4
-     quorum_max 2
+     quorum 2
+     quorum_max 4
  }

@ duplicate-neighbor
There are two BFD sessions to the same neighbour. keepalived refuses the second one.
  bfd_instance a {
      neighbor_ip 10.0.0.1
  }
- bfd_instance b {
-     neighbor_ip 10.0.0.1
- }

@ useless-block
The block lacks an entry that it needs to have any effect. keepalived removes it.
  garp_group {
      interface eth0
+     garp_interval 0.001
  }

@ useless-option
The keyword has no effect in combination with the others. keepalived ignores or resets it.
  vrrp_instance VI_1 {
      ... interface, VRID and VIP
+     priority 255
      owner_ignore_adverts
  }

@ contradiction
Two keywords contradict each other.
  vrrp_instance VI_1 {
      ... interface, VRID and VIP
      accept
-     no_accept
  }

@ implied-option
The keyword requires another one, which keepalived enables automatically. Add it, so that the file shows what is in
effect.
  vrrp_instance VI_1 {
      ... interface, VRID and VIP
      use_vmac
+     vmac_xmit_base
      unicast_peer {
          10.9.0.2
      }
  }
"""
