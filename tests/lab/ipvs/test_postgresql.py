# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Real PostgreSQL behind a balanced VIP, with the recommended keywords: clients follow the primary."""

from __future__ import annotations

import shutil
import sys
import tempfile
import time
from contextlib import ExitStack, closing
from pathlib import Path
from types import SimpleNamespace

import pytest
from netns import becomes
from postgresql_pair import PORT, ROLE_PORT, Database, Writer
from quick_start import Cluster, Site, set_cables

sys.path.append(str(Path(__file__).parents[2]))
from bench.matrix.contenders import OURS, merge, read_contenders

pytestmark = pytest.mark.uml(limit=300, mem="1G")

QUERIES = {"a busy client": "SELECT 1", "a client that waits for a response": "SELECT pg_sleep(3600)"}


def start_director(site, stack):
    description = read_contenders()[OURS].describe(site.method, {"database": list(site.addresses.values())})
    # PostgreSQL forks for each connection, also for that of a check, and a busy guest cannot keep up with that.
    (service,) = description["virtual_servers"]
    service["TCP_CHECK"] = {**service["TCP_CHECK"], "connect_port": ROLE_PORT}
    cluster = Cluster(site, "agent", count=1)
    cluster.configure(merge(description, {"peer_link": False, "global_defs": {"lvs_sync_daemon": None}}))
    (director,) = cluster.directors
    stack.callback(director.cut)
    stack.callback(lambda: print(director.log()))
    cluster.start(director)
    becomes(director.real_servers, [f"{site.addresses['r1']}:{PORT}"], 30)
    becomes(lambda: director.has(cluster.vip), True, 30)
    site.client.batch(f"route add {cluster.vip} dev eth0 src 10.2.{cluster.number}.1")  # of its client_network
    return cluster


def count_unacknowledged(host):
    rows = [row.split() for row in host.read("/proc/thread-self/net/tcp").splitlines()[1:]]
    return sum(int(row[4].partition(":")[0], 16) for row in rows)


@pytest.fixture
def lab(method):
    with ExitStack() as stack:
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory(dir="/run")))
        shutil.chown(folder, "postgres")
        site = stack.enter_context(closing(Site(method, web=False)))
        primary = stack.enter_context(closing(Database(site.servers["r1"], folder)))
        primary.ask("CREATE TABLE writes (server text)")
        standby = stack.enter_context(closing(Database(site.servers["r2"], folder, site.addresses["r1"])))
        cluster = start_director(site, stack)
        writers = {}
        for name, query in QUERIES.items():
            writers[name] = stack.enter_context(closing(Writer(site.client, cluster.vip, query)))
            becomes(lambda name=name: list(writers[name].first_write), ["r1"])
        becomes(lambda: standby.ask("SELECT count(*) > 1 FROM writes"), "t")
        becomes(lambda: primary.ask("SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'PgSleep'"), "1")
        becomes(lambda: count_unacknowledged(site.client), 0)  # or the waiting client would send its query again
        yield SimpleNamespace(site=site, primary=primary, standby=standby, master=cluster.directors[0], writers=writers)


@pytest.mark.parametrize(("method", "fault"), [("DR", "switchover"), ("DR", "power cut"), ("NAT", "power cut")])
def test_clients_write_to_the_new_primary(lab, fault):
    begin = time.monotonic()
    if fault == "switchover":
        lab.primary.shut_down()
    else:
        set_cables([lab.primary.host], connected=False)
    assert lab.standby.ask("SELECT pg_promote(wait => false)") == "t"
    becomes(lab.master.real_servers, [f"{lab.site.addresses['r2']}:{PORT}"], 15)
    print(f"{lab.site.method}, {fault}: detected after {time.monotonic() - begin:.1f} s")
    for name, writer in lab.writers.items():
        becomes(lambda writer=writer: list(writer.first_write), ["r1", "r2"])
        print(f"{name} writes again after {writer.first_write['r2'] - begin:.1f} s")
