# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The client probe on the services of the manual's examples, through the IPVS tables of a master and a backup.

The hosts are namespaces that are set up from what each example expects, without an engine, so only requests decide.
"""

from __future__ import annotations

import contextlib
import ipaddress
import socket
import ssl
import subprocess
import threading

import pages
import pytest
import yaml
from ansible_collections.lvs.cluster.plugins.module_utils import conf
from ansible_collections.lvs.cluster.plugins.module_utils.client_probe import director_io, rounds_io
from ansible_collections.lvs.cluster.plugins.module_utils.health import expectations, host_io
from ansible_collections.lvs.cluster.plugins.module_utils.network import format_endpoint
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import render
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.inventory import Inventory
from ansible_collections.lvs.cluster.plugins.plugin_utils.health.targets import plan_targets
from netns import Host, bridge, plug

pytestmark = pytest.mark.uml(limit=240)

NUMBERS = {"d1": 1, "d2": 2, "r1": 11, "r2": 12, "r3": 13}
GROUPS = {"all": list(NUMBERS), "directors": ["d1", "d2"], "real_servers": ["r1", "r2"]}
SECTIONS = (
    *pages.SERVICES,
    "checks#backup-servers",
    "forwarding#one-arm-nat",
    "services#passive-ftp",
    "forwarding#nat",
    "dynamic-pools#weights-that-follow-the-load",
    "scale-out#active-active-pairs",
    "scale-out#one-vip-on-all-directors",
    "scale-out#bgp-and-ecmp",
)
"""tests/lab/plays/test_pages.py has the whole verdict for the other sections with services."""
EXAMPLES = {
    place.partition("#")[2]: pages.shown(place, "lvs_cluster:").replace("{{ vault_peer_key }}", "k" * 32)
    for place in SECTIONS
}


def derive(text):
    variables = yaml.safe_load(text)
    inventory = Inventory(GROUPS, lambda host: {**variables, "lvs_address": f"192.0.2.{NUMBERS[host]}"})
    rendered = render.of_host(variables["lvs_cluster"], "d1", inventory, "lvs_cluster")
    return expectations.derive(conf.read(rendered.text, "keepalived.conf").document)


def format_neighbour(address, number):
    """Another address of the same network, for `ip address add`."""
    network = ipaddress.ip_network(f"{address}/{64 if ':' in address else 24}", strict=False)
    return f"{network[number]}/{network.prefixlen}" + " nodad" * (network.version == 6)


def wrap(connection, tls):
    return tls.wrap_socket(connection, server_side=True) if tls else connection


def respond(sock, tls):
    for _turn in range(100):
        with contextlib.suppress(OSError):
            if sock.type == socket.SOCK_DGRAM:
                sock.sendto(*sock.recvfrom(512))
                continue
            with sock.accept()[0] as accepted, wrap(accepted, tls) as connection:
                connection.recv(4096)
                connection.sendall(b"HTTP/1.1 200 OK\r\n\r\n")


@pytest.fixture(scope="module")
def tls(tmp_path_factory):
    bridge("lan")
    bridge("back")
    pem = str(tmp_path_factory.mktemp("tls") / "pem")
    key = ["-newkey", "ed25519", "-nodes", "-keyout", pem]
    subprocess.run(["openssl", "req", "-x509", "-subj", "/CN=x", *key, "-out", pem], check=True, capture_output=True)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(pem)
    return context


def program_table(director, service, port):
    place = f"-{service['protocol'][0].lower()} {format_endpoint(service['address'], port)}"
    commands = []
    if service["fwmark"]:
        place = f"-f {service['fwmark']}"
        commands.append(f"iptables-legacy -t mangle -A PREROUTING -p tcp -j MARK --set-mark {service['fwmark']}")
    options = "-o" * (service["protocol"] == "UDP") + "-p 600" * service["is_persistent"]
    commands += [f"ipvsadm -A {place} -s rr {options}", "echo 1 >/proc/sys/net/ipv4/ip_forward"]
    for server in service["servers"]:
        method = "-m" if server["method"] == "NAT" else "-g"
        commands.append(f"ipvsadm -a {place} -r {format_endpoint(server['address'], server['port'])} {method}")
    if service["snat"]:
        commands += ["echo 1 >/proc/sys/net/ipv4/vs/conntrack", "iptables-legacy -t nat -A POSTROUTING -j MASQUERADE"]
    director.run("sh", "-efc", "\n".join(commands))


def add_server(stack, name, service, server):
    host = stack.enter_context(contextlib.closing(Host(name)))
    has_gateway = server["method"] == "NAT" and not service["snat"]
    prefix = "/64 nodad" if service["family"] == 6 else "/24"
    plug(host, "eth0", "back" if has_gateway else "lan", server["address"] + prefix)
    host.sysctl(**{"net/ipv4/conf/all/arp_ignore": 1, "net/ipv4/conf/all/arp_announce": 2})
    if has_gateway:
        host.batch("route add default via 10.0.0.1")
    return host


def listen(stack, host, target, server, tls):
    address = server["address"] if server["method"] == "NAT" else target["address"]
    if server["method"] == "DR":
        host.batch(f"address replace {address} dev lo")
    kind = socket.SOCK_STREAM if target["protocol"] == "TCP" else socket.SOCK_DGRAM
    with host:
        sock = stack.enter_context(socket.socket(socket.AF_INET6 if ":" in address else socket.AF_INET, kind))
    sock.bind((address, server["port"] or target["port"]))
    if kind == socket.SOCK_STREAM:
        sock.listen()
    if target["request"]["payload"]:
        threading.Thread(
            target=respond, args=(sock, target["request"]["tls_name"] is not None and tls), daemon=True
        ).start()


@pytest.mark.parametrize("name", EXAMPLES)
def test_an_example_gives_no_false_alarm(tls, name):
    expected = derive(EXAMPLES[name])
    targets = plan_targets("default", {"directors": {"d1": expected}}, [], [])
    services = expected["services"]
    vips = sorted({service["address"] for service in services})
    vip = vips[0]
    is_shared = expected["routed"] or any(router["shared"] for router in expected["routers"])
    with contextlib.ExitStack() as stack:
        master, backup = (stack.enter_context(contextlib.closing(Host(host))) for host in GROUPS["directors"])
        plug(master, "eth0", "lan", format_neighbour(vip, 1), *[address + " nodad" * (":" in vip) for address in vips])
        plug(master, "eth1", "back", "10.0.0.1/24")
        plug(backup, "eth0", "lan", format_neighbour(vip, 2), *vips * is_shared)
        hosts = [add_server(stack, f"r{n}", services[0], server) for n, server in enumerate(services[0]["servers"])]
        for service, target in zip(services, targets):
            for director in (master, backup):
                program_table(director, service, target["port"])
            for host, server in zip(hosts, service["servers"]):
                listen(stack, host, target, server, tls)

        def measure():
            with backup:
                return director_io.measure(targets, host_io.read_links(), vips, rounds_io.Patience())

        assert [row["result"] for row in measure()] == ["not-measured" if is_shared else "served"] * len(services)
        if services[0]["protocol"] == "UDP":  # one-packet scheduling must not hide a broken server
            hosts[0].batch(f"rule add pref 1 from {vip} blackhole")
            assert [(row["result"], row["served"] > 0) for row in measure()] == [("timeout", True)] * len(services)
