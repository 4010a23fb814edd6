# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""With many virtual routers, masters advertise in time on a slow kernel, and a fault costs only those that it hits."""

from collections import defaultdict

from lvs_agent.vrrp_process.last_resort import LastResort

from .directors import files
from .directors.cluster import Cluster
from .test_best_host import DEAD, PASSES, Host, start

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


def test_a_dead_application_moves_its_vip_and_costs_the_other_routers_nothing(monkeypatch):
    vips = [files.VIP, *(f"192.0.2.{100 + n}" for n in range(1, ROUTERS))]
    tracked = [{"address": f"{vip}/24", "track": {"port": 9000 + n, "fail_open": True}} for n, vip in enumerate(vips)]
    dead, run_check = set(), Host.run_check

    def run_by_port(host, check):
        host.application = DEAD if (host, check.endpoint.port) in dead else PASSES
        return run_check(host, check)

    monkeypatch.setattr(Host, "run_check", run_by_port)
    with start("null", link=False, vip=tracked) as (site, master, backup):
        dead.add((master, 9000))
        assert site.run_until(lambda: backup.holds(files.VIP), step=0.05) < 0.8
        examined, detect = set(), LastResort.detect
        monkeypatch.setattr(LastResort, "detect", lambda self, name: (examined.add(name), detect(self, name)))
        dead ^= {(master, 9000), (backup, 9000)}
        site.run_until(lambda: site.list_holders() == [master], step=0.1)
        assert examined == {f"VIP_{files.VIP}"}
        assert all(map(master.holds, vips))
