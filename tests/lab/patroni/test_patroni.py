# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The Patroni recipe of docs/databases.md with Debian's Patroni, etcd and PostgreSQL, in namespaces."""

from __future__ import annotations

import json
import os
import signal
import socket
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from pathlib import Path

import pytest
import unpacked_servers
from netns import SLOWER, wait
from recipe_clients import Database
from recipes import ADDRESSES, AGENT, VIP, Site, description, render_file
from service_servers import AS_POSTGRES, PGBIN

pytestmark = pytest.mark.netns(limit=300)

TREE = unpacked_servers.FOLDER.parent / "patroni" / "tree"
UNPACKED = (
    "env",
    "-i",
    "LANG=C.UTF-8",
    f"PATH={TREE}/usr/bin:/usr/bin:/bin",
    f"PYTHONPATH={TREE}/usr/lib/python3/dist-packages",
)
ETCD = "10.7.0.10:2379"
LIMIT = 2.0
"""Seconds in which a waiting client has noticed."""


def configure_patroni(site, name):
    """A short loop_wait lets the old primary join again sooner."""
    address = ADDRESSES[name]
    settings = {
        "scope": "lab",
        "name": name,
        "etcd3": {"host": ETCD},
        "restapi": {"listen": "0.0.0.0:8008", "connect_address": f"{address}:8008"},
        "bootstrap": {"dcs": {"loop_wait": 2}, "initdb": ["no-sync", {"locale": "C"}]},
        "watchdog": {"mode": "off"},
        "postgresql": {
            "listen": "0.0.0.0:5432",
            "connect_address": f"{address}:5432",
            "data_dir": f"{site.data}/{name}.data",
            "bin_dir": PGBIN,
            "pgpass": f"/run/{name}/pgpass",
            "basebackup": {"checkpoint": "fast"},
            "pg_hba": ["local all all trust", "host all all all trust", "host replication all all trust"],
            "authentication": {
                "superuser": {"username": "postgres", "password": "secret"},
                "replication": {"username": "replicator", "password": "secret"},
            },
            "parameters": {"unix_socket_directories": f"/run/{name}", "shared_buffers": "8MB", "fsync": "off"},
        },
    }
    path = site.data / f"{name}.yml"
    path.write_text(json.dumps(settings))
    return str(path)


def read_status(site, name):
    """Without the time that the command takes to start."""
    with socket.socket(socket.AF_UNIX) as control:
        control.connect(f"{site.data}/{name}/socket")
        control.sendall(b'{"command": "status"}\n')
        answer = json.loads(control.makefile().readline())
    return answer.get("status", answer)


def find_roles(site):
    """Return the host with the address, and the other."""
    return sorted(ADDRESSES, key=lambda name: not has_address(site.hosts[name]))


def is_standby(site, name):
    status = read_status(site, name)
    return status.get("vrrp", {}).get("instances", {}).get(f"VIP_{VIP}", {}).get("standby") and not status["problems"]


def await_roles(site, leader, replica):
    assert wait(lambda: has_address(site.hosts[leader]), 30, 0.1) is not None
    assert wait(lambda: site.sql(leader, "select state from pg_stat_replication") == "streaming", 40, 0.5) is not None
    assert wait(lambda: is_standby(site, replica), 10, 0.5) is not None, read_status(site, replica)


@pytest.fixture(scope="module")
def site():
    with closing(Site()) as site:
        urls = ("--listen-client-urls", f"http://{ETCD}", "--advertise-client-urls", f"http://{ETCD}")
        site.client.start(*UNPACKED, "etcd", "--data-dir", f"{site.data}/etcd", *urls, log=f"{site.data}/etcd.log")
        try:
            for name in ADDRESSES:
                folder = site.data / name
                folder.mkdir()
                (folder / "conf").write_text(render_file(description("leader"), name))
                site.start(
                    name, *AGENT, "run", "--socket", f"{folder}/socket", "-n", "-l", "-P", "-f", f"{folder}/conf"
                )
                patroni = (*AS_POSTGRES, *UNPACKED, f"HOME=/run/{name}", "patroni", configure_patroni(site, name))
                site.hosts[name].start("env", "-C", "/", *patroni, log=f"{site.data}/{name}.log")
            assert wait(lambda: any(map(has_address, site.hosts.values())), 40, 0.2) is not None
            await_roles(site, *find_roles(site))
            yield site
        finally:
            for name in ADDRESSES:
                print(subprocess.getoutput(f"tail -n 15 {site.data}/{name}.log"))
                site.hosts[name].kill()
                stop_database(site, name)


