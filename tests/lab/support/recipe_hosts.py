# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The manual's recipes for a floating IP on whole hosts, with this machine's programs as their services."""

from __future__ import annotations

import json
import os
import re
import subprocess
import tempfile
from concurrent import futures
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path

from cluster import Cluster
from existing_pair import PAIR, write
from netns import wait
from pages import blocks, installed
from recipe_clients import time_failover
from recipes import ACCESS_RULES, ADDRESSES, DATABASE_SETTINGS, PAGE, PROXY, find_recipe
from service_servers import AS_POSTGRES, PGBIN, POSTGRESQL

PROXY_UNIT_FILE = "/etc/systemd/system/haproxy.service"
PROXY_UNIT = "[Service]\nType=notify\nExecStart=/usr/sbin/haproxy -Ws -f /etc/haproxy.cfg\nLimitNOFILE=4096\n"
"""With systemd's limit, a busy guest prepares the descriptors for so long that HAProxy's watchdog kills it."""
DATA = "/var/lib/database"
DATABASE_UNIT = f"""[Service]
Type=notify
User=nobody
ExecStart={PGBIN}/postgres -D {DATA} -k /tmp -F -c cluster_name=NAME -c shared_buffers=8MB
KillSignal=SIGINT
TimeoutStartSec=300
"""
ROLES = "CREATE ROLE vip LOGIN PASSWORD 'secret'; ALTER ROLE postgres PASSWORD 'secret'\n"


@contextmanager
def paste_recipe(check, topology=PAIR, **options):
    """A user of two new hosts, with the page's inventory and the description that has this check."""
    with tempfile.TemporaryDirectory(prefix="page") as name:
        cluster = Cluster.up(Path(name, "lab"), topology, **options)
        try:
            user = installed(cluster, Path(name, "home"), blocks(PAGE)[0].text)
            recipe = find_recipe(check)
            (user.folder / recipe.caption).write_text(recipe.text)
            yield user
        finally:
            cluster.down()


def copy_programs(cluster, programs, *paths):
    """Copy programs and other paths of this machine to all hosts, with the libraries that those lack."""
    linked = subprocess.run(["ldd", *programs], check=True, capture_output=True, text=True).stdout
    libraries = " ".join(set(re.findall(r"=> (/[^ ]+)", linked)))
    missing = cluster.ssh("d1", f"for f in {libraries}; do [ -e $f ] || echo $f; done").stdout.split()
    archive = cluster.folder.parent / "programs.tar"
    subprocess.run(["tar", "chPf", archive, *programs, *paths, *missing], check=True)
    for name in cluster.hosts:
        cluster.unpack(name, archive)


def start_proxies(cluster):
    """Install and start HAProxy on all hosts."""
    copy_programs(cluster, ["/usr/sbin/haproxy"])
    for name in cluster.hosts:
        write(cluster, name, {"/etc/haproxy.cfg": PROXY.replace("NAME", name), PROXY_UNIT_FILE: PROXY_UNIT})
        cluster.ssh(name, "systemctl start haproxy")


def write_vault(user):
    """Give the variable with the check's password its value."""
    (user.folder / "host_vars").mkdir()
    for name in user.cluster.hosts:
        (user.folder / "host_vars" / f"{name}.yml").write_text("vault_vip_password: secret\n")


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
            f"/usr/share/postgresql/{POSTGRESQL}/timezonesets",
        )
        copy_programs(cluster, [f"{PGBIN}/postgres", f"{PGBIN}/psql"], *map(os.path.normpath, shared), data)
    for host in cluster.hosts:
        write(cluster, host, {"/etc/systemd/system/postgresql.service": DATABASE_UNIT.replace("NAME", host)})
        cluster.ssh(host, f"mv {data} {DATA}.first; chown -R nobody {DATA}.first")


def start_databases(cluster):
    """A new primary on d1, and its standby on d2."""
    for host in cluster.hosts:
        cluster.ssh(host, f"systemctl stop postgresql; rm -rf {DATA}; cp -a {DATA}.first {DATA}")
    cluster.ssh("d1", "systemctl start postgresql")
    cluster.ssh("d2", f"touch {DATA}/standby.signal; systemctl start postgresql")
    query = f"{PGBIN}/psql -h /tmp -U postgres -Atc 'select state from pg_stat_replication'"
    assert wait(lambda: cluster.ssh("d1", query).stdout == "streaming\n", 30, 0.5) is not None


def time_on_hosts(cluster, ask, command, standby=None):
    """`time_failover` from the client's namespace, for this shell command on d1."""
    with ThreadPoolExecutor(1, initializer=cluster.enter) as client:
        return client.submit(time_failover, ask, lambda: cluster.ssh("d1", command), standby).result()


def read_status(cluster, name):
    return json.loads(cluster.ssh(name, "lvs-agent status --json").stdout)


def read_boots(cluster):
    return {cluster.ssh(name, "cat /proc/sys/kernel/random/boot_id").stdout for name in cluster.hosts}


def play_with_reboots(user, command):
    """A guest that reboots itself goes off."""
    with ThreadPoolExecutor(1) as terminal:
        play = terminal.submit(user.type, command)
        while not futures.wait([play], 1).done:
            for name in user.cluster.hosts:
                if not user.cluster.is_on(name):
                    user.cluster.kill(name)
                    user.cluster.boot(name)
    return play.result()
