# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Each director proves its address to a probe, although the route gives half of the datagrams to the other one."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.drill import probe, prover
from ansible_collections.lvs.cluster.plugins.module_utils.drill.settings import Settings
from ansible_collections.lvs.cluster.plugins.module_utils.segment import observe
from netns import Host, bridge, plug

pytestmark = pytest.mark.netns(limit=120)


@pytest.mark.parametrize(
    ("family", "vip", "lan", "rest"), [(4, "10.99.0.1", "10.7.0.", "/24"), (6, "fd99::1", "fd07::", "/64 nodad")]
)
def test_the_proof_finds_its_way_back(family, vip, lan, rest) -> None:
    bridge(f"lan{family}")
    *directors, client = hosts = [Host(f"{name}v{family}") for name in ("d1", "d2", "c")]
    for number, host in enumerate(hosts, 1):
        plug(host, "eth0", f"lan{family}", f"{lan}{number}{rest}")
    client.sysctl(**{f"net/ipv{family}/fib_multipath_hash_policy": 1})
    client.batch(f"route add {vip} nexthop via {lan}1 nexthop via {lan}2")
    log = f"/run/probe{family}.jsonl"
    with client:
        probe.start(Settings(log, 100, vip, port=0, waits=True, mark_port=8749, mark_token="word"))
    try:
        for host in directors:
            host.batch(f"route add local {vip} dev lo protocol 76", f"route add blackhole {vip} table 9651 protocol 76")
        announcements = observe.list_announcements(lambda words: (0, directors[0].run(*words), ""))
        assert announcements == {"routed": [vip], "announced": [vip]}
        for host in directors * 4:
            with host:
                prover.prove(vip, (f"{lan}3", 8749), "word", host.name, 8, routed=True)
    finally:
        probe.stop(log)
