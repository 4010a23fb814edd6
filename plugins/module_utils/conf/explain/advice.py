# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Explanations of the notes that `lvs-agent check` adds to the findings of the language."""

from __future__ import annotations

CATALOGUE = r"""
@ default-interval
Without delay_loop, health checks run every 60 seconds, as in keepalived. A real server that has died gets its share of
new connections until its next check and the retries have failed. Set delay_loop, also if you want 60.
- virtual_server 10.0.0.1 80 {
-     lvs_sched wlc
-     lvs_method NAT
-     protocol TCP
-     real_server 10.0.0.2 80 {
-         TCP_CHECK {
-         }
-     }
- }
+ virtual_server 10.0.0.1 80 {
+     lvs_sched wlc
+     lvs_method NAT
+     protocol TCP
+     delay_loop 5
+     real_server 10.0.0.2 80 {
+         TCP_CHECK {
+         }
+     }
+ }

@ not-compared
Linked directors move a VIP to the one that serves more, together with every instance that its services may need. They
do not where that could lose clients: with the address owner, with instances that would not fail back together or differ
in active_active, or while a service works whose servers no backup checks. VRRP still fails over.
- global_defs {
-     @lvs_agent peer 10.0.0.12
-     @lvs_agent peer_key 0123456789abcdef0123456789abcdef
- }
- vrrp_instance VI_1 {
-     state MASTER
-     interface eth0
-     virtual_router_id 51
-     priority 255
-     virtual_ipaddress {
-         10.0.0.1/24
-     }
- }
- virtual_server 10.0.0.1 80 {
-     lvs_sched wlc
-     lvs_method DR
-     protocol TCP
-     real_server 10.0.0.2 80 {
-     }
- }
+ global_defs {
+     @lvs_agent peer 10.0.0.12
+     @lvs_agent peer_key 0123456789abcdef0123456789abcdef
+ }
+ vrrp_instance VI_1 {
+     state MASTER
+     interface eth0
+     virtual_router_id 51
+     priority 200
+     virtual_ipaddress {
+         10.0.0.1/24
+     }
+ }
+ virtual_server 10.0.0.1 80 {
+     lvs_sched wlc
+     lvs_method DR
+     protocol TCP
+     real_server 10.0.0.2 80 {
+     }
+ }
"""
