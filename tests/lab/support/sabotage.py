# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ways to break the cluster of verdict/test_sabotage.py, and some that do no harm."""

from typing import NamedTuple

from plays import VIPS

DR, NAT, TUN = (VIPS[method][4] for method in ("DR", "NAT", "TUN"))
NOWHERE = "lladdr 02:00:00:00:00:99 nud permanent"


class Sabotage(NamedTuple):
    """host '': the router. fails: clients notice it. is_hidden: requests of the backup director cannot."""

    host: str
    command: str
    repair: str
    fails: bool = True
    is_hidden: bool = False


def rule(host, text, table="filter", program="iptables-legacy", **more):
    return Sabotage(host, f"{program} -t {table} -I {text}", f"{program} -t {table} -D {text}", **more)


def ip(host, kind, text, **more):
    add = "add" if kind.endswith("rule") else "replace"
    return Sabotage(host, f"ip {kind} {add} {text}", f"ip {kind} del {text}", **more)


def sysctl(host, name, value, **more):
    path = f"/proc/sys/net/{name}"
    return Sabotage(host, f"cat {path} >/run/saved; echo {value} >{path}", f"cat /run/saved >{path}", **more)


def remove_address(host, text):
    return Sabotage(host, f"ip address del {text}", f"ip address add {text}")


CASES = {
    "nothing": Sabotage("d1", ":", ":", fails=False),
    "prerouting-DR": rule("d1", f"PREROUTING -d {DR} -j DROP", "mangle"),
    "input-TUN": rule("d1", f"INPUT -d {TUN} -p tcp -j REJECT"),
    "input-after-the-SYN-DR": rule("d1", f"INPUT -d {DR} -p tcp ! --syn -j DROP"),
    "input-resets-after-the-SYN-DR": rule("d1", f"INPUT -d {DR} -p tcp ! --syn -j REJECT --reject-with tcp-reset"),
    "input-IPv6-NAT": rule("d1", f"INPUT -d {VIPS['NAT'][6]} -p tcp -j DROP", program="ip6tables-legacy"),
    "forward-NAT": rule("d1", "FORWARD -p tcp -j DROP"),
    "output-TUN": rule("d1", "OUTPUT -p 4 -j DROP"),
    "postrouting-DR": rule("d1", f"POSTROUTING -d {DR} -j DROP", "mangle"),
    "server-input-DR": rule("r1", f"INPUT -d {DR} -j DROP"),
    "server-output-TUN": rule("r2", f"OUTPUT -s {TUN} -j DROP"),
    "server-tunnel-protocol-TUN": rule("r2", "INPUT -p 4 -j DROP"),
    "server-blackhole-rule-DR": ip("r1", "rule", f"pref 1 from {DR} blackhole"),
    "server-bypasses-gateway-NAT": ip("r2", "rule", "pref 1 from 10.9.1.12 lookup main"),
    "server-rule-IPv6-TUN": ip("r1", "-6 rule", f"pref 1 from {VIPS['TUN'][6]} prohibit"),
    "master-rule-NAT": ip("d1", "rule", "pref 1 iif eth1 from 10.9.1.11 blackhole"),
    "server-default-route-DR": Sabotage("r1", "ip route del default", "ip route add default via 10.9.1.10"),
    "router-drops-responses-DR": ip("", "rule", f"pref 1 from {DR} blackhole"),
    "forwarding-of-one-interface-NAT": sysctl("d1", "ipv4/conf/eth1/forwarding", 0),
    "forwarding-IPv6-NAT": sysctl("d1", "ipv6/conf/all/forwarding", 0),
    "server-ttl-NAT": sysctl("r2", "ipv4/ip_default_ttl", 1),
    "server-rp-filter-TUN": sysctl("r1", "ipv4/conf/tunl0/rp_filter", 1),
    "neighbour-gateway-NAT": ip("r1", "neigh", f"10.9.1.254 dev eth0 {NOWHERE}"),
    "neighbour-router-IPv6-DR": ip("r2", "neigh", f"fd00:91::10 dev eth0 {NOWHERE}"),
    "server-lacks-the-VIP-DR": remove_address("r2", f"{DR}/32 dev lo"),
    "tunnel-down-TUN": Sabotage("r1", "ip link set tunl0 down", "ip link set tunl0 up"),
    "listener-on-its-own-address-DR": Sabotage(
        "r1",
        "systemctl stop load; systemd-run -u own web r1 10.9.1.11 80;"
        " curl -s --retry 20 --retry-delay 1 --retry-connrefused 10.9.1.11",
        "systemctl stop own; systemctl start load",
    ),
    "master-drops-the-clients": rule("d1", "INPUT -s 172.20.0.0/24 -j DROP", is_hidden=True),
    "server-route-to-the-clients": ip("r1", "route", "blackhole 172.20.0.0/24", is_hidden=True),
    "router-neighbour-entry": ip("", "neigh", f"{DR} dev lan {NOWHERE}", is_hidden=True),
    "harmless-firewall-of-the-backup": rule("d2", f"INPUT -s {DR} -j DROP", fails=False),
    "harmless-only-clients-are-admitted": rule("d1", f"INPUT -d {DR} ! -s 172.20.0.0/24 -j DROP", fails=False),
    "harmless-forwarding-of-the-backup": sysctl("d2", "ipv4/conf/eth1/forwarding", 0, fails=False),
}
YIELDS = ("forwarding-of-one-interface-NAT", "forwarding-IPv6-NAT")
"""The master finds these in its own settings, and ends the outage by yielding."""


def apply(site, name, *, is_repair):
    """Break or repair a site of routed_site.py."""
    case = CASES[name]
    host = site.hosts[case.host]
    if name == "listener-on-its-own-address-DR":  # there is no systemd
        host.kill()
        host.web("::" if is_repair else "10.9.1.11")
    else:
        host.run("sh", "-ec", (case.repair if is_repair else case.command).replace("/run/", f"/run/{site.prefix}"))
