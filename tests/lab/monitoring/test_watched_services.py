# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Files with virtual servers, on a kernel with ip_vs: snmpwalk shows the same of Debian's keepalived and of the agent, and
snmptrapd gets the same when real servers go and come back.
"""

from __future__ import annotations

import time
from collections.abc import Iterator

import pytest
from monitored_director import Watched, differences, pair
from netns import wait
from watched_files import IPVS

pytestmark = pytest.mark.uml(limit=400)
SCHEDULERS = ("rr", "wrr", "wlc", "sh", "mh")


@pytest.fixture(scope="module")
def both() -> Iterator[tuple[Watched, Watched]]:
    directors = pair("ip_vs", *(f"ip_vs_{name}" for name in SCHEDULERS))
    for each in directors:
        each.trapd()
    yield directors
    for each in directors:
        each.close()


@pytest.mark.parametrize("name", IPVS)
def test_the_tables_are_the_same(both, name) -> None:
    assert differences(both, IPVS[name]) == []


def test_the_same_notifications_for_the_same_events(both) -> None:
    """The only server that is well fails, so that the quorum is lost, and comes back."""
    for each in both:
        each.prepare()
        each.up(
            IPVS["checked"].replace("router_id lab", "router_id lab\n enable_traps").replace("@HERE@", str(each.folder))
        )
    for each in both:
        assert wait(lambda each=each: each.real_servers() == ["10.0.0.11:80"], 90) is not None, each.log.read_text()

    def quiet() -> bool:
        """Whether both have told what happened at their start."""
        counts = [len(each.traps) for each in both]
        time.sleep(2)
        return counts == [len(each.traps) for each in both]

    became_master = ".9586.100.5.2.3.1.4 = INTEGER: 2"
    assert wait(lambda: all(became_master in str(each.traps) for each in both), 30, 0.5) is not None
    wait(quiet, 60)
    before = [len(each.traps) for each in both]

    def new_traps(place: int) -> list[tuple[str, ...]]:
        return sorted(both[place].traps[before[place] :])

    for weight, servers in (("1", []), ("0", ["10.0.0.11:80"])):
        for each in both:
            (each.folder / "here").write_text(f"{weight}\n")
        for each in both:
            assert wait(lambda each=each, servers=servers: each.real_servers() == servers, 60) is not None
        wait(lambda: new_traps(0) == new_traps(1) != [], 20)
        print("keepalived", *new_traps(0), "agent", *new_traps(1), sep="\n")
        assert new_traps(0) == new_traps(1) != []
    for each in both:
        each.down()
