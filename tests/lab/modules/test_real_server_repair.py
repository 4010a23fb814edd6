# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A play repairs a real server, and its services restore whatever is removed between plays."""

from __future__ import annotations

import pytest
from netns import Host, bridge, plug, wait
from one_module import own_files, play

pytestmark = pytest.mark.netns(limit=120)

VIP, VIP6, GATEWAY = "10.1.0.100", "fd01::100", "10.1.0.254"
DR = {"virtual_ipaddress": [VIP, VIP6]}
NAT = {"lvs_method": "NAT", "address": "10.1.0.2", "port": 80, "gateway": GATEWAY}
NAT6 = {"lvs_method": "NAT", "address": "fd01::2", "port": 80, "gateway": "fd01::254"}
CLUSTERS = [{"services": [DR, NAT, NAT6]}]


@pytest.fixture(scope="module")
def server(tmp_path_factory):
    own_files(tmp_path_factory.mktemp("files"))
    bridge("br0")
    host = Host("server")
    plug(host, "eth0", "br0", "10.1.0.2/24", "fd01::2/64 nodad")
    yield host
    host.close()


def answer_route(server):
    words = ("198.51.100.1", "from", "10.1.0.2", "ipproto", "tcp", "sport", "80")
    return " ".join(server.run("ip", "route", "get", *words, check=False).split()[3:7])


def is_prepared(server):
    arp = server.read("/proc/sys/net/ipv4/conf/all/arp_ignore")
    return server.has(VIP) and server.has(VIP6) and arp == "1\n" and answer_route(server) == f"via {GATEWAY} dev eth0"


def table(server):
    return server.run("ip", "rule", "show", "pref", "18481").split()[-1]


def test_a_gateway_that_an_earlier_play_put_on_lo_is_removed_before_the_directors_change(server):
    play(server, clusters=[{"services": [{"virtual_ipaddress": [VIP, GATEWAY, "fd01::254"]}]}])
    assert play(server, clusters=CLUSTERS, phase="add")[0]["changed"]
    assert not server.has(GATEWAY)
    assert is_prepared(server)
    assert not play(server, clusters=CLUSTERS)[0]["changed"]


def test_a_play_repairs_a_route_through_lo(server):
    play(server, clusters=CLUSTERS)
    route = f"route replace default via {GATEWAY} table {table(server)}"
    server.batch(f"address add {GATEWAY}/32 dev lo", route, f"address del {GATEWAY}/32 dev lo")
    assert not is_prepared(server)
    assert play(server, clusters=CLUSTERS)[0]["changed"]
    assert is_prepared(server)


def test_a_gateway_among_the_virtual_addresses_is_refused(server):
    answer, _ = play(
        server, clusters=[{"services": [NAT]}, {"name": "b", "services": [{"virtual_ipaddress": [GATEWAY]}]}]
    )
    assert "cannot route through itself" in answer["msg"]
    assert not server.has(GATEWAY)


def test_the_services_restore_what_is_removed(server, tmp_path):
    play(server, clusters=CLUSTERS)
    for name in ("addresses", "way-back"):
        server.start("bash", f"/etc/lvs-cluster/{name}-default", "watch", log=str(tmp_path / "log"))
    for damage in (
        "ip address flush dev lo scope global",
        "ip link set lo down; ip link set lo up",
        "echo 0 >/proc/sys/net/ipv4/conf/all/arp_ignore",
        f"ip route replace default via 10.1.0.77 table {table(server)}",
        "ip rule del pref 18481",
    ):
        server.run("sh", "-c", damage)
        assert wait(lambda: is_prepared(server), 5) is not None, damage
    assert (tmp_path / "log").read_text() == "restored /proc/sys/net/ipv4/conf/all/arp_ignore\n"
    server.kill()
