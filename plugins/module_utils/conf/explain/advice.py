# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Explanations of the notes that `lvs-agent check` adds to the findings of the language."""

from __future__ import annotations

CATALOGUE = r"""
@ default-interval
Without delay_loop, health checks run every 60 seconds, as in keepalived. A real server that has died gets its share of
new connections until its next check and the retries have failed. Set delay_loop, even if you want 60.
  virtual_server 10.0.0.1 80 {
      lvs_sched wlc
      lvs_method NAT
      protocol TCP
+     delay_loop 5
      ... real server with TCP_CHECK
  }

@ no-health-check
A real server without a check always counts as up. When it dies, it keeps its share of the clients.
  virtual_server 10.0.0.1 80 {
      lvs_sched wlc
      lvs_method DR
      protocol TCP
      delay_loop 1
      real_server 10.0.0.2 80 {
+         TCP_CHECK {
+         }
      }
  }

@ short-timeout
Under load all servers become slow together. If the check does not wait for them, they are all taken out, and a slow
service becomes a dead one. A TCP_CHECK can have a short timeout, because the kernel of a busy server still accepts
connections. With the agent, fail_open also keeps such a service up.
  virtual_server 10.0.0.1 80 {
      lvs_sched wlc
      lvs_method DR
      protocol TCP
      delay_loop 1
      real_server 10.0.0.2 80 {
+         TCP_CHECK {
+             connect_timeout 1
+         }
          HTTP_GET {
-             connect_timeout 1
              url {
                  path /
              }
          }
      }
  }

@ ssh-behind-snat
Since 9.8, OpenSSH refuses an address for a while after three or four wrong logins. With snat, that is the director's
address, which all clients share. Exempt it with PerSourcePenaltyExemptList, or let the servers see the clients.
  virtual_server 10.0.0.1 22 {
      lvs_method NAT
      protocol TCP
      delay_loop 1
-     @lvs_agent snat
      real_server 10.1.0.2 22 {
          TCP_CHECK {
          }
      }
  }

@ slow-start-ignored
slow_start raises the weight of a returning server step by step. rr, lc and dh only ask whether a weight is 0.
  virtual_server 10.0.0.1 80 {
-     lvs_sched rr
+     lvs_sched wrr
      lvs_method DR
      protocol TCP
      delay_loop 1
      @lvs_agent slow_start 60
      ... real server with TCP_CHECK
  }

@ hash-ignores-hang
A server that hangs collects open connections, so wlc soon avoids it. A hashing scheduler keeps sending it clients
until its check has timed out and been retried. With mh and sloppy_tcp, the agent avoids a server whose check is
overdue; keepalived does not.
  virtual_server 10.0.0.1 80 {
-     lvs_sched mh
+     lvs_sched wlc
      lvs_method DR
      protocol TCP
      delay_loop 1
      ... real server with TCP_CHECK
      real_server 10.0.0.3 80 {
          TCP_CHECK {
          }
      }
  }

@ no-connection-sync
A new master can continue only the connections that it knows. The kernel's sync daemon copies them to the backups. In
lvs_cluster, peer_link: true turns it on.
+ global_defs {
+     lvs_sync_daemon eth0 VI_1
+ }
  vrrp_instance VI_1 {
      ... interface and VRID
      ... VIP/24
  }
  virtual_server 10.0.0.1 80 {
      lvs_sched wlc
      lvs_method DR
      protocol TCP
      delay_loop 1
      ... real server with TCP_CHECK
  }

@ standby-gets-clients
Without alpha, all servers count as up when the director starts, including the standbys of a database. With
inhibit_on_failure, a former primary keeps its connections. In both cases writes reach the wrong server.
  virtual_server 10.0.0.1 80 {
      lvs_sched fo
      lvs_method DR
      protocol TCP
      delay_loop 1
+     alpha
      @lvs_agent standby_status 503
      real_server 10.0.0.2 80 {
          HTTP_GET {
              url {
                  path /primary
              }
          }
      }
  }

@ not-compared
Linked directors move a VIP to the one that serves more, together with every instance that its services may need. They
do not move it if that could lose clients: with the address owner, with instances that would not fail back together or
differ in active_active, or while a service works whose servers no backup checks. VRRP still fails over.
  global_defs {
      @lvs_agent peer 10.0.0.12
      @lvs_agent peer_key 0123456789abcdef0123456789abcdef
  }
  vrrp_instance VI_1 {
      state MASTER
      ... interface and VRID
-     priority 255
+     priority 200
      ... VIP/24
  }
  virtual_server 10.0.0.1 80 {
      lvs_sched wlc
      lvs_method DR
      protocol TCP
      real_server 10.0.0.2 80 {
      }
  }
"""
