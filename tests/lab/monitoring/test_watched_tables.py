# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Files with every kind of VRRP setting: snmpwalk shows the same of Debian's keepalived and of the agent."""

from __future__ import annotations

import shutil
from collections.abc import Iterator

import pytest
from monitored_director import KEEPALIVED, Watched, differences, pair
from netns import becomes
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


def test_tracked_processes_are_counted(both) -> None:
    """Only the agent is asked, because keepalived finds no process in a network namespace."""
    _keepalived, agent = both

    def read_count_result_and_priority():
        values = agent.walk(f"{KEEPALIVED}.2")
        return [values.get(f"{KEEPALIVED}.2.{name}.1") for name in ("21.1.13", "21.1.14", "3.1.8")]

    agent.prepare()
    program = shutil.copy("/bin/sleep", agent.folder / "sleeper")
    sleepers = [agent.start(str(program), "infinity", log="/dev/null") for _ in range(2)]
    agent.up(VRRP["tracking"].replace("@HERE@", str(agent.folder)))
    becomes(read_count_result_and_priority, ["INTEGER: 2", "INTEGER: 1", "INTEGER: 118"], 10)
    for sleeper in sleepers:
        agent.stop(sleeper)
    becomes(read_count_result_and_priority, ["INTEGER: 0", "INTEGER: 2", "INTEGER: 114"], 10)
    agent.down()
