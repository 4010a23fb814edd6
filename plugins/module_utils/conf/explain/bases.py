# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""The lines that many examples need, and that are never their point. An example includes them with `... NAME`."""

from __future__ import annotations

BASES = """
@ interface and VRID
interface eth0
virtual_router_id 51

@ VIP
virtual_ipaddress {
    10.0.0.1
}

@ VIP/24
virtual_ipaddress {
    10.0.0.1/24
}

@ interface, VRID and VIP
... interface and VRID
... VIP

@ instance VI_1
vrrp_instance VI_1 {
    ... interface, VRID and VIP
}

@ instance VI_1 that tracks chk
vrrp_instance VI_1 {
    ... interface, VRID and VIP
    track_script {
        chk
    }
}

@ instance VI_1 at priority 150
vrrp_instance VI_1 {
    ... interface and VRID
    priority 150
    ... VIP/24
}

@ instance VI_1 at priority 100
vrrp_instance VI_1 {
    ... interface and VRID
    priority 100
    ... VIP/24
}

@ instance VI_2 on eth1 at priority 150
vrrp_instance VI_2 {
    interface eth1
    virtual_router_id 52
    priority 150
    virtual_ipaddress {
        10.1.0.254/24
    }
}

@ instance VI_2 on eth1 at priority 100
vrrp_instance VI_2 {
    interface eth1
    virtual_router_id 52
    priority 100
    virtual_ipaddress {
        10.1.0.254/24
    }
}

@ instance VI_1 of d2 with unicast
vrrp_instance VI_1 {
    ... interface and VRID
    priority 100
    unicast_src_ip 10.0.0.12
    unicast_peer {
        10.0.0.11
    }
    ... VIP/24
}

@ active_active instance VI_1
vrrp_instance VI_1 {
    ... interface and VRID
    @lvs_agent active_active
    ... VIP
}

@ sync group of VI_1 and VI_2
vrrp_sync_group G {
    group {
        VI_1
        VI_2
    }
}

@ script chk
vrrp_script chk {
    script "/usr/bin/pgrep nginx"
}

@ rr, NAT and TCP
lvs_sched rr
lvs_method NAT
protocol TCP

@ real server
real_server 10.1.0.1 80 {
}

@ real server with TCP_CHECK
real_server 10.0.0.2 80 {
    TCP_CHECK {
    }
}
"""
