# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The manual's recipes for a floating IP make no false failover in ten minutes with all processors busy.

BUSY_PROCESSES=0 starts no busy loops, for a machine that has enough other work.
"""

from __future__ import annotations

import os
import sys
from contextlib import closing
from pathlib import Path

import pytest
from netns import Poller
from recipes import ADDRESSES, SCRIPTS, VIP, Site

pytestmark = pytest.mark.netns(limit=800)

DURATION = 600  # s
BUSY_LOOP = f"import time\nend = time.monotonic() + {DURATION}\nwhile time.monotonic() < end: pass"


def count_changes():
    """Changes of state, and of a check's verdict: with a weight that need not change a state."""
    logs = [Path("/run", name, "log").read_text() for name in ADDRESSES]
    return [(log.count(" -> "), log.count(" is down: ")) for log in logs]


def test_the_addresses_of_all_recipes_stay_for_ten_minutes():
    with closing(Site()) as site:
        site.start_databases()
        site.start_proxies()
        site.start_engines("agent", *SCRIPTS)
        before, clients = count_changes(), Poller(site.client, VIP, every=0.01, timeout=10)
        for _number in range(int(os.environ.get("BUSY_PROCESSES", os.cpu_count()))):
            site.client.start(sys.executable, "-c", BUSY_LOOP, log="/run/busy.log")
        site.client.run("sleep", str(DURATION))
        answers = [answer for _start, _end, answer in clients.stop().log]
        print(f"{len(answers)} requests, load average {os.getloadavg()[1]:.1f}")
        assert count_changes() == before
        assert set(answers) == {"d1"}
