# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Twenty minutes of the quick start's cluster on a busy machine. Each host is a guest, and so pauses by itself.

BUSY_PROCESSES=0 starts no busy loops, for a machine that has enough other work.
"""

import json
import os
import re
import socket
import subprocess
import sys
import time
from collections import Counter, deque
from concurrent.futures import ThreadPoolExecutor

import pages
import pytest
from cluster import Cluster
from director_plays import VIP, Load, serve
from netns import SLOWER

pytestmark = pytest.mark.hosts

DURATION = 1200  # s
RATE = 20  # requests a second
DIRECTORS = ("d1", "d2")
BUSY_LOOP = f"import time\nend = time.monotonic() + {DURATION}\nwhile time.monotonic() < end: pass"


@pytest.fixture
def cluster(tmp_path):
    cluster = Cluster.up(tmp_path / "lab", ttl=DURATION + 300 * SLOWER)
    try:
        for name in ("r1", "r2"):
            serve(cluster, name)
        (tmp_path / "user").mkdir()
        user = pages.installed(cluster, tmp_path / "user", "")
        user.paste(pages.QUICK_START)
        user.type("ansible-playbook -i inventory.yml lvs.cluster.site")
        yield cluster
    finally:
        cluster.down()


def hold_connections(until):
    """Open two connections a second, use each after five seconds, and count the outcomes."""
    held, outcomes = deque(), Counter()
    while time.monotonic() < until:
        time.sleep(0.5)
        try:
            held.append(socket.create_connection((VIP, 80), 30))
            if len(held) > 10:
                with held.popleft() as connection:
                    connection.sendall(b"GET / HTTP/1.0\r\n\r\n")
                    outcomes["served" if connection.recv(1000) else "closed"] += 1
        except OSError as error:
            outcomes[repr(error)] += 1
    for connection in held:
        connection.close()
    return outcomes


def read_status(cluster, name):
    return json.loads(cluster.ssh(name, "lvs-agent status --json", check=False).stdout)


def read_new_log(cluster):
    command = "journalctl -u lvs-agent -o short-precise --cursor-file=/run/cursor"
    return "".join(cluster.ssh(name, command).stdout for name in DIRECTORS)


def test_nothing_is_lost_and_no_alarm_is_raised(cluster, tmp_path):
    read_new_log(cluster)
    count = int(os.environ.get("BUSY_PROCESSES", os.cpu_count()))
    loops = [subprocess.Popen([sys.executable, "-c", BUSY_LOOP]) for _number in range(count)]
    load, problems = Load(cluster, tmp_path / "load.json", RATE), Counter()
    try:
        with ThreadPoolExecutor(1, initializer=cluster.enter) as client:
            held = client.submit(hold_connections, time.monotonic() + DURATION)
            while not held.done():
                time.sleep(30)
                for name in DIRECTORS:
                    problems.update((each["severity"], each["code"]) for each in read_status(cluster, name)["problems"])
    finally:
        figures = load.stop()
        for loop in loops:
            loop.kill()
            loop.wait()
    log, probes = read_new_log(cluster), read_status(cluster, "d1")["peers"]["probes"]
    print(log)
    print("failovers:", len(re.findall(r" d2 .*-> MASTER", log)))
    print("requests:", {name: figures[name] for name in ("asked", "failed", "slow", "longest")})
    print(f"connections: {held.result()}\nproblems: {problems}\nprobes: {probes}")
    assert figures["failed"] == {}
    assert set(held.result()) == {"served"}
    assert probes["total"] > DURATION / 60
    assert "is not served" not in log
    assert [code for severity, code in problems if severity == "critical"] == []
