# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""In the short form, many servers that die together take no healthy one with them."""

from __future__ import annotations

import contextlib

import pytest
from netns import SLOWER, Poller, becomes, get, seen_during
from quick_start import Cluster, Site, set_cables

pytestmark = pytest.mark.uml(limit=300)

ADDRESSES = [f"10.0.0.{last}" for last in range(101, 151)]
HEALTHY, DEAD = ADDRESSES[:40], ADDRESSES[40:]
LONGEST_VERDICT = 12
"""Seconds in which the HTTP check of a dead server has failed too."""


def test_ten_dead_servers_of_fifty_leave_forty():
    with contextlib.closing(Site()) as site:
        for name, addresses in (("r1", HEALTHY), ("r2", DEAD)):
            site.servers[name].batch(*(f"address add {address}/24 dev eth0" for address in addresses))
        cluster = Cluster(site, "agent", count=1)
        (director,) = cluster.directors
        service = {"type": "http", "real_servers": ADDRESSES}
        cluster.install({"vip": f"{cluster.vip}/24", "interface": "eth0", "services": [service]})
        cluster.start(director)

        def list_unhindered():
            rows = (line.split() for line in director.run("ipvsadm", "-Ln", "--thresholds").splitlines())
            limited = {row[1] for row in rows if row[0] == "->" and row[1][0].isdigit() and row[2] != "0"}
            return tuple(
                sorted(server.partition(":")[0] for server in director.real_servers() if server not in limited)
            )

        try:
            becomes(lambda: director.has(cluster.vip) and list_unhindered(), tuple(ADDRESSES), 60)
            clients = Poller(site.client, cluster.vip, every=0.05)
            set_cables([site.servers["r2"]], connected=False)
            seen = seen_during(LONGEST_VERDICT, list_unhindered)
            becomes(list_unhindered, tuple(HEALTHY))
            clients.stop()
            assert all(set(servers) >= set(HEALTHY) for servers in seen)
            assert {(row["severity"], row["code"]) for row in director.status()["problems"]} == {
                ("warning", "server-down")
            }
            with site.client:
                assert {get(cluster.vip, timeout=5 * SLOWER) for _request in range(10)} == {"r1"}
        finally:
            print(director.log())
            director.cut()
