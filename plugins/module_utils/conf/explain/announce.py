# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Explanations of the findings about directors that announce their addresses to routers."""

from __future__ import annotations

CATALOGUE = r"""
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
