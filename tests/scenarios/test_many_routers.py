# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Masters advertise in time while many other virtual routers change their state on a slow kernel."""

from collections import defaultdict

from .directors import files
from .directors.cluster import Cluster

ROUTERS = 40
SECONDS_PER_ADDRESS = 0.05


def test_the_first_masters_advertise_while_the_others_take_over(monkeypatch):
    network = files.VIP.rpartition(".")[0]
    text = "".join(files.instance(100, name=f"V{n}", address=f"{network}.{100 + n}") for n in range(ROUTERS))
    with Cluster(text) as cluster:
        kernel = cluster.directors[0].kernel
        add = kernel.add

        def add_slowly(address):
            cluster.clock.now += SECONDS_PER_ADDRESS
            return add(address)

        monkeypatch.setattr(kernel, "add", add_slowly)
        cluster.run(8)
    adverts = defaultdict(list)
    for time, _director, vrid, _priority in cluster.adverts:
        adverts[vrid].append(time)
    assert len(adverts) == ROUTERS
    assert max(times[0] for times in adverts.values()) - min(times[0] for times in adverts.values()) > 1.5
    gaps = [later - one for times in adverts.values() for one, later in zip(times, times[1:])]
    assert max(gaps) < 1.01 + SECONDS_PER_ADDRESS
    assert min(gaps) > 0.8
