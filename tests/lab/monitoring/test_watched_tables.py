# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Files with every kind of VRRP setting: snmpwalk shows the same of Debian's keepalived and of the agent."""

from __future__ import annotations

from collections.abc import Iterator

import pytest
from monitored_director import Watched, differences, pair
from watched_files import VRRP

pytestmark = pytest.mark.netns(limit=400)


@pytest.fixture(scope="module")
def both() -> Iterator[tuple[Watched, Watched]]:
    directors = pair()
    yield directors
    for each in directors:
        each.close()


@pytest.mark.parametrize("name", VRRP)
def test_the_tables_are_the_same(both, name) -> None:
    assert differences(both, VRRP[name]) == []
