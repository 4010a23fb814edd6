# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Fixed seeds of the differential test (tests/parity/search/README.md). `make differential` runs many more."""

from __future__ import annotations

import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

sys.path.append(str(Path(__file__).parents[2]))

from parity import guest
from parity.search.run import generate, play

SEEDS = {
    28: "renumbering",
    17: "full_command",
    25: "use_vmac on a macvlan",
    6: "an instance is removed in FAULT",
    59: "a reload ends a group's fault",
}
"""Each of them has revealed a fault. None has a rival or a short timeout, which a busy machine could upset."""


@pytest.fixture(scope="module")
def results():
    """All seeds at the same time: they mostly wait."""
    with ThreadPoolExecutor(len(SEEDS)) as pool:
        yield {seed: pool.submit(play, generate(seed)) for seed in SEEDS}


@pytest.mark.netns(limit=300)
@pytest.mark.parametrize("seed", SEEDS)
def test_vrrp(seed, results):
    result = results[seed].result()
    print(result.logs)
    assert not result.fault, result.fault


@pytest.mark.uml(limit=400, mem="512M")
def test_table():
    guest.prepare()
    result = play(generate(69))
    print(result.logs)
    assert not result.fault, result.fault
