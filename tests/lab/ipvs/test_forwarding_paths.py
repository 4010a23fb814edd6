# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A client judges a change of the forwarding method, and the remedies for responses that a director drops."""

from __future__ import annotations

import itertools
import signal
import subprocess
import sys
from pathlib import Path

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils import conf
from ansible_collections.lvs.cluster.plugins.module_utils.change import install_io, methods_io
from ansible_collections.lvs.cluster.plugins.module_utils.change.revision import Revision
from ansible_collections.lvs.cluster.plugins.module_utils.health import (
    director_checks,
    expectations,
    facts_io,
    host_io,
    server_io,
)
from ansible_collections.lvs.cluster.plugins.module_utils.host import dr_routes_io, ipvs_table
from ansible_collections.lvs.cluster.plugins.plugin_utils.health import return_path
from ansible_collections.lvs.cluster.plugins.plugin_utils.health.survey import Survey
from netns import Host, becomes, bridge, connect, get, plug
from speaker import ENVIRONMENT

pytestmark = pytest.mark.uml(limit=200)

SERVERS = {"10.1.0.80": "10.2.0.2", "fd01::80": "fd02::2"}
"""By VIP."""
PORTS = range(81, 90)
FILE = "/run/paths.conf"
SETTINGS = {"ipv4/conf/all/accept_local": 1, "ipv4/conf/all/rp_filter": 0, "ipv6/conf/all/forwarding": 1}
_ports = itertools.cycle(PORTS)


class Network:
    """A client and a real server, whose gateway is the director between them."""

    def __init__(self):
        self.client, self.director, self.server = Host("client"), Host("director"), Host("server")
        for host in (self.client, self.director, self.server):
            host.sysctl(**{"net/ipv6/conf/default/accept_dad": 0})
        for number, host in ((1, self.client), (2, self.server)):
            bridge(f"net{number}")
            plug(self.director, f"eth{number}", f"net{number}", f"10.{number}.0.1/24", f"fd0{number}::1/64")
            plug(host, "eth0", f"net{number}", f"10.{number}.0.2/24", f"fd0{number}::2/64")
            host.batch(f"route add default via 10.{number}.0.1", f"route add default via fd0{number}::1")
        self.director.batch(*(f"addr add {vip} dev eth1" for vip in SERVERS))
        self.director.sysctl(**{"net/ipv4/ip_forward": 1})
        self.server.sysctl(**{"net/ipv4/conf/all/arp_ignore": 1, "net/ipv4/conf/all/arp_announce": 2})
        self.server.batch(*(f"addr add {vip} dev lo" for vip in SERVERS), "link set tunl0 up", "link set ip6tnl0 up")
        self.server.batch("addr add 10.1.0.80 dev tunl0")
        self.server.web("::", *PORTS)
        self.port = 0

    def write(self, method):
        text = "".join(
            f"virtual_server {vip} {self.port} {{\nprotocol TCP\nlvs_sched rr\nlvs_method {method}\n"
            f"real_server {server} {self.port} {{\n}}\n}}\n"
            for vip, server in SERVERS.items()
        )
        Path(FILE).write_text(text)
        return text

    def start(self, engine):
        agent = ["env", ENVIRONMENT, sys.executable, "-m", "lvs_agent", "run"]
        return self.director.start(
            *(agent if engine == "agent" else [engine]), "-Cnl", "-f", FILE, log="/run/paths.log"
        )

    def await_method(self, method):
        def list_methods():
            return [row.method for row in ipvs_table.rows(self.director.read("/proc/thread-self/net/ip_vs"))]

        becomes(list_methods, [method] * 2, 20)

    def fill_table(self, method):
        """Fill the table without an engine, and return the requirements of that configuration."""
        for vip, server in SERVERS.items():
            service, real = (
                f"[{host}]:{self.port}" if ":" in host else f"{host}:{self.port}" for host in (vip, server)
            )
            self.director.run("ipvsadm", "-A", "-t", service, "-s", "rr")
            self.director.run(
                "ipvsadm", "-a", "-t", service, "-r", real, {"NAT": "-m", "DR": "-g", "TUN": "-i"}[method]
            )
        return expectations.derive(conf.read(self.write(method), FILE).document)

    def list_served(self, timeout=10):
        with self.client:
            return [vip for vip in SERVERS if get(vip, self.port, timeout)]

    def list_routed(self):
        with self.director:
            return dr_routes_io.list_servers()


