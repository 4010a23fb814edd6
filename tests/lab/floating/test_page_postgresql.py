# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The PostgreSQL recipe of docs/howto/floating-address.md as pasted, with a real primary and a standby."""

from __future__ import annotations

import os
import subprocess
import tempfile
from contextlib import closing
from pathlib import Path

import pytest
from existing_pair import VIP, holders, write
from netns import wait
from pages import typed
from recipe_clients import Database
from recipe_hosts import copy_programs, paste_recipe, read_status, run_keepalived, time_on_hosts
from recipes import ACCESS_RULES, ADDRESSES, DATABASE_SETTINGS
from service_servers import AS_POSTGRES, PGBIN

pytestmark = pytest.mark.hosts

DATA = "/var/lib/database"
UNIT = f"""[Service]
Type=notify
User=nobody
ExecStart={PGBIN}/postgres -D {DATA} -k /tmp -F -c cluster_name=NAME -c shared_buffers=8MB
KillSignal=SIGINT
TimeoutStartSec=300
"""
ROLES = "CREATE ROLE vip LOGIN PASSWORD 'secret'; ALTER ROLE postgres PASSWORD 'secret'\n"
SCRIPT = f"{PGBIN}/psql -h /tmp -U postgres -Atc 'select pg_is_in_recovery()' | grep -q f"


def install_databases(cluster):
    """Both hosts get the same data folder of a server that was stopped, which makes a base backup unnecessary."""
    with tempfile.TemporaryDirectory(prefix="database") as name:
        Path(name).chmod(0o777)
        data = Path(name, "data")
        options = ("-D", data, "-U", "postgres", "-N", "--locale=C", "--wal-segsize=1")
        subprocess.run([*AS_POSTGRES, f"{PGBIN}/initdb", *options], cwd="/", check=True, capture_output=True)
        single = [*AS_POSTGRES, f"{PGBIN}/postgres", "--single", "-F", "-D", data]
        subprocess.run(single, input=ROLES, cwd="/", text=True, check=True, capture_output=True)
        (data / "pg_hba.conf").write_text(ACCESS_RULES)
        (data / "postgresql.conf").write_text(
            DATABASE_SETTINGS + f"primary_conninfo = 'host={ADDRESSES['d1']} user=postgres'\n"
        )
        shared = (
            *(f"{PGBIN}/../lib/{one}.so" for one in ("plpgsql", "libpqwalreceiver")),
            "/usr/share/postgresql/15/timezonesets",
        )
        copy_programs(cluster, [f"{PGBIN}/postgres", f"{PGBIN}/psql"], *map(os.path.normpath, shared), data)
    for host in cluster.hosts:
        write(cluster, host, {"/etc/systemd/system/postgresql.service": UNIT.replace("NAME", host)})
        cluster.ssh(host, f"mv {data} {DATA}.first; chown -R nobody {DATA}.first")


def start_databases(cluster):
    """A new primary on d1, and its standby on d2."""
    for host in cluster.hosts:
        cluster.ssh(host, f"systemctl stop postgresql; rm -rf {DATA}; cp -a {DATA}.first {DATA}")
    cluster.ssh("d1", "systemctl start postgresql")
    cluster.ssh("d2", f"touch {DATA}/standby.signal; systemctl start postgresql")
    query = f"{PGBIN}/psql -h /tmp -U postgres -Atc 'select state from pg_stat_replication'"
    assert wait(lambda: cluster.ssh("d1", query).stdout == "streaming\n", 30, 0.5) is not None


def measure(cluster, engine):
    with closing(Database(VIP, "vip")) as client, closing(Database(ADDRESSES["d2"], "postgres")) as standby:
        took, promotion = time_on_hosts(cluster, client.ask_primary, "systemctl kill -s KILL postgresql", standby)
    print(f"postgresql: {engine} {took:.2f} s (promotion {promotion:.2f} s), load {os.getloadavg()[0]:.1f}")
    assert wait(lambda: holders(cluster) == ["d2"], 20, 0.5) is not None


@pytest.fixture(scope="module")
def user():
    with paste_recipe("primary") as made:
        (made.folder / "host_vars").mkdir()
        for name in made.cluster.hosts:
            (made.folder / "host_vars" / f"{name}.yml").write_text("vault_vip_password: secret\n")
        install_databases(made.cluster)
        yield made


def test_the_time_of_keepalived_with_a_script(user):
    start_databases(user.cluster)
    with run_keepalived(user.cluster, "primary", SCRIPT):
        measure(user.cluster, "keepalived")


def test_the_play_gives_the_address_to_the_primary_and_names_the_standby(user):
    start_databases(user.cluster)
    output = " ".join(user.type(typed("floating-address", "-i inventory.yml lvs.cluster.site")[0]).split())
    assert "the cluster serves" in output
    assert "it is in FAULT (check primary: PGSQL_CHECK: query: no row)" in output
    assert ("tracked-unchecked" in output, "secret" in output) == (False, False)
    assert holders(user.cluster) == ["d1"]


def test_the_verdict_names_a_standby_that_refuses_the_check(user):
    def is_unchecked():
        return "tracked-unchecked" in [one["code"] for one in read_status(user.cluster, "d2")["problems"]]

    user.cluster.ssh(
        "d2",
        f"sed -i '1i host all vip all reject' {DATA}/pg_hba.conf; systemctl kill --kill-whom=main -s HUP postgresql",
    )
    try:
        assert wait(is_unchecked, 20, 0.5) is not None
        output = " ".join(user.type("ansible-playbook -i inventory.yml lvs.cluster.verify").split())
    finally:
        user.cluster.ssh("d2", f"sed -i 1d {DATA}/pg_hba.conf; systemctl kill --kill-whom=main -s HUP postgresql")
    assert "d2: warning[tracked-unchecked]: database tracks check primary, which cannot be checked" in output
    assert wait(lambda: not is_unchecked(), 20, 0.5) is not None


def test_the_address_follows_the_promotion(user):
    measure(user.cluster, "agent")
