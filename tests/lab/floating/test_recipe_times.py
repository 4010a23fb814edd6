# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The recipes of docs/howto/floating-address.md with real servers: seconds from the death of the service to the first
answer from the other host, beside keepalived with the usual script every 2 seconds."""

from __future__ import annotations

import os
import signal
import time

import pytest
from netns import wait
from recipes import SCRIPTS, VIP, Site

pytestmark = pytest.mark.netns(limit=400)


def measure_failover(check, engine):
    site = Site()
    try:
        first, _second = site.start_databases() if check == "primary" else site.start_proxies()
        site.start_engines(check, engine)
        assert wait(lambda: site.ask(check) == "d1", 10) is not None
        began = time.monotonic()
        site.hosts["d1"].stop(first, signal.SIGQUIT if check == "primary" else signal.SIGKILL)
        if check == "primary":
            site.sql("d2", "select pg_promote(false)")
        assert wait(lambda: site.ask(check) == "d2", 20, 0.01) is not None
        took = time.monotonic() - began
        assert wait(lambda: not site.hosts["d1"].has(VIP), 10) is not None
        return took
    finally:
        site.close()


@pytest.mark.parametrize("check", list(SCRIPTS))
def test_the_other_host_answers_sooner_than_with_keepalived_and_a_script(check):
    ours, theirs = measure_failover(check, "agent"), measure_failover(check, "keepalived")
    print(f"{check}: agent {ours:.2f} s, keepalived {theirs:.2f} s, load {os.getloadavg()[0]:.1f}")
    assert ours < theirs
