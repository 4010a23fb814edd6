# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What `lvs-agent simulate` works out is what a real ip_vs chooses, client by client: every scheduler, TCP and UDP, IPv4
and IPv6, and the hashing ones through changes of a table that serves.
"""

from __future__ import annotations

import itertools
import random
import socket
import subprocess
import time
from typing import NamedTuple

import pytest
from netns import Host, bridge, plug, wait

from lvs_agent.ipvs import connections
from lvs_agent.ipvs.diff import diff
from lvs_agent.ipvs.netlink_io import Ipvs
from lvs_agent.ipvs.restore import read
from lvs_agent.simulate.outcome import SCHEDULERS
from lvs_agent.simulate.servers import Client, DesiredServer, Service, fold, update_list

pytestmark = pytest.mark.uml(limit=240)

VIP = {4: "10.1.0.1", 6: "fd01::1"}
SERVERS = {4: "10.2.0.", 6: "fd02::"}
CLIENTS = {4: "198.18.", 6: "fd09::"}
PORTS = itertools.count(1000)
COUNT = 200
FIRST = {11: 1, 12: 3, 13: 2, 14: 5}
CHANGES = (
    ("drained", {11: 1, 12: 3, 13: 0, 14: 5}),
    ("one gone", {11: 1, 13: 0, 14: 5}),
    ("it is back", {11: 1, 12: 3, 13: 0, 14: 5}),
    ("other weights", {11: 4, 12: 3, 13: 2, 14: 200}),
)


@pytest.fixture(scope="module")
def lab():
    subprocess.run(["modprobe", "-a", "ip_vs", "dummy"], check=True)
    bridge("sw")
    client, director = Host("client"), Host("director")
    plug(client, "eth0", "sw", "10.1.0.2/24", "fd01::2/64 nodad")
    plug(director, "eth0", "sw", "10.1.0.1/24", "fd01::1/64 nodad")
    client.sysctl(**{"net/ipv4/ip_nonlocal_bind": 1, "net/ipv6/ip_nonlocal_bind": 1})
    client.batch("route add local 198.18.0.0/15 dev lo", "route add local fd09::/64 dev lo")
    client.batch("route add 10.3.0.0/24 via 10.1.0.1")
    # What goes to a real server vanishes: the choice is made by then.
    director.batch(
        "link add dummy0 type dummy", "addr add 10.2.0.1/24 dev dummy0", "addr add fd02::1/64 dev dummy0 nodad"
    )
    director.batch("link set dummy0 up", "route add 198.18.0.0/15 via 10.1.0.2", "route add fd09::/64 via fd01::2")
    yield client, director
    client.close()
    director.close()


class Web(NamedTuple):
    """A virtual service. port: one that no other test has, as the kernel keeps the counts of servers that had left."""

    port: int
    scheduler: str
    flags: str = ""
    protocol: str = "u"
    family: int = 4

    def saved(self, weights: dict, address: str = "") -> str:
        """With servers of these weights, as ipvsadm saves it."""
        bare = {4: "{}", 6: "[{}]"}[self.family]
        service = f"-{self.protocol} {bare.format(address or VIP[self.family])}:{self.port}"
        lines = [f"-A {service} -s {self.scheduler}{f' -b {self.flags}' if self.flags else ''}"]
        for number, weight in weights.items():
            lines.append(
                f"-a {service} -r {bare.format(SERVERS[self.family] + str(number))}:{self.port} -g -w {weight}"
            )
        return "\n".join(lines) + "\n"

    def wanted(self, weights: dict) -> list:
        """The same for the simulator."""
        names = {SERVERS[self.family] + str(number): weight for number, weight in weights.items()}
        return [DesiredServer(name, fold(name, self.family), self.port, weight) for name, weight in names.items()]


@pytest.fixture
def port():
    return next(PORTS)


def program(director: Host, text: str) -> None:
    with director, Ipvs() as ipvs:
        assert ipvs.apply(diff(ipvs.dump(), read(text))) == ()


def crowd(seed: object, family: int = 4) -> list:
    """Addresses and ports of clients, each once."""
    drawn = random.Random(str(seed))
    last = {
        4: lambda: f"{drawn.randrange(1, 255)}.{drawn.randrange(1, 255)}",
        6: lambda: f"{drawn.randrange(1, 65536):x}",
    }
    endpoints = {(CLIENTS[family] + last[family](), drawn.randrange(20000, 60000)) for _number in range(COUNT)}
    return drawn.sample(sorted(endpoints), len(endpoints))


def knock(client: Host, people: list, port: int, protocol: str = "u", address: str = "") -> list:
    """One packet of each, in their order: a datagram, or the first of a TCP connection. Gives the sockets."""
    kind = socket.SOCK_DGRAM if protocol == "u" else socket.SOCK_STREAM
    family = socket.AF_INET6 if ":" in people[0][0] else socket.AF_INET
    to = address or VIP[6 if family == socket.AF_INET6 else 4]
    opened = []
    with client:
        for person in people:
            opened.append(socket.socket(family, kind))
            opened[-1].bind(person)
            opened[-1].setblocking(False)
            opened[-1].connect_ex((to, port))
            if protocol == "u":
                opened[-1].send(b"?")
    return opened


def chosen(director: Host, people: list, port: int) -> dict:
    """The real server of each client, as the kernel's connections to this port say."""
    lines = [line for line in director.read("/proc/thread-self/net/ip_vs_conn").splitlines() if f" {port:04X} " in line]
    served = {(each.client, each.client_port): each.destination for each in connections.read(lines)}
    return {person: served[person] for person in people if person in served}


