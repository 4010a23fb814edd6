# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The recipes for HAProxy and PostgreSQL make no false failover on whole hosts in ten minutes with all processors busy.

Both run on one pair, so the database has another address than on the page. BUSY_PROCESSES=0 starts no busy loops, for
a machine that has enough other work.
"""

from __future__ import annotations

import os
import subprocess
import sys
import time
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing
from pathlib import Path

import pytest
import yaml
from existing_pair import VIP, holders
from long_form import write_out
from netns import get, wait
from pages import typed
from recipe_clients import Database
from recipe_hosts import install_databases, paste_recipe, read_status, start_databases, start_proxies, write_vault
from recipes import find_recipe

pytestmark = pytest.mark.hosts

DURATION = 600  # s
DATABASE_VIP = "10.7.0.101"
BUSY_LOOP = f"import time\nend = time.monotonic() + {DURATION}\nwhile time.monotonic() < end: pass"
MAX_IDLE_SHARE = 0.05


@pytest.fixture
def cluster():
    with paste_recipe("proxy") as user:
        path = user.folder / "group_vars" / "all.yml"
        recipe = find_recipe("primary").text
        first, second = (
            yaml.safe_load(one)["lvs_cluster"] for one in (path.read_text(), recipe.replace(VIP, DATABASE_VIP))
        )
        second["track"]["name"] = "primary"
        path.write_text(yaml.safe_dump({"lvs_cluster": {**first, **write_out(second)}}))
        write_vault(user)
        start_proxies(user.cluster)
        install_databases(user.cluster)
        start_databases(user.cluster)
        user.type(typed("floating-ip#set-it-up", "-i inventory.yml lvs.cluster.site")[0])
        yield user.cluster


def read_changes(cluster):
    """The log lines about changes of a state or of a check's verdict."""
    logs = {name: cluster.ssh(name, "journalctl -u lvs-agent -o short-precise").stdout for name in cluster.hosts}
    return [line for log in logs.values() for line in log.splitlines() if " -> " in line or " is down: " in line]


def read_processor_times():
    """The idle time and the total time of this machine's processors, in ticks."""
    ticks = [int(word) for word in Path("/proc/stat").read_text().split()[1:9]]
    return ticks[3] + ticks[4], sum(ticks)


def count_answers(ask):
    """Ask ten times a second for DURATION; how often each host answered."""
    answers, end = Counter(), time.monotonic() + DURATION
    while time.monotonic() < end:
        answers[ask()] += 1
        time.sleep(0.1)
    return answers


def test_both_addresses_stay_for_ten_minutes(cluster):
    assert wait(lambda: not any(read_status(cluster, name)["problems"] for name in cluster.hosts), 30, 1) is not None
    (holder,), before = holders(cluster), read_changes(cluster)
    with ExitStack() as stack:
        database = stack.enter_context(closing(Database(DATABASE_VIP, "vip", patient=True)))
        clients = stack.enter_context(ThreadPoolExecutor(2, initializer=cluster.enter))
        for _number in range(int(os.environ.get("BUSY_PROCESSES", os.cpu_count()))):
            stack.enter_context(subprocess.Popen([sys.executable, "-c", BUSY_LOOP], start_new_session=True))
        times = read_processor_times()
        proxy, primary = clients.map(count_answers, (lambda: get(VIP, 80, 10), database.ask_primary))
        idle, total = (after - earlier for earlier, after in zip(times, read_processor_times()))
    print(f"HAProxy {dict(proxy)}, PostgreSQL {dict(primary)}, idle {idle / total:.1%}, load {os.getloadavg()[1]:.1f}")
    assert read_changes(cluster) == before
    assert (set(proxy), set(primary)) == ({holder}, {"d1"})
    assert idle / total < MAX_IDLE_SHARE
