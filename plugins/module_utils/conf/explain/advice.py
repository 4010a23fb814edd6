# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Explanations of the notes that only `lvs-agent check` gives."""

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
"""
