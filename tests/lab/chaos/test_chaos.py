# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Random faults, one a round. While one lasts, clients are served; after it, the preferred director is the one master,
open connections go on, and no client was answered by two directors.

CHAOS_SEED chooses the faults and their victims, CHAOS_ROUNDS how many each site gets. CHAOS_SITES lists the sites: plain,
link or active_active, each with 2 or 3 directors, as in `link-2,active_active-3`; `link-2-ipv6` has a second instance and
service with IPv6. CHAOS_FAULTS chooses kinds, as in `partition,SIGKILL_vrrp`. Each round is a test; after a failed one the site
is built anew.
"""

from __future__ import annotations

import os
import random
import time
from collections.abc import Iterator

import pytest
from chaos import Site
from chaos_faults import list_faults

SEED, ROUNDS = int(os.environ.get("CHAOS_SEED", "1")), int(os.environ.get("CHAOS_ROUNDS", "5"))
SITES = os.environ.get("CHAOS_SITES", "plain-2,active_active-3,link-2-ipv6").split(",")
pytestmark = pytest.mark.uml(limit=(200 + 60 * ROUNDS) * len(SITES), mem="900M")


def draw_rounds(site: str) -> Iterator[tuple[str, int, str, int]]:
    """The site, and each round's number, fault and victim. Each kind comes once before any comes again."""
    mode, count = site.split("-")[:2]
    kinds = list(list_faults(mode))
    kinds = [kind for kind in kinds if kind in os.environ.get("CHAOS_FAULTS", kind).split(",")]
    choice, waiting = random.Random(f"{SEED} {site}"), []
    for number in range(1, ROUNDS + 1):
        waiting = waiting or choice.sample(kinds, len(kinds))
        yield site, number, waiting.pop(), choice.choice([1, *range(1, int(count) + 1)])


@pytest.fixture(scope="module")
def running() -> Iterator[dict[str, Site]]:
    """The one site that runs, by its name."""
    sites: dict[str, Site] = {}
    yield sites
    close_all(sites)


def close_all(sites: dict[str, Site]) -> None:
    while sites:
        sites.popitem()[1].close()


@pytest.mark.parametrize(("name", "number", "fault", "victim"), [each for site in SITES for each in draw_rounds(site)])
def test_round(running: dict[str, Site], name: str, number: int, fault: str, victim: int) -> None:
    began, is_new = time.monotonic(), name not in running
    if is_new:
        close_all(running)
        mode, count, *options = name.split("-")
        running[name] = Site(mode, int(count), ipv6="ipv6" in options)
    site = running[name]
    try:
        if is_new:
            site.expect_recovery()
            site.hold_connections()
            site.expect_recovery()
        began, is_new = time.monotonic(), False
        site.note(f"seed {SEED}, round {number}: {fault} on d{victim}")
        list_faults(site.mode)[fault](site, victim)
        site.note("the fault is over")
        took = site.expect_recovery()
        site.expect_held_connections()
        site.expect_single_answers(began)
    except Exception:
        print(site.describe(began))
        close_all(running)
        raise
    finally:
        outage, starved = site.observer.measure_outage(began), site.observer.measure_starvation(began)
        print("the site did not come up; the times count from its boot\n" * is_new, end="")
        print(f"longest outage {outage:.1f} s, longest wait for the processor {starved:.1f} s")
    print(f"recovered in {took:.1f} s")