def compare(lab: tuple, web: Web, servers: tuple, people: list, service: Service) -> None:
    """The kernel's choice and ours for these clients."""
    client, director = lab
    clients = [Client(fold(address), port, fold(VIP[web.family])) for address, port in people]
    ours = SCHEDULERS[web.scheduler](servers, clients, service)
    want = {person: name for person, name in zip(people, ours) if name is not None}
    opened = knock(client, people, web.port, web.protocol)
    wait(lambda: len(chosen(director, people, web.port)) >= len(want), 3)
    theirs = chosen(director, people, web.port)
    for each in opened:
        each.close()
    assert theirs == want


@pytest.fixture(scope="module", autouse=True)
def known(lab):
    """Each knows the other's hardware address, so that no packet waits for it."""
    client, _director = lab
    for family in (4, 6):
        knock(client, [(CLIENTS[family] + {4: "0.1", 6: "1"}[family], 19999)], 9)[0].close()
    time.sleep(0.5)


@pytest.mark.parametrize("protocol", ["u", "t"])
@pytest.mark.parametrize("scheduler", SCHEDULERS)
def test_a_new_table(lab, port, scheduler, protocol):
    web = Web(port, scheduler, protocol=protocol)
    program(lab[1], web.saved(FIRST))
    compare(lab, web, update_list((), web.wanted(FIRST)), crowd(port), Service(active=protocol == "t"))


@pytest.mark.parametrize("family", [4, 6])
@pytest.mark.parametrize(
    ("scheduler", "flags", "service"),
    [
        ("mh", "", Service()),
        ("mh", "mh-port", Service(port=True)),
        ("mh", "mh-fallback,mh-port", Service(port=True, fallback=True)),
        ("sh", "", Service()),
        ("sh", "sh-port", Service(port=True)),
        ("sh", "sh-fallback", Service(fallback=True)),
    ],
)
def test_a_table_that_changes(lab, port, scheduler, flags, service, family):
    web = Web(port, scheduler, flags, family=family)
    servers: tuple = ()
    for what, weights in (("new", FIRST), *CHANGES):
        program(lab[1], web.saved(weights))
        servers = update_list(servers, web.wanted(weights))
        compare(lab, web, servers, crowd((port, what), family), service)


def test_dh_by_the_address_that_is_asked_for(lab, port):
    client, director = lab
    web = Web(port, "dh")
    asked = [f"10.3.0.{number}" for number in range(1, 31)]
    director.batch(*(f"addr add {address}/32 dev lo" for address in asked))
    program(director, "".join(web.saved(FIRST, address) for address in asked))
    people = crowd("dh")[: len(asked)]
    for address, person in zip(asked, people):
        knock(client, [person], port, address=address)[0].close()
    clients = [Client(0, 0, fold(address)) for address in asked]
    ours = SCHEDULERS["dh"](update_list((), web.wanted(FIRST)), clients, Service())
    wait(lambda: len(chosen(director, people, port)) == len(asked), 3)
    assert chosen(director, people, port) == dict(zip(people, ours))
