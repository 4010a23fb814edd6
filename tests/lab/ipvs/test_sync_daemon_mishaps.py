# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Two linked directors with a real ip_vs: events after which the sync daemons must still carry every connection."""

from __future__ import annotations

import time

import chaos_faults
import pytest
from chaos import Site

pytestmark = pytest.mark.uml(limit=300, mem="700M")


@pytest.fixture(scope="module")
def site():
    began, made = time.monotonic(), Site("link", 2)
    try:
        made.expect_recovery()
        yield made
    finally:
        print(made.describe(began))
        made.close()


def test_a_restart_leaves_the_daemons_of_the_master_running(site: Site) -> None:
    logged = len(site.directors[1].log())
    chaos_faults.change_file(site, 1, "restart")
    assert "sync daemon is stopped" not in site.directors[1].log()[logged:]


@pytest.mark.parametrize("number", [1, 2], ids=["master", "backup"])
def test_the_daemons_follow_an_interface_that_is_made_again(site: Site, number: int) -> None:
    """The kernel lists them as running on that name, but their sockets belong to the old interface."""
    chaos_faults.remake_interface(site, number)
    site.expect_recovery()
    site.hold_connections()
    site.expect_recovery()
    site.expect_held_connections()
