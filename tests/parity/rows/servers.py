# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Virtual and real servers: the kernel's table, who is served, what happens to the service. All of it needs ip_vs."""

from __future__ import annotations

from dataclasses import replace

from ..row import RECORDER, ROOT, OnPurpose, Row, block, vrrp

VIP = "10.0.0.100"
TCP = "TCP_CHECK {\nconnect_timeout 1\n}"
NOTIFY = f'notify_up "{RECORDER} up"\nnotify_down "{RECORDER} down"'


def real(last: int, *lines: str, check: str = TCP, port: str = "80") -> str:
    return block(f"real_server 10.1.0.{last} {port}", check, *lines)


def virtual(*lines: str, servers: str = real(21) + real(22), address: str = f"{VIP} 80") -> str:
    """A service by NAT that is checked every second."""
    times = ("delay_loop 1", "retry 1", "delay_before_retry 1", "warmup 0")
    return block(f"virtual_server {address}", *times, "lvs_sched rr", "lvs_method NAT", "protocol TCP", *lines, servers)


ONE, TWO = "lan: web one 10.1.0.21 80", "lan: web two 10.1.0.22 80"
BOTH = f"ip addr add {VIP}/32 dev lo\n{ONE}\n{TWO}\n"
FIRST_GONE, BOTH_GONE = "lan: kill $(cat /run/web-one)", "lan: kill $(cat /run/web-one) $(cat /run/web-two)"
ASK = f"ask http://{VIP}/ 4"
MISC = 'MISC_CHECK {\nmisc_path "/usr/bin/test -e /run/good"\nmisc_timeout 1\n}'
QUORUM = f'quorum_up "{RECORDER} quorum up"\nquorum_down "{RECORDER} quorum down"'

