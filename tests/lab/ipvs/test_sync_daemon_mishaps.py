# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Three linked directors with a real ip_vs: events after which the sync daemons must still carry every connection."""

from __future__ import annotations

import time
from datetime import datetime, timedelta

import chaos_faults
import pytest
from chaos import Site

pytestmark = pytest.mark.uml(limit=300, mem="900M")


@pytest.fixture(scope="module")
def site():
    began, site = time.monotonic(), Site("link", 3)
    try:
        site.expect_recovery()
        yield site
    finally:
        print(site.describe(began))
        site.close()


def test_a_restart_leaves_the_daemons_of_the_master_running(site: Site) -> None:
    logged = len(site.directors[1].log())
    chaos_faults.change_file(site, 1, "restart")
    assert "sync daemon is stopped" not in site.directors[1].log()[logged:]


def test_the_third_director_learns_the_last_connections_of_a_master_that_yields(site: Site) -> None:
    """The kernel drops what a master daemon has not sent when it is stopped, and only the next master fetches that."""
    logged = len(site.directors[2].log())

    def await_line(text: str) -> datetime:
        site.expect(lambda: text in site.directors[2].log()[logged:], 10, f"d2 does not log: {text}")
        line = next(line for line in site.directors[2].log()[logged:].splitlines() if text in line)
        return datetime.fromisoformat(line[:23].replace(",", "."))

    site.await_election(2)
    site.command(2, "takeover")
    await_line("master sync daemon runs")
    site.hold_connections()
    site.command(2, "end")
    site.expect_recovery()
    # On a slow machine the return itself may last until all is sent.
    assert await_line("master sync daemon is stopped") - await_line("MASTER -> BACKUP") > timedelta(seconds=3)


@pytest.mark.parametrize("number", [1, 2], ids=["master", "backup"])
def test_the_daemons_follow_an_interface_that_is_made_again(site: Site, number: int) -> None:
    """The kernel lists them as running on that name, but their sockets belong to the old interface."""
    chaos_faults.remake_interface(site, number)
    site.expect_recovery()
    site.hold_connections()
    site.expect_recovery()
    site.expect_held_connections()
