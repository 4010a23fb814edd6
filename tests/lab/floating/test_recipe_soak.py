# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The recipes of docs/howto/floating-address.md make no false failover in ten minutes with all processors busy.

BUSY_PROCESSES=0 starts no busy loops, for a machine that has enough other work.
"""

from __future__ import annotations

import os
import sys
from pathlib import Path

import pytest
from netns import wait
from recipes import ADDRESSES, Site

pytestmark = pytest.mark.netns(limit=800)

DURATION = 600  # s
BUSY_LOOP = f"import time\nend = time.monotonic() + {DURATION}\nwhile time.monotonic() < end: pass"


def count_transitions():
    return [Path("/run", name, "log").read_text().count(" -> ") for name in ADDRESSES]


@pytest.mark.parametrize("check", ["proxy", "primary"])
def test_the_address_stays_for_ten_minutes(check):
    site = Site()
    try:
        site.start_databases() if check == "primary" else site.start_proxies()
        site.start_engines(check, "agent")
        assert wait(lambda: site.ask(check) == "d1", 10) is not None
        before = count_transitions()
        for _number in range(int(os.environ.get("BUSY_PROCESSES", os.cpu_count()))):
            site.client.start(sys.executable, "-c", BUSY_LOOP, log="/run/busy.log")
        site.client.run("sleep", str(DURATION))
        print(f"{check}: load average {os.getloadavg()[2]:.1f}")
        assert count_transitions() == before
        assert site.ask(check) == "d1"
    finally:
        site.close()