_ROWS: tuple[Row, ...] = (
    Row(
        "served",
        "Two servers are served; one dies and comes back",
        virtual(),
        (f"{BOTH}start", ASK, FIRST_GONE, ASK, ONE, "stop"),
    ),
    Row(
        "served-by-master",
        "An address of an instance, and its service",
        vrrp() + virtual(),
        (f"{ONE}\n{TWO}\nstart", ASK, "stop"),
    ),
    Row(
        "servers-all-dead",
        "All servers die, with a sorry server",
        ROOT + virtual(QUORUM, "sorry_server 10.1.0.9 8080"),
        (f"{BOTH}start", BOTH_GONE, ONE),
    ),
    Row(
        "servers-all-dead-no-sorry",
        "All servers die, and there is no sorry server",
        ROOT + virtual(QUORUM),
        (f"{BOTH}start", BOTH_GONE, ONE),
    ),
    Row(
        "servers-dead-at-start",
        "No server responds at the start",
        ROOT + virtual(QUORUM, servers=real(21, NOTIFY) + real(22, NOTIFY)),
        ("start", f"{ONE}", "stop"),
    ),
    Row(
        "alpha",
        "With alpha, no server responds at the start",
        ROOT + virtual("alpha", QUORUM, servers=real(21, NOTIFY) + real(22, NOTIFY)),
        ("start", f"{ONE}", "stop"),
    ),
    Row(
        "omega",
        "With omega, notify scripts run at the stop",
        ROOT + virtual("omega", QUORUM, servers=real(21, NOTIFY)),
        (f"{BOTH}start", "stop"),
    ),
    Row(
        "server-notify",
        "notify_up and notify_down of a server, and the FIFO",
        ROOT + virtual(servers=real(21, NOTIFY) + real(22)),
        (f"{BOTH}start", FIRST_GONE, ONE),
    ),
    Row(
        "inhibit",
        "inhibit_on_failure: the weight becomes 0",
        virtual(servers=real(21, "inhibit_on_failure") + real(22)),
        (f"{BOTH}start", FIRST_GONE, ONE),
    ),
    Row(
        "quorum",
        "quorum 2 with hysteresis 0: one of two dies",
        ROOT + virtual("quorum 2", QUORUM, "sorry_server 10.1.0.9 8080"),
        (f"{BOTH}start", FIRST_GONE, ONE),
    ),
    Row(
        "sorry-inhibit",
        "sorry_server_inhibit",
        virtual("sorry_server 10.1.0.9 8080", "sorry_server_inhibit"),
        (f"{BOTH}start", BOTH_GONE, ONE),
    ),
    Row(
        "misc-check",
        "MISC_CHECK: its script fails and is fine",
        ROOT + virtual(servers=real(21, check=MISC)),
        ("touch /run/good; start", "rm /run/good", "touch /run/good"),
    ),
    Row(
        "misc-missing",
        "MISC_CHECK: its script is not there",
        ROOT + virtual(servers=real(21, check='MISC_CHECK {\nmisc_path "/run/none"\n}')),
    ),
    Row(
        "misc-bare-secure",
        "MISC_CHECK: a bare command with enable_script_security",
        block("global_defs", "enable_script_security", "script_user root")
        + virtual(servers=real(21, check='MISC_CHECK {\nmisc_path "true"\n}')),
    ),
    Row(
        "misc-dynamic",
        "misc_dynamic: the exit status is the weight",
        ROOT + virtual(servers=real(21, check='MISC_CHECK {\nmisc_path "/run/weight"\nmisc_dynamic\n}')),
        ("start", "echo 12 >/run/say", "echo 1 >/run/say"),
        files={"weight": "#!/bin/sh\nexit $(cat /run/say 2>/dev/null || echo 7)\n"},
    ),
    Row(
        "http-check",
        "HTTP_GET: the page is another one, then the right one",
        virtual(servers=real(21, check="HTTP_GET {\nconnect_timeout 1\nurl {\npath /\nregex one\n}\n}")),
        (
            f"ip addr add {VIP}/32 dev lo\n{ONE}\nstart",
            "lan: kill $(cat /run/web-one); sleep 0.2; web three 10.1.0.21 80",
            f"lan: kill $(cat /run/web-three); sleep 0.2; {ONE[5:]}",
        ),
    ),
    Row(
        "http-regex-start",
        "HTTP_GET with a regex for the start of the page",
        virtual(servers=real(21, check="HTTP_GET {\nconnect_timeout 1\nurl {\npath /\nregex ^one\n}\n}")),
        (f"{ONE}\nstart",),
        differs=OnPurpose(
            "the body is searched; keepalived includes the header if both arrive together, and `$` never matches there",
            ("states", "ipvs"),
        ),
    ),
    Row(
        "http-check-bad-digest",
        "HTTP_GET with an invalid digest",
        virtual(servers=real(21, check="HTTP_GET {\nconnect_timeout 1\nurl {\npath /\ndigest 0123\n}\n}")),
        (f"{ONE}\nstart",),
        differs=OnPurpose(
            "the agent refuses the file; keepalived lets any page pass the check", ("states", "ipvs", "status")
        ),
    ),
    Row(
        "ssl-check-plain",
        "SSL_GET of a server that speaks plain HTTP",
        virtual(servers=real(21, check="SSL_GET {\nconnect_timeout 1\nurl {\npath /\nstatus_code 200\n}\n}")),
        (f"{ONE}\nstart",),
    ),
    Row(
        "smtp-check",
        "SMTP_CHECK of a mail server that dies",
        virtual(servers=real(21, check="SMTP_CHECK {\nconnect_timeout 1\n}", port="25"), address=f"{VIP} 25"),
        ("lan: mailbox\nstart", "lan: kill $(cat /run/mailbox)"),
    ),
    Row("no-check", "A server without a check", virtual(servers=real(21, check="") + real(22))),
    Row("weight-zero", "weight 0 in the file", virtual(servers=real(21, "weight 0") + real(22)), (f"{BOTH}start", ASK)),
    Row(
        "no-port",
        "No port, and persistence: port 0",
        virtual("persistence_timeout 60", servers=real(21, check="", port="")).replace(f"{VIP} 80", VIP),
    ),
    Row(
        "no-port-alone",
        "No port and no persistence",
        virtual(servers=real(21, check="", port="")).replace(f"{VIP} 80", VIP),
    ),
    Row(
        "group-no-port",
        "A group of one address without a port",
        block("virtual_server_group G", f"{VIP} 0") + virtual(servers=real(21, check=""), address="group G"),
    ),
    Row(
        "group-persistence-zero",
        "A group of addresses, a range and a mark; persistence_timeout 0",
        block("virtual_server_group G", f"{VIP} 80", f"{VIP} 443", "10.0.0.101-103 8080", "fwmark 7")
        + virtual("persistence_timeout 0", servers=real(21, check=""), address="group G"),
    ),
    Row("group-unknown", "A virtual server of a group that is not there", virtual(address="group none") + virtual()),
    Row(
        "fwmark-both-families",
        "One firewall mark for IPv4 and for IPv6",
        block(
            "virtual_server fwmark 1",
            "lvs_sched wlc",
            "lvs_method DR",
            "ip_family inet",
            "real_server 10.1.0.21 {",
            "}",
        )
        + block(
            "virtual_server fwmark 1", "lvs_sched wlc", "lvs_method DR", "ip_family inet6", "real_server fd00::9 {", "}"
        ),
    ),
    Row(
        "lower-threshold",
        "lthreshold without uthreshold",
        virtual(servers=real(21, "lthreshold 50", check="") + real(22, check="")),
        differs=OnPurpose(
            "the agent warns and adds the server; under keepalived the kernel refuses that server", ("ipvs",)
        ),
    ),
    Row(
        "scheduler-unknown",
        "An unknown scheduler",
        virtual(servers=real(21, check="")).replace("lvs_sched rr", "lvs_sched none"),
        differs=OnPurpose(
            "the agent refuses a scheduler that the kernel lacks; keepalived uses wlc instead, which moves clients if a hashing scheduler was meant",
            ("states", "ipvs", "status"),
        ),
    ),
    Row("scheduler-missing", "No scheduler, method or protocol", block(f"virtual_server {VIP} 80", real(21, check=""))),
    Row(
        "server-twice",
        "The same real server twice",
        virtual(servers=real(21, check="") + real(21, "weight 5", check="")),
    ),
    Row(
        "virtual-twice",
        "The same virtual server twice",
        virtual(servers=real(21, check="")) + virtual(servers=real(22, check="")),
        differs=OnPurpose("the real servers of both blocks are one pool, with one quorum", ("states",)),
    ),
    Row(
        "address-prefix",
        "Addresses with a prefix",
        virtual(servers=real(21, check=""))
        .replace(f"{VIP} 80", f"{VIP}/24 80")
        .replace("10.1.0.21 80", "10.1.0.21/24 80"),
    ),
    Row(
        "ipv6-service",
        "A service over IPv6",
        block(
            "virtual_server fd00::100 80",
            "lvs_sched rr",
            "lvs_method DR",
            "protocol TCP",
            "real_server fd00::9 80 {",
            "}",
        ),
    ),
    Row(
        "udp", "A service over UDP", virtual("ops", servers=real(21, check="")).replace("protocol TCP", "protocol UDP")
    ),
    Row(
        "table-foreign",
        "The table has a service of somebody else",
        virtual(),
        (f"{BOTH}ipvsadm -A -t 10.0.0.50:80 -s rr; start", "stop"),
    ),
    Row(
        "table-flush",
        "The same with lvs_flush",
        block("global_defs", "lvs_flush") + virtual(),
        (f"{BOTH}ipvsadm -A -t 10.0.0.50:80 -s rr; start", "stop"),
    ),
    Row(
        "table-cleared",
        "Somebody clears the IPVS table",
        virtual(),
        (f"{BOTH}start", "ipvsadm -C"),
        differs=OnPurpose("it compares the table with the file every 10 s, and restores what is missing", ("ipvs",)),
        quiet=12,
    ),
    Row("keep-table", "It stops with -I (--dont-release-ipvs)", virtual(), (f"{BOTH}start -I", "stop")),
    Row(
        "second-engine-table",
        "A second engine is started by hand beside a serving one, and interrupted",
        virtual(),
        (f"{BOTH}start", "timeout -s INT 12 $ENGINE -n -l >/run/second 2>&1; true", ASK),
    ),
    Row(
        "checker-killed",
        "The process that checks is killed",
        virtual(),
        (f"{BOTH}start", "kill -9 $(children | tail -n 1)", ASK),
    ),
    Row(
        "service-reload-more",
        "A reload with a server more and one with another weight",
        virtual(servers=real(21)),
        (f"{BOTH}start", "become new.conf", ASK),
        files={"new.conf": virtual(servers=real(21, "weight 3") + real(22))},
    ),
    Row(
        "service-reload-less",
        "A reload without one of the servers",
        virtual(),
        (f"{BOTH}start", "become new.conf"),
        files={"new.conf": virtual(servers=real(22))},
    ),
    Row("service-reload-down", "A reload while a server is down", virtual(), (f"{BOTH}start", FIRST_GONE, "reload")),
    Row(
        "service-reload-gone",
        "A reload without the virtual server",
        virtual() + vrrp(),
        (f"{BOTH}start", "become new.conf"),
        files={"new.conf": vrrp()},
    ),
    Row(
        "service-reload-scheduler",
        "A reload with another scheduler",
        virtual(),
        (f"{BOTH}start", "become new.conf"),
        files={"new.conf": virtual().replace("rr", "wlc")},
    ),
    Row(
        "sync-daemon",
        "lvs_sync_daemon follows an instance",
        block("global_defs", "lvs_sync_daemon eth0 V id 5") + vrrp() + virtual(),
        (
            f"{BOTH}start; patiently sh -c 'ipvsadm -l --daemon | grep -q master'; ipvsadm -l --daemon",
            "ip link set eth0 down",
            "ipvsadm -l --daemon",
        ),
    ),
    Row(
        "timeouts",
        "lvs_timeouts",
        block("global_defs", "lvs_timeouts tcp 100 tcpfin 20 udp 30") + virtual(),
        ("ipvsadm --set 900 120 300; start; ipvsadm -l --timeout", "stop; ipvsadm -l --timeout"),
    ),
    Row(
        "ha-suspend",
        "ha_suspend: no checks while the address is not here",
        virtual("ha_suspend") + vrrp(),
        ("start", "ip link set eth0 down"),
    ),
)
ROWS = tuple(replace(row, guest=True) for row in _ROWS)
