# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The differential test replays its seeds, and its intended differences excuse no fault."""

from __future__ import annotations

import re
import sys
from pathlib import Path

import pytest

sys.path.append(str(Path(__file__).parents[1]))

from parity import ROOT
from parity.search import intended
from parity.search.case import Step
from parity.search.compare import Comparison
from parity.search.run import generate


def show(states="", **aspects):
    notices = [f"INSTANCE V1 {state}" for state in states.split()]
    return {"states": notices, "calls": sorted(notices), "final": ["INSTANCE V1 MASTER"], **aspects}


@pytest.mark.parametrize(
    ("keepalived", "agent", "is_fault"),
    [
        (show("BACKUP MASTER"), show(), False),
        (show(), show("FAULT BACKUP MASTER"), True),
        (show("FAULT BACKUP MASTER"), show("BACKUP FAULT MASTER"), True),
        (show("FAULT", final=["INSTANCE V1 FAULT"]), show(), True),
        (show("MASTER"), show("MASTER", calls=[]), True),
        (show(), show(lost=["10.0.0.101/32 eth0"]), True),
        (show(links=["vrrp.1@eth0 UP"]), show(links=["vrrp.1@eth0 DOWN"]), True),
        (show(links=["vrrp.2@eth0 UP"]), show(links=["vrrp.2@eth0 DOWN"]), False),
        (show(ipvs=["-a -t 10.0.0.101:80 -r 10.1.0.21:80"]), show(), False),
        (show(ipvs=["-a -t 10.0.0.102:80 -r 10.1.0.21:80"]), show(), True),
    ],
)
def test_what_is_a_fault(keepalived, agent, is_fault):
    seen = Comparison([Step("edit 10.0.0.101 method: NAT to DR", "", "", 0)], dict(keepalived), dict(agent))
    intended.remove_intended(seen)
    assert bool(seen.list_differences() and not intended.find_keepalived_fault(seen)) is is_fault


def test_a_seed_always_gives_the_same_case():
    assert [generate(seed) for seed in range(20)] == [generate(seed) for seed in range(20)]
    assert len({generate(seed).steps for seed in range(20)}) == 20


def test_each_intended_difference_has_its_reason_in_the_readme():
    page = (ROOT / "tests/parity/search/README.md").read_text()
    documented = re.findall(r"^\| `([a-z-]+)` \|", page, re.MULTILINE)
    assert sorted(documented) == sorted([*intended.RULES, *intended.KEEPALIVED_FAULTS])
