# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Each type of the short form, with real servers of its kind: it serves, also without a server and the master."""

from __future__ import annotations

import shutil
import signal
import tempfile
from contextlib import ExitStack, closing, suppress
from pathlib import Path

import pytest
from netns import becomes, seen_during
from postgresql_pair import Database, QueryError
from quick_start import Cluster, Site, set_cables
from typed_services import TCP_PORT, UDP_PORT, WRITES, Mariadb, MysqlSession, ask, start_nginx, start_unbound

pytestmark = pytest.mark.uml(limit=900, mem="1G")

SERVICES = {
    "http": {"type": "http"},
    "https": {"type": "https"},
    "tcp": {"type": "tcp", "port": TCP_PORT},
    "udp": {"type": "udp", "port": UDP_PORT},
    "dns": {"type": "dns"},
    "postgresql": {"type": "postgresql", "login": "postgres"},
    "patroni": {"type": "postgresql", "patroni": True},
    "mysql": {"type": "mysql", "login": "check", "password": "secret"},
}
CLIENTS = {"dns": ["dns", "dns by TCP"], "patroni": ["postgresql"]}
REQUESTS = 20


class Lab:
    """The primary is r2, so only the check keeps the writes from r1, which the scheduler prefers."""

    def __init__(self, stack):
        self.stack = stack
        self.folder = Path(stack.enter_context(tempfile.TemporaryDirectory(dir="/run")))
        self.site = stack.enter_context(closing(Site(web=False)))
        self.promotions = []
        for name, host in self.site.servers.items():
            (self.folder / name).mkdir()
            start_nginx(host, self.folder / name)
            start_unbound(host, self.folder / name)

    def start_postgresql(self):
        folder = Path(self.stack.enter_context(tempfile.TemporaryDirectory(dir="/run")))
        shutil.chown(folder, "postgres")
        hosts = self.site.servers
        primary = self.stack.enter_context(closing(Database(hosts["r2"], folder)))
        primary.ask("CREATE TABLE writes (server text)")
        replica = self.stack.enter_context(closing(Database(hosts["r1"], folder, self.site.addresses["r2"])))
        self.promotions.append(lambda: replica.ask("SELECT pg_promote(wait => false)"))

    def start_mariadb(self):
        replica, primary = (
            self.stack.enter_context(closing(Mariadb(host, self.folder / name)))
            for name, host in self.site.servers.items()
        )
        primary.promote()
        self.promotions.append(replica.promote)
        return primary

    def start_cluster(self, engine, names, count=2):
        services = [{**SERVICES[name], "real_servers": "real_servers"} for name in names]
        return self.start_directors(engine, {"services": services}, count)

    def start_directors(self, engine, keys, count=2):
        cluster = Cluster(self.site, engine, count)
        cluster.install({"vip": cluster.vip, **keys})
        for director in cluster.directors:
            self.stack.callback(director.cut)
            self.stack.callback(lambda director=director: print(director.log()))
            cluster.start(director)
        return cluster

    def list_responders(self, kind, address):
        """It ends at the first lost request, which counts as None."""
        names = set()
        for _request in range(3 if kind in WRITES else REQUESTS):
            names.add(ask(self.site.client, kind, address))
            if None in names:
                break
        return names


@pytest.fixture
def lab():
    with ExitStack() as stack:
        yield Lab(stack)


def list_problems(cluster):
    return tuple(problem["text"] for director in cluster.directors for problem in director.status()["problems"])


@pytest.mark.parametrize(
    ("engine", "services"),
    [
        ("agent", "http dns postgresql"),
        ("agent", "https tcp udp mysql"),
        ("keepalived", "http https tcp udp dns patroni"),
    ],
)
def test_each_type_survives_a_server_and_the_master(lab, engine, services):
    kinds = [kind for name in services.split() for kind in CLIENTS.get(name, [name])]
    if "postgresql" in kinds:
        lab.start_postgresql()
    if "mysql" in kinds:
        lab.start_mariadb()
    cluster = lab.start_cluster(engine, services.split())

    def observe():
        return {kind: lab.list_responders(kind, cluster.vip) for kind in kinds}

    becomes(lambda: [director.has(cluster.vip) for director in cluster.directors], [True, False], 30)
    becomes(observe, {kind: {"r2"} if kind in WRITES else {"r1", "r2"} for kind in kinds})
    if engine == "agent":
        becomes(lambda: list_problems(cluster), ())
        assert seen_during(5, lambda: list_problems(cluster)) == {()}

    set_cables([lab.site.servers["r2"]], connected=False)
    for promote in lab.promotions:
        promote()
    becomes(observe, {kind: {"r1"} for kind in kinds})

    set_cables(cluster.directors[:1], connected=False)
    becomes(observe, {kind: {"r1"} for kind in kinds})


@pytest.mark.parametrize("track", [80, {"path": "/health?a=1&b=[2]"}], ids=["port", "path"])
def test_the_scripts_for_keepalived_follow_the_service(lab, track):
    cluster = lab.start_directors("keepalived", {"track": track})
    for director in cluster.directors:
        server = director.web()
        becomes(lambda: ask(lab.site.client, "http", cluster.vip), director.name, 15)
        director.stop(server, signal.SIGKILL)


def test_a_full_database_keeps_its_clients_until_there_is_another_primary(lab):
    lab.start_mariadb().root.ask("SET GLOBAL max_connections = 10")
    cluster = lab.start_cluster("agent", ["mysql"], count=1)
    becomes(lambda: ask(lab.site.client, "mysql", cluster.vip), "r2", 30)
    sessions = []

    def fill_database():
        session = lab.stack.enter_context(closing(MysqlSession(lab.site.client)))
        session.connection.settimeout(30)
        with suppress(OSError, QueryError):
            session.open(cluster.vip)
            sessions.append(session)
        return "role-unchecked" in [problem["code"] for problem in cluster.directors[0].status()["problems"]]

    becomes(fill_database, True, 30)
    assert seen_during(3, lambda: sessions[0].ask("SELECT @@report_host")) == {"r2"}
    assert {session.ask("SELECT @@report_host") for session in sessions} == {"r2"}
    lab.promotions[0]()
    with pytest.raises(ConnectionResetError):
        sessions[0].ask("SELECT sleep(3600)")
    assert ask(lab.site.client, "mysql", cluster.vip) == "r1"