def stop_database(site, name):
    """Patroni starts PostgreSQL in a session of its own."""
    path = Path(site.data, f"{name}.data", "postmaster.pid")
    if path.exists():
        os.kill(int(path.read_text().split()[0]), signal.SIGQUIT)
        assert wait(lambda: not path.exists(), 10) is not None


def switch_over(site, leader, candidate):
    """Return the seconds from the last answer of the old primary until: the address has left it; a client in a long
    query has noticed; one that no server tells, on Patroni's port, is reset; the new primary has answered.
    """
    command = (*UNPACKED, "patronictl", "-c", f"{site.data}/{leader}.yml", "switchover", "--force")
    with site.client, ThreadPoolExecutor(3) as threads:  # new threads are in the client's namespace
        waiting, asking = Database(VIP, "postgres", patient=True), Database(VIP, "postgres")
        assert waiting.query("select 1") == "1"
        silent = socket.create_connection((VIP, 8008), 20 * SLOWER)
        noticed = threads.submit(note_end, lambda: waiting.query("select pg_sleep(600)"))
        reset = threads.submit(note_end, lambda: await_reset(silent))
        left = threads.submit(note_end, lambda: wait(lambda: not has_address(site.hosts[leader]), 30, 0.01))
        with subprocess.Popen([*command, "--candidate", candidate], stdout=subprocess.DEVNULL) as patronictl:
            last_answer, first_answer = watch_primary(asking, candidate)
        assert patronictl.returncode == 0
        moments = left.result(), noticed.result(), reset.result(), first_answer
        for session in (waiting, asking, silent):
            session.close()
    return [moment - last_answer for moment in moments]


def note_end(call):
    call()
    return time.monotonic()


def await_reset(connection):
    with pytest.raises(ConnectionResetError):
        connection.recv(1)


def has_address(host):
    with host, socket.socket() as probe:
        try:
            probe.bind((VIP, 0))
        except OSError:
            return False
    return True


def watch_primary(session, candidate):
    """Return the times of the last answer of the old primary, and of the first of the new one."""
    last_answer = start = time.monotonic()
    while time.monotonic() < start + 30 * SLOWER:
        server = session.query("select current_setting('data_directory') where not pg_is_in_recovery()")
        if server.endswith(f"{candidate}.data"):
            return last_answer, time.monotonic()
        if server:
            last_answer = time.monotonic()
        time.sleep(0.02)
    raise AssertionError(f"{candidate} does not answer")


@pytest.mark.parametrize("turn", ["first", "second", "third", "fourth"])
def test_a_switchover_moves_the_address_and_waiting_clients_notice(site, turn):
    leader, candidate = find_roles(site)
    await_roles(site, leader, candidate)
    left, noticed, reset, served = switch_over(site, leader, candidate)
    print(
        f"patroni, {turn}: address gone {left:.2f} s, long query ended {noticed:.2f} s, silent connection reset {reset:.2f} s,"
        f" new primary answers {served:.2f} s, load {os.getloadavg()[0]:.1f}"
    )
    assert noticed < LIMIT
    assert reset - served < LIMIT
    assert [name for name, host in site.hosts.items() if host.has(VIP)] == [candidate]


def test_a_replica_whose_database_is_down_is_no_standby(site):
    leader, replica = find_roles(site)
    await_roles(site, leader, replica)
    pause = (*UNPACKED, "patronictl", "-c", f"{site.data}/d1.yml", "pause", "--wait")
    site.client.run(*pause)
    stop_database(site, replica)
    assert (
        wait(lambda: "vrrp-fault" in [each["code"] for each in read_status(site, replica)["problems"]], 10, 0.5)
        is not None
    )
