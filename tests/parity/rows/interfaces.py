# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Interfaces, addresses, routes and rules that are missing, go, and come back."""

from __future__ import annotations

from ..row import OnPurpose, Row, block, tracked, vrrp

LATER = "ip link add eth7 type veth peer name far7; ip link set far7 up; ip addr add 10.7.0.1/24 dev eth7; ip link set eth7 up"
ON_ETH7 = vrrp().replace("eth0", "eth7")
DYNAMIC = block("global_defs", "dynamic_interfaces")

ROWS = (
    Row(
        "no-interface",
        "The interface is not there",
        ON_ETH7,
        differs=OnPurpose("it waits in FAULT for an interface that may come later, as at boot", ("states", "status")),
    ),
    Row("interface-comes", "The same with dynamic_interfaces; then it comes", DYNAMIC + ON_ETH7, ("start", LATER)),
    Row("interface-deleted", "It is deleted while MASTER", ON_ETH7, (f"{LATER}; start", "ip link del eth7", LATER)),
    Row(
        "interface-deleted-dynamic",
        "The same with dynamic_interfaces, and it comes back",
        DYNAMIC + ON_ETH7,
        (f"{LATER}; start", "ip link del eth7", LATER),
    ),
    Row(
        "link-down",
        "The interface is set down and up",
        vrrp(),
        ("start", "ip link set eth0 down", "ip link set eth0 up"),
        quick=True,
    ),
    Row(
        "cable",
        "The cable is pulled and put back",
        vrrp(),
        ("start", "lan: ip link set eth0 down", "lan: ip link set eth0 up"),
        quick=True,
    ),
    Row(
        "down-at-start",
        "The interface is down at the start, then up",
        vrrp(),
        ("ip link set eth0 down; start", "ip link set eth0 up"),
        quick=True,
    ),
    Row(
        "interface-renamed",
        "The interface of a master is renamed",
        vrrp(),
        ("start", "ip link set eth0 down; ip link set eth0 name old0; ip link set old0 up"),
        quick=True,
    ),
    Row(
        "interface-renamed-back",
        "It is renamed, and renamed back",
        vrrp(),
        (
            "start",
            "ip link set eth0 down; ip link set eth0 name old0; ip link set old0 up",
            "ip link set old0 down; ip link set old0 name eth0; ip link set eth0 up",
        ),
    ),
    Row(
        "flushed",
        "ip addr flush: all addresses of the interface go, the link stays up",
        vrrp(),
        ("start", "ip addr flush dev eth0 scope global", "ip addr add 10.0.0.1/24 dev eth0"),
        differs=OnPurpose("the agent goes to the final state directly", ("states",)),
    ),
    Row(
        "no-own-address",
        "The interface has no address of its own",
        vrrp(),
        ("ip addr flush dev eth0; start", "ip addr add 10.0.0.1/24 dev eth0"),
        quick=True,
    ),
    Row(
        "address-deleted",
        "Somebody deletes the VIP",
        vrrp(),
        ("start", "ip addr del 10.0.0.100/24 dev eth0"),
        differs=OnPurpose("the agent restores what was deleted, and stays master", ("states",)),
    ),
    Row(
        "address-deleted-no-track",
        "The same where it has no_track",
        vrrp(addresses="10.0.0.100/24 no_track"),
        ("start", "ip addr del 10.0.0.100/24 dev eth0"),
        quick=True,
    ),
    Row(
        "second-interface",
        "An address on eth1 (a NAT director's inside), and eth1 goes down",
        vrrp(addresses="10.0.0.100/24\n10.1.0.100/24 dev eth1"),
        ("start", "ip link set eth1 down", "ip link set eth1 up"),
    ),
    Row(
        "second-interface-no-track",
        "The same where that address has no_track",
        vrrp(addresses="10.0.0.100/24\n10.1.0.100/24 dev eth1 no_track"),
        ("start", "ip link set eth1 down", "ip link set eth1 up"),
    ),
    Row(
        "second-interface-missing",
        "An address on an interface that is not there",
        vrrp(addresses="10.0.0.100/24\n10.1.0.100/24 dev eth7"),
        differs=OnPurpose("it waits in FAULT for an interface that may come later, as at boot", ("states", "status")),
    ),
    Row(
        "track-interface",
        "track_interface: eth1 goes down and up",
        vrrp(tracked("interface", "eth1")),
        ("start", "ip link set eth1 down", "ip link set eth1 up"),
        quick=True,
    ),
    Row(
        "track-interface-weight",
        "track_interface with a weight: the priority falls",
        block("global_defs", "vrrp_notify_priority_changes") + vrrp(tracked("interface", "eth1 weight -20")),
        ("start", "ip link set eth1 down", "ip link set eth1 up"),
    ),
    Row(
        "track-interface-missing",
        "track_interface names an interface that does not exist",
        vrrp(tracked("interface", "eth7")),
        differs=OnPurpose("it waits in FAULT for an interface that may come later, as at boot", ("states", "status")),
    ),
    Row(
        "dont-track-primary",
        "dont_track_primary: the interface goes down and up",
        vrrp("dont_track_primary"),
        ("start", "ip link set eth0 down", "ip link set eth0 up"),
    ),
    Row(
        "dont-track-primary-tracked",
        "The same with that interface in track_interface, which is ignored",
        vrrp(f"dont_track_primary\n{tracked('interface', 'eth0')}"),
        ("start", "ip link set eth0 down", "ip link set eth0 up"),
    ),
    Row("excluded", "virtual_ipaddress_excluded", vrrp("virtual_ipaddress_excluded {\n10.0.0.101/24\nfd00::101/64\n}")),
    Row(
        "peer-with-prefix",
        "An address with a peer and its prefix: 10.0.0.5 peer 10.0.0.6/30",
        vrrp(addresses="10.0.0.5 peer 10.0.0.6/30"),
        ("start", "stop"),
        differs=OnPurpose("the peer is set, as the file says", ("addresses", "lost")),
    ),
    Row(
        "address-words",
        "label, scope, broadcast, and no prefix",
        vrrp(addresses="10.0.0.100/24 brd + label eth0:v\n10.0.0.101 scope link\n10.0.0.102/32 dev lo"),
        ("start", "stop"),
    ),
    Row(
        "ipv6",
        "An instance of IPv6 addresses",
        vrrp(addresses="fe80::100\nfd00::100/64"),
        ("start", "ip link set eth0 down", "ip link set eth0 up", "stop"),
        quiet=3,
    ),
    Row(
        "ipv6-switched-off",
        "The kernel takes no IPv6 address there: disable_ipv6=1",
        vrrp(addresses="10.0.0.100/24", lines="virtual_ipaddress_excluded {\nfd00::100/64\n}"),
        ("sysctl -qw net.ipv6.conf.eth0.disable_ipv6=1; start", "stop"),
    ),
    Row("both-families", "IPv4 and IPv6 in one virtual_ipaddress", vrrp(addresses="10.0.0.100/24\nfd00::100/64")),
    Row("no-address", "virtual_ipaddress is empty", vrrp(addresses=""), ("start", "stop")),
    Row(
        "no-address-version-2",
        "The same with version 2",
        vrrp("version 2\nadvert_int 1", addresses="").replace("version 3\n    advert_int 0.2", ""),
        ("start", "stop"),
        quiet=5,
    ),
    Row(
        "address-in-two-instances",
        "The same address in two instances",
        vrrp() + vrrp(name="W", vrid=52),
        ("start", "stop"),
    ),
    Row(
        "routes",
        "Virtual routes and rules come with the master and go with it",
        vrrp(
            "virtual_routes {\n10.9.0.0/24 via 10.0.0.9\n}\nvirtual_rules {\nfrom 10.9.0.0/24 table 100 preference 99\n}"
        ),
        ("start", "stop"),
    ),
    Row(
        "route-deleted",
        "Somebody deletes the virtual route",
        vrrp("virtual_routes {\n10.9.0.0/24 via 10.0.0.9\n}"),
        ("start", "ip route del 10.9.0.0/24"),
        differs=OnPurpose("the agent restores what was deleted", ("routes",)),
    ),
    Row(
        "route-beside-own",
        "A virtual route to a network to which the host has a route of its own",
        vrrp("virtual_routes {\n10.9.0.0/24 via 10.0.0.9\n}"),
        ("ip route add 10.9.0.0/24 via 10.0.0.8", "start", "ip route show 10.9.0.0/24 | cut -d' ' -f3", "stop"),
    ),
    Row(
        "primary-address",
        "The VIP is the host's first address in a network, the host gets a second address there, and the engine stops",
        vrrp(addresses="10.9.0.100/24"),
        (
            "for each in all eth0; do echo 0 >/proc/sys/net/ipv4/conf/$each/promote_secondaries; done; start",
            "ip addr add 10.9.0.1/24 dev eth0",
            "stop",
        ),
        differs=OnPurpose(
            "the kernel must not delete the host's own address with the virtual one", ("addresses", "lost")
        ),
    ),
    Row(
        "route-unreachable",
        "The kernel refuses a virtual route: its gateway is nowhere",
        vrrp("virtual_routes {\n10.9.0.0/24 via 172.31.0.1\n}"),
    ),
    Row(
        "route-on-second-interface",
        "A virtual route by eth1, and eth1 goes down",
        vrrp("virtual_routes {\n10.9.0.0/24 via 10.1.0.9 dev eth1\n}"),
        ("start", "ip link set eth1 down", "ip link set eth1 up"),
    ),
    Row(
        "static",
        "Static addresses, routes and rules are there from the start",
        block("static_ipaddress", "10.1.0.50/24 dev eth1")
        + block("static_routes", "10.9.0.0/24 via 10.1.0.9 dev eth1")
        + block("static_rules", "from 10.9.0.0/24 table 100 preference 77")
        + vrrp(),
        ("start", "stop"),
    ),
    Row(
        "static-alone",
        "A static address, and no instance",
        block("static_ipaddress", "10.1.0.50/24 dev eth1"),
        ("start", "stop"),
        plain=True,
    ),
    Row(
        "vmac",
        "use_vmac: a macvlan with the virtual MAC address",
        vrrp("use_vmac"),
        ("start", "ip link set eth0 down", "ip link set eth0 up", "stop"),
        quiet=3,
        differs=OnPurpose(
            "the macvlan of a router that is not MASTER is down, so that it responds to nothing", ("links",)
        ),
    ),
    Row(
        "vmac-deleted",
        "Somebody deletes the macvlan",
        vrrp("use_vmac"),
        ("start", "ip link del vrrp.51"),
        quiet=3,
        differs=OnPurpose("the agent restores what was deleted, and stays master", ("states",)),
    ),
    Row(
        "up-down-delays",
        "interface_up_down_delays: the link is down for a moment",
        block("interface_up_down_delays", "eth1 3 1") + vrrp(tracked("interface", "eth1")),
        ("start", "ip link set eth1 down; sleep 1; ip link set eth1 up", "ip link set eth1 down"),
        quiet=4,
    ),
)
