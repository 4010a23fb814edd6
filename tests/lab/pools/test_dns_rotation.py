# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Five minutes of partial responses from dnsmasq and from Unbound, each behind a dead name server, with clients.

Both resolve from a source that gives 8 of 12 records at random, as Route 53 does. With -rP it prints the counts.
"""

from __future__ import annotations

import collections
import contextlib
import random
import socket
import subprocess
import threading
import time
from pathlib import Path

import dns.message
import dns.rrset
import pytest
from checker_directors import Ours
from netns import Host, Poller, becomes, bridge, plug

pytestmark = pytest.mark.uml(limit=600, mem="512M")

DURATION, SETTLED = 300, 120
SERVERS = [f"10.1.0.{number}" for number in range(1, 13)]
DEAD_PORT, SOURCE_PORT = 5300, 5301
RESOLVERS = {"dnsmasq": ("192.0.2.80", 5302), "unbound": ("192.0.2.81", 5303)}
"""The VIP of its pool, and its port."""
UNBOUND = f"""
server:
  interface: 127.0.0.1@{RESOLVERS["unbound"][1]}
  do-daemonize: no
  do-not-query-localhost: no
  chroot: ""
  username: ""
  directory: "/run"
  pidfile: ""
  use-syslog: no
  module-config: "iterator"
  outgoing-range: 16
forward-zone:
  name: "."
  forward-addr: 127.0.0.1@{SOURCE_PORT}
"""


def serve_subsets(source, counts, is_over):
    rng = random.Random(1)
    source.settimeout(0.5)
    ends = time.monotonic() + DURATION + 2 * SETTLED
    while not is_over.is_set() and time.monotonic() < ends:
        with contextlib.suppress(TimeoutError):
            data, sender = source.recvfrom(2000)
            response = dns.message.make_response(dns.message.from_wire(data), recursion_available=True)
            name = response.question[0].name
            response.answer.append(dns.rrset.from_text(name, 1, "IN", "A", *rng.sample(SERVERS, 8)))
            counts[name.labels[0].decode()] += 1
            source.sendto(response.to_wire(), sender)


@pytest.fixture
def site():
    subprocess.run(["modprobe", "ip_vs_wrr"], check=True)
    director, client, servers = Ours("director"), Host("client"), Host("servers")
    for switch in ("front", "back"):
        bridge(switch)
    plug(director, "e0", "front", "192.0.2.80/24")
    plug(director, "e1", "back", "10.2.0.1/24")
    plug(client, "e0", "front", "192.0.2.10/24")
    plug(servers, "e0", "back", "10.2.0.2/24")
    director.batch("address add 192.0.2.81/24 dev e0", "route add 10.1.0.0/24 via 10.2.0.2")
    director.run("sysctl", "-qw", "net.ipv4.ip_forward=1")
    servers.batch("route add local 10.1.0.0/24 dev lo", "route add default via 10.2.0.1")
    servers.web("0.0.0.0", 80)
    yield director, client
    for host in (director, client, servers):
        host.close()


@pytest.fixture
def subsets(site):
    """By resolver: how many responses the source has given it."""
    director, counts, is_over = site[0], collections.Counter(), threading.Event()
    with director:
        dead, source = (socket.socket(socket.AF_INET, socket.SOCK_DGRAM) for _socket in range(2))
    with dead, source:
        dead.bind(("127.0.0.1", DEAD_PORT))
        source.bind(("127.0.0.1", SOURCE_PORT))
        thread = threading.Thread(target=serve_subsets, args=(source, counts, is_over), daemon=True)
        thread.start()
        options = ["keep-in-foreground", "conf-file=/dev/null", "no-resolv", "no-hosts", "pid-file=", "user=root"]
        options += ["listen-address=127.0.0.1", "bind-interfaces", f"port={RESOLVERS['dnsmasq'][1]}", "log-facility=-"]
        options.append(f"server=127.0.0.1#{SOURCE_PORT}")
        director.start("dnsmasq", *(f"--{each}" for each in options), log="/run/dnsmasq.log")
        (director.folder / "unbound.conf").write_text(UNBOUND)
        director.start("unbound", "-c", f"{director.folder}/unbound.conf", log="/run/unbound.log")
        yield counts
        is_over.set()
        thread.join()


def write_service(name, vip, port):
    pool = [f"dns_pool {name}.lab.example {{", "network 10.1.0.0/24", "interval 1"]
    pool += [f"nameserver 127.0.0.1 {number}" for number in (DEAD_PORT, port)]
    pool += ["TCP_CHECK {", "connect_timeout 20", "}", "}"]
    lines = [f"virtual_server {vip} 80 {{", "protocol TCP", "lvs_method NAT", "lvs_sched wrr", "delay_loop 10"]
    return "\n".join([*lines, *(f"@lvs_agent {line}" for line in pool), "}\n"])


def test_no_request_is_lost_and_no_server_drains_once_all_are_known(site, subsets):
    def count_serving():
        return [sum(map(bool, weights.values())) for weights in director.ipvs().values()]

    director, client = site
    director.load("".join(write_service(name, *place) for name, place in RESOLVERS.items()))
    director.up()
    whole = [len(SERVERS)] * len(RESOLVERS)
    becomes(count_serving, whole, SETTLED)
    log_of_learning = Path(director.log).read_text()
    pollers = {name: Poller(client, vip, every=0.2, timeout=20) for name, (vip, _port) in RESOLVERS.items()}
    ends = time.monotonic() + DURATION
    while time.monotonic() < ends:
        assert count_serving() == whole
        time.sleep(5)
    for name, poller in pollers.items():
        lost = poller.stop().failed(0)
        print(f"{name}: {subsets[name]} partial responses, {len(poller.log)} requests, {lost} lost")
        assert subsets[name] > DURATION / 10
        assert len(poller.log) > DURATION
        assert not lost
    assert "is no longer listed" not in Path(director.log).read_text().removeprefix(log_of_learning)
