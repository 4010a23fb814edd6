# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the engines and the applications are given: the short form, and keepalived's usual hand-written file."""

from __future__ import annotations

import sys

from ansible_collections.lvs.cluster.plugins.module_utils import conf
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import director_needs, peer_link, render
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.inventory import Inventory

AGENT, KEEPALIVED = "agent", "keepalived"
PROXY, RESOLVER = "proxy", "resolver"
VIP, BACKEND, CLIENT = "10.0.0.100", "10.0.0.30", "10.0.0.9"
ADDRESSES = {"d1": "10.0.0.1", "d2": "10.0.0.2"}
QUERY = b"\1\0\0\1\0\0\0\0\0\0\3nas\3lan\0\0\1\0\1"
"""A DNS query for the address of nas.lan, without its id."""

HAPROXY = f"""global
    nbthread 1
    maxconn 500
defaults
    mode http
    timeout connect 5s
    timeout client 60s
    timeout server 60s
listen web
    bind :80
    bind :443 ssl crt {{certificate}}
    server site {BACKEND}:8080
"""
UNBOUND = """server:
    interface: 0.0.0.0
    interface-automatic: yes
    do-ip6: no
    access-control: 0.0.0.0/0 allow
    username: ""
    chroot: ""
    pidfile: ""
    use-syslog: no
    module-config: iterator
    local-zone: "." static
    local-data: ". SOA ns.lan. root.lan. 1 60 60 60 60"
    local-data: ". NS ns.lan."
    local-data: "nas.lan. A 10.0.0.9"
"""
LOOKUP = f"""#!{sys.executable} -IS
import socket
sock = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
sock.settimeout(1)
sock.connect(("127.0.0.1", 53))
sock.send(b"id" + {QUERY!r})
sock.recv(512)
"""
"""It stands for `dig +time=1 +tries=1`, which the lab lacks."""

_TRACKS = {PROXY: {"port": 80, "path": "/health"}, RESOLVER: {"type": "dns"}}
_SCRIPTS = {PROXY: "/usr/bin/curl -fs --noproxy 127.0.0.1 -o /dev/null http://127.0.0.1/health", RESOLVER: "{lookup}"}
USUAL_GLOBALS = "global_defs {\n    script_user root\n}\n"
_USUAL = """vrrp_script application{suffix} {{
    script "{script}"
    interval 2
    fall 2
    rise 2
    weight -20
}}
vrrp_instance VI_{vrid} {{
    state {state}
    interface eth0
    virtual_router_id {vrid}
    priority {priority}
    advert_int 1
    virtual_ipaddress {{
        {vip}
    }}
    track_script {{
        application{suffix}
    }}
}}
"""


def write_usual_router(number: int, script: str, vip: str, rank: int) -> str:
    """The script and the instance of one VIP. number: of the VIP; rank: of the host. Both count from 0."""
    state, priority = ("BACKUP", 101 - rank) if rank else ("MASTER", 110)
    return _USUAL.format(script=script, state=state, priority=priority, vip=vip, vrid=51 + number, suffix=number or "")


def write_usual_file(name: str, application: str, lookup: str) -> str:
    """lookup: the path of the program LOOKUP."""
    script = _SCRIPTS[application].format(lookup=lookup)
    return USUAL_GLOBALS + write_usual_router(0, script, f"{VIP}/24", list(ADDRESSES).index(name))


def render_file(description: dict, name: str, addresses: dict[str, str], engine: str, prefix: int = 24) -> str:
    """Return a host's file, as the role would write it. addresses: those of all directors on eth0, by name."""
    description, variables = {**description, "interface": "eth0"}, {}
    for host, address in addresses.items():
        eth0 = {"device": "eth0", "ipv4": {"address": address, "prefix": str(prefix)}}
        facts = {"interfaces": ["eth0"], "eth0": eth0}
        variables[host] = {"lvs_cluster": description, "lvs_address": address, "ansible_facts": facts}
    inventory = Inventory({"all": list(addresses), "directors": list(addresses)}, variables.__getitem__)
    rendering = render.of_host(description, name, inventory, "lvs_cluster", engine)
    if rendering.errors:
        raise ValueError("\n".join(rendering.errors))
    return rendering.text.replace(peer_link.MANAGED_KEY, "k" * 32)


def render_short_form(name: str, application: str, *, preempts: bool) -> tuple[str, dict[str, str]]:
    """Return a host's file and its sysctls, as the role would set them."""
    description = {"vip": f"{VIP}/24", "track": _TRACKS[application], **({"preempt": True} if preempts else {})}
    text = render_file(description, name, ADDRESSES, AGENT)
    return text, dict(director_needs.needs(conf.read(text, name).document, AGENT).sysctls)
