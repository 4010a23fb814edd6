# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The demo's cluster with `peer_link: true`: its key, and a rolling reboot under load. The tests build on one another."""

from __future__ import annotations

import json
import socket
import time
from collections import Counter
from concurrent.futures import ThreadPoolExecutor

import pytest
from cluster import Cluster
from director_plays import INVENTORY, VIP, Load, Play, masters, serve
from netns import SLOWER, wait

pytestmark = pytest.mark.hosts
DIRECTORS = ("d1", "d2")
KEY_FILE = "/var/lib/lvs-cluster/peer.key"
HELD = 200


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    cluster = Cluster.up(tmp_path_factory.mktemp("maintain") / "lab")
    try:
        for name in ("r1", "r2"):
            serve(cluster, name)
        yield cluster
    finally:
        cluster.down()


def play(cluster, name, *arguments, **variables):
    inventory = INVENTORY.with_name("linked.yml")
    return Play(cluster, name, "--timeout=120", *arguments, inventory=inventory, persistence_timeout=0, **variables)


def read_keys(cluster):
    return [cluster.ssh(name, f"cat {KEY_FILE}", check=False).stdout.strip() for name in DIRECTORS]


def read_status(cluster, name):
    return json.loads(cluster.ssh(name, "lvs-agent status --json", check=False).stdout)


def list_codes(cluster, name):
    return [problem["code"] for problem in read_status(cluster, name)["problems"]]


def is_linked(cluster):
    return all(director["answers"] for director in read_status(cluster, "d1")["peers"]["directors"].values())


def test_one_line_links_the_directors_and_the_key_is_never_shown(cluster):
    run = play(cluster, "site", "-vvv")
    assert run.good, run.output[-6000:]
    key, other = read_keys(cluster)
    assert (len(key), other) == (64, key)
    assert key not in run.output
    assert "[WARNING]" not in run.output
    places = f"grep -rlF {key} /etc /var/lib /var/log /run /root /home /tmp; stat -c '%a %U' {KEY_FILE}"
    assert cluster.ssh("d2", places).stdout.splitlines() == [KEY_FILE, "600 root"]
    assert wait(lambda: masters(cluster) == ["d1"] and is_linked(cluster), 30, 1) is not None


def test_the_second_play_changes_nothing_and_has_no_task_for_the_key(cluster):
    run = play(cluster, "site")
    assert (run.good, sum(run.changes.values())) == (True, 0), run.output
    assert "key" not in run.output


def finish_request(connection):
    try:
        connection.sendall(b"GET / HTTP/1.0\r\n\r\n")
        return "answered" if connection.recv(1000) else "closed"
    except OSError as error:
        return repr(error)
    finally:
        connection.close()


def print_unknown_connections(cluster, opened_at):
    """opened_at: the time of each open connection, by the client's port."""
    for name in DIRECTORS:
        rows = [line.split() for line in cluster.ssh(name, "cat /proc/net/ip_vs_conn").stdout.splitlines()[1:]]
        states = {int(row[2], 16): row[7] for row in rows}
        print(
            name, [(port, at, states.get(port)) for port, at in opened_at.items() if states.get(port) != "ESTABLISHED"]
        )
        print(cluster.ssh(name, "journalctl --no-pager -o short-precise -u lvs-agent").stdout)


def test_a_rolling_reboot_loses_no_request_and_no_connection(cluster, tmp_path):
    """Idle connections are the hardest: the sync daemon does not tell a rebooted director of them."""

    def connect():
        connection = client.submit(socket.create_connection, (VIP, 80), 30).result()
        opened_at[connection.getsockname()[1]] = time.strftime("%H:%M:%S")
        return connection

    opened_at = {}
    (tmp_path / "patch.yml").write_text("- ansible.builtin.command: touch /var/patched\n")
    for name in DIRECTORS:
        cluster.ssh(name, "mkdir -p /var/log/journal; journalctl --flush")
        cluster.ssh(name, "sed -i 's/Bienvenue/$RANDOM &/' ~ops/.bashrc")  # a banner that differs at every login
    with ThreadPoolExecutor(1, initializer=cluster.enter) as client, ThreadPoolExecutor(1) as reader:
        held = [connect() for _number in range(HELD)]
        load, boots = Load(cluster, tmp_path / "load", rate=20), []
        try:
            run = play(cluster, "maintain", maintain_reboot=True, maintain_tasks=str(tmp_path / "patch.yml"))
            output, deadline = reader.submit(lambda: run.output), time.monotonic() + 400 * SLOWER
            while not output.done() and time.monotonic() < deadline:
                for name in DIRECTORS:
                    if not cluster.is_on(name):
                        cluster.kill(name)
                        cluster.boot(name)
                        boots.append(name)
                held.append(connect())
                time.sleep(1)
        finally:
            requests = load.stop()
            run.process.kill()
    print(output.result())
    print_unknown_connections(cluster, opened_at)
    results = Counter(map(finish_request, held))
    print(
        f"requests: {requests['asked']}, failed {requests['failed']}, slow {requests['slow']}; connections: {results}"
    )
    assert (run.good, boots, masters(cluster)) == (True, ["d2", "d1"], ["d1"])
    assert (requests["failed"], results) == ({}, {"answered": len(held)})
    for name in DIRECTORS:
        cluster.ssh(name, "test -e /var/patched")
        assert "in-standby" not in list_codes(cluster, name)


def test_after_failing_tasks_the_director_stays_in_standby_and_the_master_is_refused(cluster, tmp_path):
    (tmp_path / "patch.yml").write_text("- ansible.builtin.fail: {msg: no room}\n")
    run = play(cluster, "maintain", maintain_tasks=str(tmp_path / "patch.yml"))
    assert (run.good, "no room. It stays in standby" in run.output) == (False, True), run.output
    assert ["in-standby" in list_codes(cluster, name) for name in DIRECTORS] == [False, True]
    run = play(cluster, "maintain", "--limit", "d1")
    assert (run.good, "d1 is the last director that can serve" in run.output) == (False, True), run.output
    cluster.ssh("d2", "lvs-agent standby --end")


def test_a_director_with_another_key_gets_that_of_the_cluster(cluster):
    keys = read_keys(cluster)
    cluster.ssh("d2", f"echo {'x' * 40} >{KEY_FILE}; systemctl reload lvs-agent")
    assert wait(lambda: not is_linked(cluster), 20, 1) is not None
    run = play(cluster, "site", "--tags", "directors")
    assert (run.good, read_keys(cluster)) == (True, keys), run.output
    assert wait(lambda: is_linked(cluster), 20, 1) is not None


def test_a_removed_director_has_no_key_and_gets_it_again_from_one_that_is_left_out(cluster):
    keys = read_keys(cluster)
    run = play(cluster, "site", "--limit", "d1", director_state="absent")
    assert (run.good, read_keys(cluster)) == (True, ["", keys[1]]), run.output
    run = play(cluster, "site", "--limit", "d1", "--check")
    assert (run.good, read_keys(cluster)) == (True, ["", keys[1]]), run.output
    run = play(cluster, "site", "--limit", "d1")
    assert (run.good, read_keys(cluster)) == (True, keys), run.output
