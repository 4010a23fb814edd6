# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The models of the generated histories (tests/scenarios/writes) tell the election what real databases tell its checks."""

from __future__ import annotations

import contextlib
import itertools
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

import counted_databases as real
import pytest
from ansible_collections.lvs.cluster.plugins.module_utils import conf
from netns import Host, becomes, bridge, plug
from shipped_databases import PASSWORD

from lvs_agent.prove.run_once import run_checks_once

sys.path.insert(0, str(Path(__file__).parents[2]))

from scenarios.writes import databases as models

pytestmark = pytest.mark.netns(limit=900)

LOGIN = f'login lvs\npasswd "{PASSWORD}"'
MYSQL_CHECK = f'MYSQL_CHECK {{\n{LOGIN}\nrequest "select 1"\n}}'
KINDS = {
    real.Postgresql: (models.Postgresql, f'PGSQL_CHECK {{\n{LOGIN}\ndatabase postgres\nrequest "select 1 where not pg_is_in_recovery()"\n}}'),
    real.Mysql: (models.Mysql, MYSQL_CHECK),
    real.Mariadb: (models.Mysql, MYSQL_CHECK),
    real.LoneRedis: (models.Redis, "REDIS_CHECK {\n}"),
}  # fmt: skip


def describe(outcome, primary):
    """Return what the election reads from an outcome. primary: the lineage that the record has."""
    lineage = outcome.lineage
    return lineage and {
        "passes": outcome.ok,
        "is a replica": bool(lineage.sources),
        "descends": lineage.descends_from(primary),
        "lacks writes": lineage.count_missing(primary.position, primary) > 0,
    }


class Twins:
    """A real group and its model, which get the same steps."""

    def __init__(self, stack, kind):
        bridge("br0")
        stack.callback(subprocess.run, ["ip", "link", "del", "br0"], check=True)
        client = "ip link set br0 address 02:00:00:00:00:09; ip address add 10.0.0.9/24 dev br0"
        subprocess.run(["sh", "-ec", client], check=True)
        hosts = {stack.enter_context(contextlib.closing(Host(f"db{n}"))): f"10.0.0.1{n}" for n in (1, 2)}
        for host, address in hosts.items():
            plug(host, "eth0", "br0", f"{address}/24")
        folder = stack.enter_context(tempfile.TemporaryDirectory(dir="/run", ignore_cleanup_errors=True))
        self.group = group = kind(hosts, Path(folder))
        stack.callback(lambda: [group.kill(host) for host in group.programs])
        group.create()
        model, self.check = KINDS[kind]
        self.models, self.rows = {host: model(n) for n, host in enumerate(hosts, 1)}, itertools.count(1000)
        self.models[group.hosts[1]].join(self.models[group.first])
        self.recorded = None

    def ask(self, host):
        port = self.group.session.port
        server = f"real_server {self.group.addresses[host]} {port} {{\n{self.check}\n}}"
        reading = conf.read(f"virtual_server 10.0.0.20 {port} {{\nprotocol TCP\none_primary\n{server}\n}}\n", "file")
        (outcome,) = run_checks_once(reading.served).values()
        return outcome

    def write(self):
        """The primary commits a row, and the election records its position."""
        first, row = self.group.first, next(self.rows)
        self.group.ask(first, self.group.session.insert.format(row))
        self.models[first].write(row)
        self.models[self.group.hosts[1]].replicate(has_path=True)
        self.recorded = self.ask(first).lineage, self.models[first].tell().lineage

    def compare(self, host):
        expected = describe(self.models[host].tell(), self.recorded[1])
        becomes(lambda: describe(self.ask(host), self.recorded[0]), expected, 30)


@pytest.mark.parametrize("kind", KINDS)
def test_a_model_tells_what_its_database_tells(kind):
    with contextlib.ExitStack() as stack:
        twins = Twins(stack, kind)
        group, (first, second) = twins.group, twins.group.hosts
        primary, replica = twins.models.values()
        group.await_replicas()
        twins.write()
        twins.compare(second)

        group.break_replication(second)
        replica.is_broken = True
        becomes(lambda: (twins.write(), describe(twins.ask(second), twins.recorded[0])["lacks writes"])[1], True, 30)
        twins.compare(second)

        group.stop(first)
        primary.stop()
        group.stop(second)
        replica.stop()
        group.start(second)
        replica.start()
        twins.compare(second)

        group.detach(second)
        replica.promote()
        twins.compare(second)
        unused = twins.ask(second).lineage.position.writes
        assert twins.ask(second).lineage.position.writes == unused
        group.ask(second, group.session.insert.format(next(twins.rows)))
        used = twins.ask(second).lineage
        assert used.position.writes > unused or (used.is_unlogged and kind is real.LoneRedis)

        group.start(first)
        primary.start()
        twins.compare(first)

        group.stop(first)
        shutil.rmtree(group.folder / first.name)
        group.start_empty(first)
        primary.create()
        twins.compare(first)
