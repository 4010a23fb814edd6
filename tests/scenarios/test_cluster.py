# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Fixed seeds of the simulator, and the proof that it finds faults. `tools/simulate --first N --count 1` replays one."""

from __future__ import annotations

import pytest

from .cluster import guarantees, schedule
from .cluster.defects import DEFECTS
from .cluster.regressions import REGRESSIONS
from .cluster.schedule import Fault, Schedule

SEEDS = range(300)


def one_fault(kind, director="d1", count=2, duration=12.0, **options):
    return Schedule(1, count, (Fault(8.0, duration, kind, director),), **options)


REVEALED_BY = {
    "idle-third-is-waited-for": one_fault("power_cut", count=3),
    "no-fallback": one_fault("dead_peers", shared=True),
    "no-fetch-after-partition": one_fault("partition", keeps_connections=True),
    "no-fetch-from-backups": REGRESSIONS["the same after a power cut, which hands nothing over"],
    "no-partition-guard": Schedule(
        1,
        2,
        (Fault(8.0, 11.6, "partition", "d1"), Fault(8.0, 12.1, "link_cut", "d1")),
        advert_int=0.5,
        keeps_connections=True,
    ),
    "unlinked-claims-are-ignored": one_fault("other_key", shared=True),
    "backup-without-link-takes-all": one_fault("power_cut", count=3, shared=True, advert_int=2.0),
    "keyless-director-serves-nobody": one_fault("missing_key", duration=80.0, shared=True),
    "no-ipvs-takes-address": one_fault("no_ipvs", duration=25.0),
    "stopped-vrrp-is-not-replaced": one_fault("stopped_vrrp"),
    "reload-loses-route": one_fault("reload"),
    "no-announcement-after-pause": Schedule(1, 2, (Fault(10.0, 5.0, "freeze", "d1"),), linked=False),
    "no-comparison": one_fault("dead_back_end", duration=20.0, services=True),
    "reports-are-trusted": one_fault("dead_servers", count=3, services=True),
    "standby-is-never-offered": Schedule(
        1, 2, (Fault(8.0, 45.0, "standby", "d1"), Fault(12.0, 6.0, "power_cut", "d2")), preempt=False
    ),
    "no-acquire": one_fault("refused_calls", feature="acquire"),
    "ledgers-are-not-merged": Schedule(1, 2, (Fault(8.0, 1.0, "drain", "d1", "d2"),), feature="ledger"),
    "floor-is-ignored": one_fault(
        "dead_back_end", duration=25.0, services=True, linked=False, preempt=False, feature="floor"
    ),
    "no-refresh": REGRESSIONS["a deaf master misses another one"],
    "lone-master-keeps-shared-mac": REGRESSIONS["a master without a link, and no flooding"],
    "shared-mac-is-not-announced": one_fault("dead_peers", shared=True),
}


@pytest.mark.parametrize("seed", SEEDS)
def test_no_guarantee_is_broken(seed):
    guarantees.run(schedule.draw(seed))


@pytest.mark.parametrize("name", REGRESSIONS)
def test_a_schedule_that_revealed_a_fault(name):
    guarantees.run(REGRESSIONS[name])


@pytest.mark.parametrize("seed", range(10))
def test_the_shortcuts_change_no_result(seed):
    def summarize(*, fast):
        run = guarantees.run(schedule.draw(seed), fast=fast)
        shares = [len(machine.accepted) for machine in run.world.directors]
        return run.longest_outage, run.world.random.random(), repr(run.world.adverts), shares

    assert summarize(fast=True) == summarize(fast=False)


@pytest.mark.parametrize("defect", DEFECTS)
def test_a_defect_is_found(defect):
    guarantees.run(REVEALED_BY[defect])
    with DEFECTS[defect]():
        assert guarantees.find_violation(REVEALED_BY[defect])


def test_a_failure_replays_and_shrinks():
    needed = Fault(12.0, 16.0, "dead_peers", "d1")
    failing = Schedule(1, 3, (Fault(2.0, 1.0, "delay", "d2"), needed, Fault(30.0, 1.0, "cable", "d3")), shared=True)
    with DEFECTS["no-fallback"]():
        assert guarantees.find_violation(failing) == guarantees.find_violation(failing) != ""
        small = schedule.shrink(failing, lambda one: bool(guarantees.find_violation(one)))
    assert small == Schedule(1, 2, (needed,), shared=True)