@pytest.fixture(scope="module")
def hosts():
    subprocess.run(["modprobe", "-a", "ip_vs_rr", "ipip", "ip6_tunnel"], check=True)
    network = Network()
    yield network
    for host in (network.client, network.director, network.server):
        host.close()


@pytest.fixture
def network(hosts):
    hosts.port = next(_ports)
    hosts.director.sysctl(**{f"net/{name}": value for name, value in SETTINGS.items()})
    yield hosts
    hosts.director.kill(signal.SIGTERM)
    hosts.director.run("ipvsadm", "-C")


@pytest.mark.parametrize(
    ("engine", "method", "way"),
    [("agent", "NAT", "reload"), ("agent", "TUN", "start"), ("keepalived", "NAT", "reload")],
)
def test_a_change_to_dr_serves_old_and_new_clients(network, engine, method, way):
    def write_revision(method):
        return Revision(method, FILE, engine, {FILE: install_io.make_file(network.write(method).encode())})

    old = write_revision(method)
    daemon = network.start(engine)
    network.await_method(method)
    with network.client:
        connections = [connect(vip, network.port, 20) for vip in SERVERS]
    new = write_revision("DR")
    with network.director:
        assert methods_io.prepare_routes(old, new) == []
    if way == "reload":
        daemon.send_signal(signal.SIGHUP)
    else:
        network.director.stop(daemon)
        daemon = network.start(engine)
    network.await_method("DR")
    for connection in connections:  # their packets are the first, and fill the route cache
        with connection:
            connection.sendall(b"GET / HTTP/1.1\r\nHost: lab\r\n\r\n")
            assert connection.recv(4096).startswith(b"HTTP/1.1 200")
    assert network.list_served() == list(SERVERS)
    with network.director:
        methods_io.prune_routes(new)
    assert network.list_routed() == set(SERVERS.values())
    network.director.stop(daemon)
    if engine == "keepalived":
        with network.director:
            methods_io.prune_routes(old)
    assert network.list_routed() == set()


def apply_remedy(network, finding):
    network.director.run("sh", "-c", finding.remedy.split("`")[1])


@pytest.mark.parametrize("method", ["DR", "TUN"])
def test_the_remedy_for_a_director_as_gateway(network, method):
    description = {"directors": {"d": network.fill_table(method)}, "addresses": {}}
    expected = description["directors"]["d"]
    with network.server:
        paths = server_io.examine_server({"default": description})["paths"]["default"]

    def examine():
        with network.director:
            links = host_io.read_links()
            report = {"links": links, "director": {"sysctls": facts_io.collect_facts(expected, links).sysctls}}
        survey = Survey("default", description, {"d": report})
        return [return_path.check_direct(survey, "r", *pair) for pair in zip(paths, expected["services"])]

    network.director.sysctl(**{f"net/{name}": 1 - value for name, value in SETTINGS.items()})
    network.director.sysctl(**{"net/ipv4/conf/eth2/accept_local": 0, "net/ipv4/conf/eth2/rp_filter": 0})
    assert network.list_served(0.3) == []
    for (finding,) in examine():
        assert finding.level == "error"
        apply_remedy(network, finding)
    assert network.list_served() == list(SERVERS)
    assert examine() == [[], []]


def test_the_remedy_for_the_forward_policy_of_docker(network):
    def examine():
        with network.director:
            return director_checks.check_director(expected, facts_io.collect_facts(expected, host_io.read_links()))

    expected = network.fill_table("NAT")
    rules = ["-N DOCKER-USER", "-A FORWARD -j DOCKER-USER", "-A FORWARD -i docker0 -j ACCEPT", "-P FORWARD DROP"]
    for program, rule in itertools.product(("iptables-legacy", "ip6tables-legacy"), rules):
        network.director.run(program, *rule.split())
    assert network.list_served(0.3) == []
    for finding in examine():
        assert (finding.code, "DOCKER-USER" in finding.remedy) == ("answers-blocked", True)
        apply_remedy(network, finding)
    assert network.list_served() == list(SERVERS)
    assert examine() == []
