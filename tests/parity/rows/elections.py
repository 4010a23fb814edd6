# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Another router on the segment: Debian's keepalived, for all engines alike."""

from __future__ import annotations

from dataclasses import replace

from ..row import ROOT, OnPurpose, Row, block, script, tracked, vrrp


def router(lines: str = "", **more: object) -> str:
    """An instance with an advert a second: on a busy machine shorter intervals would decide elections."""
    text = vrrp(lines, **more).replace("advert_int 0.2", "advert_int 1", 1)  # type: ignore[arg-type]
    return text.replace("version 3", "", 1) if "version" in lines else text


HIGH, LOW = {"rival.conf": router("priority 200")}, {"rival.conf": router("priority 50")}
THERE = "lan: rival rival.conf\nlan: patiently sh -c 'ip -o addr | grep -q 10.0.0.100'"
RIVAL = "lan: rival rival.conf"
GONE = "lan: kill $(cat /run/rival)"
WHO = "lan: ip -o addr | grep -c 10.0.0.100"
FAILS = "/usr/bin/test -e /run/good"

_ROWS: tuple[Row, ...] = (
    Row(
        "rival-higher",
        "A router with a higher priority comes and goes",
        router(),
        ("start", RIVAL, GONE),
        files=HIGH,
    ),
    Row(
        "rival-lower",
        "A router with a lower priority is master; ours starts",
        router(),
        (f"{THERE}\nstart", "stop", WHO),
        files=LOW,
    ),
    Row("nopreempt", "The same with nopreempt", router("nopreempt"), (f"{THERE}\nstart", GONE), files=LOW),
    Row(
        "nopreempt-master",
        "nopreempt with state MASTER",
        router("state MASTER\nnopreempt"),
        (f"{THERE}\nstart", GONE),
        files=LOW,
    ),
    Row("preempt-delay", "preempt_delay 3", router("preempt_delay 3"), (f"{THERE}\nstart",), files=LOW, quiet=4),
    Row(
        "same-priority",
        "Both have one priority: the higher address wins",
        router(),
        ("start", RIVAL),
        files={"rival.conf": router()},
    ),
    Row(
        "nopreempt-weight",
        "nopreempt, and a weighted script fails: nobody takes over",
        ROOT + script(FAILS, "weight -80") + router(f"nopreempt\n{tracked('script', 'chk')}"),
        ("touch /run/good; start", RIVAL, "rm /run/good", WHO),
        files={"rival.conf": router("priority 50\nnopreempt")},
    ),
    Row(
        "other-password",
        "The other router has another password",
        router("version 2\nauthentication {\nauth_type PASS\nauth_pass one\n}"),
        ("start", RIVAL),
        files={"rival.conf": router("priority 200\nversion 2\nauthentication {\nauth_type PASS\nauth_pass two\n}")},
    ),
    Row(
        "version-twice",
        "The file says version 3, then version 2; the other router speaks version 3",
        router("version 3\nversion 2"),
        ("start", RIVAL),
        files=HIGH,
    ),
    Row(
        "other-version",
        "The other router speaks version 2",
        router(),
        ("start", RIVAL),
        files={"rival.conf": router("priority 200\nversion 2")},
    ),
    Row(
        "other-addresses",
        "The other router has other addresses in its list",
        router(),
        ("start", RIVAL),
        files={"rival.conf": router("priority 200", addresses="10.0.0.101/24")},
    ),
    Row(
        "other-vrid",
        "The other router has another virtual_router_id and the same address",
        router(),
        ("start", RIVAL),
        files={"rival.conf": router("priority 200", vrid=77)},
    ),
    Row(
        "other-multicast",
        "The other router sends to another group",
        router(),
        ("start", RIVAL),
        files={"rival.conf": router("priority 200\nmcast_dst_ip 224.0.0.55")},
    ),
    Row(
        "adverts-refused",
        "A firewall refuses the master's adverts, and a router with a lower priority takes over",
        router("priority 150"),
        (
            "start",
            "nft 'add table ip t; add chain ip t c { type filter hook output priority 0; }'",
            "nft add rule ip t c ip protocol 112 drop",
            THERE,
        ),
        files=LOW,
        differs=OnPurpose(
            "a master that cannot send adverts gives up the VIP when it hears another master",
            ("states", "addresses", "lost"),
        ),
    ),
    Row(
        "unicast",
        "Unicast, and the other router has the higher priority",
        router("unicast_src_ip 10.0.0.1\nunicast_peer {\n10.0.0.9\n}"),
        ("start", RIVAL, GONE),
        files={"rival.conf": router("priority 200\nunicast_src_ip 10.0.0.9\nunicast_peer {\n10.0.0.1\n}")},
    ),
    Row(
        "unicast-ttl",
        "The peer is behind a router: its packets have a TTL below 255",
        router("unicast_src_ip 10.0.0.1\nunicast_peer {\n10.0.0.9\n}"),
        ("start", RIVAL),
        files={
            "rival.conf": router("priority 200\nunicast_ttl 60\nunicast_src_ip 10.0.0.9\nunicast_peer {\n10.0.0.1\n}")
        },
    ),
    Row(
        "unicast-ipv6",
        "Unicast over IPv6",
        router("unicast_src_ip fd00::1\nunicast_peer {\nfd00::9\n}", addresses="fd00::100/64"),
        ("start", RIVAL),
        files={
            "rival.conf": router(
                "priority 200\nunicast_src_ip fd00::9\nunicast_peer {\nfd00::1\n}", addresses="fd00::100/64"
            )
        },
    ),
    Row(
        "unicast-stranger",
        "Unicast from a router that is no peer, with vrrp_check_unicast_src",
        block("global_defs", "vrrp_check_unicast_src") + router("unicast_src_ip 10.0.0.1\nunicast_peer {\n10.0.0.8\n}"),
        ("start", RIVAL),
        files={"rival.conf": router("priority 200\nunicast_src_ip 10.0.0.9\nunicast_peer {\n10.0.0.1\n}")},
    ),
    Row(
        "restart-behind-backup",
        "Stopped and started with a backup there",
        router("priority 150"),
        (f"start\n{RIVAL}", "stop; start"),
        files=LOW,
    ),
    Row(
        "two-owners",
        "Two owners of the address",
        router("priority 255"),
        ("start", RIVAL),
        files={"rival.conf": router("priority 255")},
    ),
)
ROWS = tuple(replace(row, quiet=5.0) for row in _ROWS)
