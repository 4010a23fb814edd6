# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Writes the parts of a keepalived.conf for simulated directors. Join them with `+`."""

from .kernel import FRONT, NETWORKS, find_interface

VIP, GATEWAY = "192.0.2.80", "10.1.0.201"
R1, R2, R3, R4 = (f"10.1.0.{number}" for number in range(11, 15))
CHECK = "TCP_CHECK {\nconnect_timeout 1\nretry 1\ndelay_before_retry 1\n}"


def block(head, *lines):
    return "".join(f"{line.rstrip()}\n" for line in (f"{head} {{", *lines, "}") if line)


def own(text):
    """Give each line the prefix of the agent's own keywords."""
    return "".join(f"@lvs_agent {line}\n" for line in text.splitlines())


def global_defs(peers, *lines, interface=FRONT, syncs=True):
    """peers: the numbers of the other directors; none for plain VRRP. interface: that of the link."""
    link = [own(f"peer {NETWORKS[interface]}{number}") for number in peers]
    if peers:
        link.append(own(f"peer_key {'k' * 40}"))
    return block("global_defs", "lvs_sync_daemon eth0 id 51" if syncs else "", *link, *lines)


def instance(priority, *lines, name="V", address=VIP):
    """The last byte of the address is the virtual router's id."""
    place = f"interface {find_interface(address)}", f"virtual_router_id {address.rpartition('.')[2]}"
    return block(
        f"vrrp_instance {name}", *place, f"priority {priority}", block("virtual_ipaddress", f"{address}/24"), *lines
    )


def sync_group(name, members, *lines):
    return block(f"vrrp_sync_group {name}", block("group", *members), *lines)


def script(name, *lines):
    """It fails while its name is in `Director.failing_scripts`."""
    return block(f"vrrp_script {name}", f'script "/bin/true {name}"', "interval 1", *lines)


def service(port, servers, *lines, address=VIP, method="DR"):
    """A lost path to a server is detected within 5 s."""
    real_servers = (block(f"real_server {server} {port}", CHECK) for server in servers)
    settings = "protocol TCP", "lvs_sched wrr", f"lvs_method {method}", "delay_loop 2"
    return block(f"virtual_server {address} {port}", *settings, *lines, *real_servers)


def dns_pool(name, *lines):
    """A line for `service`."""
    return own(block(f"dns_pool {name}", "network 10.1.0.0/24", CHECK, *lines))
