# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Random faults, one a round. While one lasts, clients are served; after it, the preferred director is the one master.

CHAOS_SEED chooses the faults and their victims, CHAOS_ROUNDS how many each site gets. CHAOS_SITES lists the sites: plain,
link or active_active, each with 2 or 3 directors, as in `link-2,active_active-3`.
"""

from __future__ import annotations

import os
import random
import signal
import time
from functools import partial

import chaos
import pytest

SEED, ROUNDS = int(os.environ.get("CHAOS_SEED", "1")), int(os.environ.get("CHAOS_ROUNDS", "5"))
SITES = [(each[:-2], int(each[-1])) for each in os.environ.get("CHAOS_SITES", "plain-2,link-2").split(",")]
pytestmark = pytest.mark.uml(limit=600 + 200 * ROUNDS, mem="900M")


def list_faults(mode: str) -> dict:
    children = ["vrrp", "checker", *(["peers"] if mode != "plain" else [])]
    whole = (chaos.kill_parent, chaos.stop_agent, chaos.pause_host, chaos.pull_cable, chaos.partition)
    return {
        **{fault.__name__: fault for fault in (*whole, chaos.clear_table, chaos.remove_address)},
        **{command: partial(chaos.change_file, command=command) for command in ("reload", "restart")},
        **{
            f"{number.name} {child}": partial(chaos.signal_child, name=f"lvs-{child}", number=number)
            for child in children
            for number in (signal.SIGKILL, signal.SIGSTOP)
        },
    }


@pytest.mark.parametrize(("mode", "count"), SITES)
def test_clients_are_served_and_the_site_recovers(mode, count) -> None:
    choice, faults = random.Random(f"{SEED} {mode} {count}"), list_faults(mode)
    site = chaos.Site(mode, count)
    try:
        site.expect_recovery()
        names: list[str] = []
        for number in range(1, ROUNDS + 1):
            names = names or choice.sample(list(faults), len(faults))  # each kind once before any comes again
            name, victim = names.pop(), choice.choice([site.directors[0], *site.directors])
            print(f"{time.strftime('%T')} seed {SEED}, round {number}: {name} on {victim.name}", flush=True)
            faults[name](site, victim)
            site.expect_recovery()
    finally:
        site.close()
