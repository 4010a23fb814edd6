# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The role's lvs-load-agent on a real server with systemd. The client has the address of a director, and a stranger's.

Tests follow one another.
"""

from __future__ import annotations

import json
import os
import subprocess
import sys
from pathlib import Path

import pytest
from cluster import Cluster
from topology import HostSpec, Topology

from lvs_agent.checks.outcome import AgentAnswer
from lvs_agent.checks.protocols.load_agent import parse_answer

pytestmark = pytest.mark.hosts

ROOT = Path(__file__).parents[3]
DIRECTOR, STRANGER, SERVER = "10.7.0.10", "10.7.0.20", "10.7.0.11"
ONE = Topology(
    hosts=(HostSpec("r1", (("lan", f"{SERVER}/24"),)),), client=(("lan", f"{DIRECTOR}/24"), ("lan", f"{STRANGER}/24"))
)
INVENTORY = {
    "directors": {"hosts": {"d1": {"lvs_address": DIRECTOR}}},
    "real_servers": {"hosts": {"r1": {"real_server_virtual_ipaddress": ["10.7.0.80"]}}},
}
PLAY = [{"hosts": "real_servers", "gather_facts": False, "roles": ["lvs.cluster.real_server"]}]
STATE = "ip -o address show dev lo; find /etc /usr/local /var/lib/lvs* -printf '%p %y %m %l\\n' 2>/dev/null | sort"
ASK = """
import socket, sys
with socket.create_connection((sys.argv[2], int(sys.argv[3])), 10, (sys.argv[1], 0)) as client:
    print(client.makefile().read(), end="")
"""


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    cluster = Cluster.up(tmp_path_factory.mktemp("load") / "lab", ONE)
    yield cluster
    cluster.down()


@pytest.fixture(scope="module")
def before(cluster):
    return cluster.ssh("r1", STATE).stdout


def play(cluster, *arguments, **variables):
    """Whether the role changed anything; its failure is one of the test."""
    files = {"hosts.json": INVENTORY, "play.json": PLAY}
    for name, content in files.items():
        (cluster.folder / name).write_text(json.dumps(content))
    words = [sys.executable, "-m", "ansible", "playbook", "-i", f"{cluster.folder}/inventory.ini", "--diff"]
    words += ["-i", f"{cluster.folder}/hosts.json", "-e", json.dumps(variables), *arguments]
    done = subprocess.run(
        cluster.inside([*words, f"{cluster.folder}/play.json"]),
        cwd=ROOT, env=dict(os.environ, ANSIBLE_NOCOLOR="1"), capture_output=True, text=True, check=False,
    )  # fmt: skip
    assert done.returncode == 0, done.stdout + done.stderr
    return "changed=0" not in done.stdout


def ask(cluster, port=3333, source=DIRECTOR):
    """What the agent says to an address; None without a connection."""
    done = cluster.run([sys.executable, "-c", ASK, source, SERVER, str(port)], check=False)
    return done.stdout if done.returncode == 0 else None


def test_check_mode_changes_nothing(cluster, before):
    assert play(cluster, "--check", real_server_load_agent=True)
    assert cluster.ssh("r1", STATE).stdout == before


def test_directors_are_answered_and_nobody_else(cluster, before):
    assert play(cluster, real_server_load_agent=True)
    answer = parse_answer((ask(cluster) or "").strip().encode())
    assert answer == AgentAnswer(share=answer.share)
    assert 10 <= answer.share <= 100
    assert not ask(cluster, source=STRANGER)
    pid = cluster.ssh("r1", "systemctl show -P MainPID lvs-load-agent").stdout.strip()
    assert cluster.ssh("r1", f"stat -c %u /proc/{pid}").stdout.strip() != "0"
    assert STRANGER in cluster.ssh("r1", "journalctl -u lvs-load-agent --no-pager").stdout
    assert not play(cluster, real_server_load_agent=True)


def test_other_settings_start_it_anew(cluster):
    settings = {"port": 3334, "figures": [{"name": "command", "run": "sh -c 'echo 25%'"}]}
    assert play(cluster, real_server_load_agent=True, real_server_load_agent_settings=settings)
    assert ask(cluster, 3334) == "75%\n"
    assert ask(cluster) is None


def test_it_goes_when_it_is_switched_off_and_with_the_real_server(cluster, before):
    assert play(cluster)
    assert ask(cluster, 3334) is None
    left = cluster.ssh("r1", STATE).stdout
    assert "10.7.0.80/32" in left
    assert "load-agent" not in left
    assert play(cluster, real_server_load_agent=True)
    assert ask(cluster)
    assert play(cluster, real_server_load_agent=True, real_server_state="absent")
    assert cluster.ssh("r1", STATE).stdout == before
    assert not play(cluster, real_server_load_agent=True, real_server_state="absent")
