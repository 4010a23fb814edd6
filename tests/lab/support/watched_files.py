# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Files whose tables have to be the same for keepalived and the agent. Each tries one part of the MIBs.

@HERE@ is a folder of the director's own. The interfaces are those of watched.LINKS. Long because it is all texts.
"""

from __future__ import annotations

HEAD = """
global_defs {
    router_id lab
    enable_snmp_vrrp
    enable_snmp_checker
    enable_snmp_rfc
    snmp_socket @HERE@/agentx
    script_user root
    vrrp_garp_master_delay 1
    @MORE@
}
"""

ADDRESSES = """
static_ipaddress {
    10.0.0.33/28 brd + dev eth0 scope link
    fd00::33/64 dev eth1
}
vrrp_instance V {
    interface eth0
    virtual_router_id 1
    advert_int 1
    virtual_ipaddress {
        10.0.0.80/24 brd 10.0.0.255 label eth0:1
        10.0.0.81/24 brd +
        10.0.0.82/24 brd -
        10.0.0.83 dev eth1 scope host
        10.0.0.84 peer 10.0.0.99
        10.0.0.85/32
    }
    virtual_ipaddress_excluded {
        10.0.1.5/24 dev eth1 no_track
        fd00::5/64
    }
}
vrrp_instance SIX {
    interface eth0
    virtual_router_id 1
    virtual_ipaddress {
        fe80::80/64
        fd00::80
        fd00::81/64 dev eth1 preferred_lft 3600
    }
}
vrrp_instance NONE {
    interface eth1
    virtual_router_id 2
}
"""

DEVICES = """
vrrp_instance V {
    interface eth0
    virtual_router_id 11
    version 3
    use_vmac
    vmac_xmit_base
    virtual_ipaddress {
        10.0.0.80/24
        10.1.0.80/24 dev eth1
    }
}
vrrp_instance W {
    interface eth1
    virtual_router_id 12
    use_vmac own
    virtual_ipaddress {
        10.1.0.81/24
    }
}
"""

ROUTES = """
static_routes {
    192.0.2.0/24 via 10.0.0.9 dev eth0 metric 5
    blackhole 198.51.100.0/24
    2001:db8::/48 via fd00::9 dev eth0 pref high
}
static_rules {
    from 192.0.2.0/24 table 100 preference 1000
}
vrrp_instance V {
    interface eth0
    virtual_router_id 21
    virtual_ipaddress {
        10.0.0.80/24
    }
    virtual_routes {
        src 10.0.0.80 to 203.0.113.0/25 via 10.0.0.9 dev eth0 table 7 mtu lock 1400 hoplimit 9 advmss 1200
        203.0.113.128/26 dev eth0 rtt 80 rttvar 20 window 1000 cwnd lock 5 initcwnd 6 initrwnd 7 protocol static no_track
        203.0.113.192/26 nexthop via 10.0.0.9 dev eth0 weight 3 nexthop via 10.1.0.9 dev eth1 weight 1 onlink
        unreachable 203.0.113.64/27 table 8
    }
    virtual_rules {
        from 10.0.0.80 lookup 7 priority 1001
        to 203.0.113.0/24 fwmark 3/7 iif eth0 lookup 7 preference 1002
        not from 10.0.0.81 to 10.0.0.82 tos 16 oif eth1 unreachable preference 1003
        uidrange 5-7 table 8 priority 1004
    }
}
"""

TRACKING = """
vrrp_script good {
    script "/usr/bin/true with 'two words'"
    interval 2
    timeout 5
    weight 5
    rise 1
    fall 2
}
vrrp_script bad {
    script /usr/bin/false
    interval 1
    weight -7 reverse
    init_fail
}
track_file number {
    file @HERE@/number
    weight 2
    init_file 3
}
vrrp_track_process sleeps {
    process @HERE@/sleeper
    quorum 1
    quorum_max 3
    weight 4
    delay 1
    full_command
}
vrrp_instance V {
    interface eth0
    virtual_router_id 31
    priority 100
    track_interface {
        eth1 weight 9
    }
    track_script {
        good
        bad weight 3
    }
    track_file {
        number weight 1 reverse
    }
    track_process {
        sleeps
    }
    virtual_ipaddress {
        10.0.0.80
    }
}
vrrp_sync_group G {
    group {
        W
    }
    track_script {
        good
    }
    track_interface {
        eth0
    }
    sync_group_tracking_weight
}
vrrp_instance W {
    interface eth0
    virtual_router_id 32
    virtual_ipaddress {
        10.0.0.81
    }
}
"""

NOTICES = """
vrrp_sync_group G {
    group {
        V
        W
    }
    notify_master "/usr/bin/true group master"
    notify_backup "/usr/bin/true group backup"
    notify_fault /usr/bin/true
    notify_stop "/usr/bin/true 'a b'"
    notify /usr/bin/true
    smtp_alert
}
vrrp_instance V {
    interface eth0
    virtual_router_id 41
    notify_master "/usr/bin/true master" root
    notify_backup "/usr/bin/true backup"
    notify_fault "/usr/bin/true fault"
    notify_stop "/usr/bin/true stop"
    notify "/usr/bin/true 1 '2 3'"
    notify_master_rx_lower_pri "/usr/bin/true lower"
    notify_deleted "/usr/bin/true deleted"
    smtp_alert
    virtual_ipaddress {
        10.0.0.80
    }
}
vrrp_instance W {
    interface eth1
    virtual_router_id 42
    smtp_alert off
    virtual_ipaddress {
        10.1.0.80
    }
}
"""

PREFERENCES = """
vrrp_instance OWNER {
    interface eth0
    virtual_router_id 51
    priority 255
    state MASTER
    virtual_ipaddress {
        10.0.0.51/24
    }
}
vrrp_instance KEPT {
    interface eth0
    virtual_router_id 52
    nopreempt
    garp_master_delay 9
    promote_secondaries
    authentication {
        auth_type PASS
        auth_pass secret
    }
    virtual_ipaddress {
        10.0.0.80
    }
}
vrrp_instance AH {
    interface eth0
    virtual_router_id 53
    advert_int 2
    authentication {
        auth_type AH
        auth_pass secret
    }
    virtual_ipaddress {
        10.0.0.81
    }
}
vrrp_instance UNICAST {
    interface eth0
    virtual_router_id 54
    version 3
    preempt_delay 20
    advert_int 0.25
    accept
    unicast_src_ip 10.0.0.1
    unicast_peer {
        10.0.0.9
    }
    virtual_ipaddress {
        10.0.0.82
    }
}
vrrp_instance STRICT {
    interface eth0
    virtual_router_id 55
    version 3
    strict_mode on
    mcast_src_ip 10.0.0.1
    virtual_ipaddress {
        10.0.0.83
    }
}
"""

FAULT = """
vrrp_instance V {
    interface eth0
    virtual_router_id 61
    track_interface {
        down0
    }
    virtual_ipaddress {
        10.0.0.80
    }
}
vrrp_instance W {
    interface down0
    virtual_router_id 62
    dont_track_primary
    virtual_ipaddress {
        10.2.0.80
    }
}
"""

MAIL = """
vrrp_instance V {
    interface eth0
    virtual_router_id 71
    virtual_ipaddress {
        10.0.0.80
    }
}
"""
MAIL_MORE = """notification_email {
        one@lab.example
        two@lab.example
    }
    notification_email_from director@lab.example
    smtp_server 127.0.0.1 2525
    smtp_connect_timeout 7
    smtp_alert_vrrp off
    no_email_faults
    vrrp_version 3
    enable_traps
    dynamic_interfaces"""

VRRP: dict[str, str] = {
    name: HEAD.replace("@MORE@", more) + text
    for name, more, text in (
        ("addresses", "", ADDRESSES),
        ("devices", "", DEVICES),
        ("routes", "", ROUTES),
        ("tracking", "", TRACKING),
        ("notices", "", NOTICES),
        ("preferences", "", PREFERENCES),
        ("fault", "", FAULT),
        ("mail", MAIL_MORE, MAIL),
    )
}
"""Files without virtual servers, which need no guest."""

SERVICES = """
virtual_server_group G {
    10.0.0.80 80
    10.0.0.81-83 443
    fwmark 7
}
virtual_server_group SIX {
    fd00::80 80
}
virtual_server group G {
    delay_loop 3
    lvs_sched wlc
    lvs_method NAT
    protocol TCP
    quorum 2
    hysteresis 1
    quorum_up "/usr/bin/true up 'two words'"
    quorum_down /usr/bin/true
    sorry_server 10.0.0.99 80
    retry 2
    delay_before_retry 4
    warmup 0
    real_server 10.0.0.11 80 {
        weight 5
        notify_up "/usr/bin/true up"
        notify_down "/usr/bin/true down"
    }
    real_server 10.0.0.12 80 {
        weight 0
        inhibit_on_failure
    }
}
virtual_server fwmark 9 {
    lvs_sched rr
    lvs_method TUN
    real_server 10.0.0.13 0 {
    }
}
virtual_server group SIX {
    lvs_sched sh
    sh-port
    lvs_method DR
    protocol TCP
    real_server fd00::11 80 {
    }
}
"""

SCHEDULERS = """
virtual_server 10.0.0.80 53 {
    lvs_sched rr
    lvs_method DR
    protocol UDP
    ops
    real_server 10.0.0.11 53 {
    }
}
virtual_server 10.0.0.81 80 {
    lvs_sched mh
    mh-port
    mh-fallback
    lvs_method TUN type gue port 6080 csum
    protocol TCP
    persistence_timeout 60
    persistence_granularity 255.255.255.0
    virtualhost www.lab.example
    real_server 10.0.0.11 80 {
        virtualhost one.lab.example
        uthreshold 100
        lthreshold 50
    }
    real_server 10.0.0.12 80 {
        lvs_method DR
    }
}
virtual_server fd00::80 80 {
    lvs_sched wrr
    lvs_method DR
    protocol TCP
    persistence_timeout 30
    persistence_granularity 64
    ha_suspend
    real_server fd00::11 80 {
        weight 2
    }
}
"""

CHECKED = """
track_file here {
    file @HERE@/here
}
virtual_server 10.0.0.80 80 {
    delay_loop 1
    lvs_sched wrr
    lvs_method DR
    protocol TCP
    alpha
    omega
    retry 1
    delay_before_retry 1
    warmup 0
    smtp_alert
    real_server 10.0.0.11 80 {
        weight 3
        FILE_CHECK {
            track_file here
            weight 0
        }
        MISC_CHECK {
            misc_path /usr/bin/true
        }
    }
    real_server 10.0.0.12 80 {
        delay_loop 2
        connect_timeout 4
        inhibit_on_failure
        MISC_CHECK {
            misc_path /usr/bin/false
        }
    }
    real_server 10.0.0.13 80 {
        MISC_CHECK {
            misc_path /usr/bin/false
        }
    }
}
vrrp_instance V {
    interface eth0
    virtual_router_id 81
    virtual_ipaddress {
        10.0.0.80
    }
}
"""
SYNC = """lvs_sync_daemon eth0 V id 5 maxlen 1400 port 8849 ttl 3 group 224.0.0.99
    lvs_timeouts tcp 1000 tcpfin 100 udp 200
    lvs_flush
    lvs_flush_on_stop VS"""

IPVS: dict[str, str] = {
    name: HEAD.replace("@MORE@", more) + text
    for name, more, text in (
        ("services", "", SERVICES),
        ("schedulers", "", SCHEDULERS),
        ("checked", SYNC, CHECKED),
    )
}
"""Files with virtual servers."""
