# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""playbooks/site.yml over ssh on the demo's hosts: real systemd, real ip_vs. The tests follow one another.

d1 and r1 have Debian 12. d2 and r2 have Debian 13 if its image is there: CI builds it, but `make test` does without.
"""

from __future__ import annotations

import json
import os
import re
import subprocess
import sys
from collections import Counter
from pathlib import Path

import pages
import pytest
import yaml
from cluster import Cluster, has_image
from director_plays import STATE
from netns import SLOWER, wait
from topology import DEMO, mixed

pytestmark = pytest.mark.hosts

ROOT = Path(__file__).parents[3]
INVENTORY = Path(__file__).parents[1] / "demo" / "inventory.yml"
CONFIG = yaml.safe_load(INVENTORY.read_text())["all"]["children"]["directors"]["vars"]["director_config"]
VIP = "192.168.140.140"
RECAP = re.compile(r"^(\w+)\s+: ok=\d+\s+changed=(\d+)\s+unreachable=(\d+)\s+failed=(\d+)", re.MULTILINE)
NOTHING = {"d1": 0, "d2": 0, "r1": 0, "r2": 0}
SETTLED = 30  # s


class Play:
    """What one run of the playbook said."""

    def __init__(self, cluster, *arguments, inventory=INVENTORY, **variables):
        command = [sys.executable, "-m", "ansible", "playbook", str(ROOT / "playbooks/site.yml"), "--diff"]
        command += ["-i", str(inventory), *arguments]
        if inventory == INVENTORY:
            command += ["-i", f"{cluster.folder}/inventory.ini"]
        # How long a change is watched, and waits for a slow controller, is tested in test_safe_change.py.
        variables = {"director_watch": 8, "director_confirm_within": 90, **variables}
        settings = {
            "ANSIBLE_NOCOLOR": "1",
            "ANSIBLE_TIMEOUT": "60",
            **pages.LOGIN,
            "ANSIBLE_SSH_ARGS": f"-F {cluster.folder}/ssh_config",
        }
        done = subprocess.run(
            cluster.inside([*command, "-e", json.dumps(variables)]),
            cwd=ROOT, env=dict(os.environ, **settings), capture_output=True, text=True, check=False,
        )  # fmt: skip
        self.output = done.stdout + done.stderr
        self.good = done.returncode == 0
        self.changes = {host: int(changed) for host, changed, *_ in RECAP.findall(self.output)}


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    topology = mixed(DEMO, "d2", "r2") if has_image("trixie") else DEMO
    cluster = Cluster.up(tmp_path_factory.mktemp("site") / "lab", topology)
    for name in ("r1", "r2"):
        cluster.ssh(name, "systemctl enable --now --no-reload web")
    yield cluster
    cluster.down()


@pytest.fixture(scope="module")
def before(cluster):
    """Every host as it was before the first play."""
    return {name: state(cluster, name) for name in cluster.hosts}


@pytest.fixture(scope="module")
def installed(cluster, before):
    """Set the cluster up for the tests of `make soak`, which run without the test of the first play."""
    if not masters(cluster):
        play = Play(cluster, persistence_timeout=0)
        assert play.good, play.output
        assert wait(lambda: masters(cluster) == ["d1"] and serves(cluster), SETTLED, 0.5) is not None
        assert wait(lambda: table(cluster, "d1") == table(cluster, "d2"), SETTLED, 0.5) is not None


def state(cluster, name):
    return cluster.ssh(name, STATE).stdout.splitlines()


def differences(cluster, before):
    """What is gone and what is new on the hosts, for each where something is."""
    states = {name: (set(lines), set(state(cluster, name))) for name, lines in before.items()}
    return {name: (sorted(old - new), sorted(new - old)) for name, (old, new) in states.items() if old != new}


def table(cluster, name):
    return cluster.ssh(name, "ipvsadm -Sn").stdout


def serves(cluster):
    """Who answers twenty requests to the virtual address; None when one of them is lost."""
    asked = f"for i in $(seq 20); do curl -s -m {SLOWER} http://{VIP}/ || exit 1; echo; done"
    done = cluster.run(["sh", "-c", asked], check=False)
    return Counter(done.stdout.split()) if done.returncode == 0 else None


def masters(cluster):
    return [name for name in ("d1", "d2") if f" {VIP}/" in cluster.ssh(name, "ip -o -4 address show dev eth0").stdout]


def engines(cluster, name):
    return cluster.ssh(name, "systemctl is-active lvs-agent keepalived", check=False).stdout.split()


def test_check_mode_on_bare_hosts_changes_nothing(cluster, before):
    play = Play(cluster, "--check")
    assert play.good, play.output
    assert all(play.changes.values())
    assert "+    virtual_router_id 51" in play.output
    assert re.search(r"d1, d2: revision \w+ \(changes: configuration file", play.output), play.output
    assert "r1, r2: new real server settings added" in play.output
    assert "1111" not in play.output
    assert differences(cluster, before) == {}


def test_a_mistake_is_refused_before_any_host_is_touched(cluster, before):
    mistaken = CONFIG.replace("protocol TCP", "{{ 'protocl' if inventory_hostname == 'd2' else 'protocol' }} TCP")
    play = Play(cluster, director_config=mistaken)
    assert not play.good
    assert not any(play.changes.values())
    assert re.search(r"d2:keepalived\.conf:\d+:5: error\[unknown-keyword\]", play.output), play.output
    assert "did you mean 'protocol'?" in play.output
    assert "Check the hosts before any of them changes" not in play.output
    assert differences(cluster, before) == {}


def test_the_first_play_makes_a_cluster_that_serves(cluster, request):
    if any("before" in test.fixturenames for test in request.session.items):  # reading all hosts takes ten seconds
        request.getfixturevalue("before")
    play = Play(cluster, persistence_timeout=0)
    assert play.good, play.output
    assert all(play.changes.values())
    assert "d2 and d1" in play.output, "nothing is served yet, so no director waits for another"
    assert wait(lambda: masters(cluster) == ["d1"], SETTLED, 0.5) is not None
    assert wait(lambda: serves(cluster) == {"r1": 10, "r2": 10}, SETTLED, 0.5) is not None
    assert wait(lambda: table(cluster, "d1") == table(cluster, "d2"), SETTLED, 0.5) is not None
    # the journal has the event with its fields, and from the process that it came from
    asked = "journalctl -u lvs-agent -o json --no-pager LVS_EVENT=vrrp-state LVS_TO=MASTER"
    answer = json.loads(cluster.ssh("d1", asked).stdout.splitlines()[-1])
    fields = ("LVS_VRRP_INSTANCE", "LVS_FROM", "PRIORITY", "SYSLOG_IDENTIFIER", "_COMM")
    assert [answer[name] for name in fields] == ["VI_1", "BACKUP", "6", "lvs-agent", "lvs-vrrp"]
    assert len(answer["MESSAGE_ID"]) == 32


def test_the_second_play_changes_nothing(cluster):
    """An unchanged play sends one module to each real server, and none to a director, which has their code."""
    play = Play(cluster, "-vvv", persistence_timeout=0)
    assert play.good, play.output
    assert play.changes == NOTHING, play.output
    modules = re.findall(r"Using module file \S+/(\w+)\.py", play.output)
    assert Counter(modules) == {"real_server_health_info": 2}
    assert f"{VIP}: master: d1; backup: d2" in play.output, "the verdict uses the reports of the preflight"
    assert re.search(r"measured from d2: (\d+) of \1 handshakes completed", play.output)


def test_a_mistake_keeps_the_cluster_as_it_is(cluster, installed):
    present = {name: state(cluster, name) for name in cluster.hosts}
    play = Play(cluster, director_config=CONFIG.replace("weight 1", "weight many"))
    assert not play.good
    assert not any(play.changes.values())
    assert differences(cluster, present) == {}


def test_a_check_that_fails_is_taken_back_by_the_backup_itself(cluster, installed):
    """The rest of such changes, under load, is in test_safe_change.py (make safe)."""
    present = {
        name: (table(cluster, name), cluster.ssh(name, "cat /etc/keepalived/keepalived.conf").stdout)
        for name in ("d1", "d2")
    }
    wrong = CONFIG.replace("connect_timeout 10", "connect_timeout 2\n            connect_port 81\n            retry 99")
    play = Play(cluster, director_config=wrong, persistence_timeout=0)
    assert not play.good
    assert "has no server any more; before the change it had 192.168.140.137:80, 192.168.140.139:80" in play.output, (
        play.output
    )
    assert "lvs_accept_regressions" in play.output
    assert serves(cluster), "the master never got it"
    for name, (kernel, file) in present.items():
        assert cluster.ssh(name, "cat /etc/keepalived/keepalived.conf").stdout == file
        assert wait(lambda n=name, k=kernel: table(cluster, n) == k, SETTLED, 0.5) is not None


def test_a_change_is_reloaded_not_restarted(cluster):
    asked = "systemctl show -p MainPID -p NRestarts lvs-agent"
    running = cluster.ssh("d1", asked).stdout
    play = Play(cluster, "--limit", "d1", persistence_timeout=77)
    assert play.good, play.output
    assert "reload lvs-agent.service" in play.output
    assert wait(lambda: "-p 77" in table(cluster, "d1"), SETTLED, 0.2) is not None
    assert cluster.ssh("d1", asked).stdout == running
    assert "bug in" not in cluster.ssh("d1", "journalctl -u lvs-agent -o cat").stdout
    assert masters(cluster) == ["d1"]


def test_a_play_that_ended_before_the_reload_is_made_good(cluster):
    cluster.ssh("d1", "sed -i 's/persistence_timeout 77/persistence_timeout 78/' /etc/keepalived/keepalived.conf")
    play = Play(cluster, "--limit", "d1", persistence_timeout=78)
    assert play.good, play.output
    assert play.changes == {"d1": 1}, play.output
    assert wait(lambda: "-p 78" in table(cluster, "d1"), SETTLED, 0.2) is not None


def test_who_holds_the_address_now_is_changed_last(cluster, installed):
    cluster.ssh("d2", "lvs-agent takeover --for 300")
    assert wait(lambda: masters(cluster) == ["d2"], SETTLED, 0.2) is not None
    play = Play(cluster, persistence_timeout=79)
    assert play.good, play.output
    turns = [play.output.index(f"changed: [{name}]") for name in ("d1", "d2")]
    assert turns == sorted(turns), play.output
    cluster.ssh("d2", "lvs-agent takeover --end")
    assert wait(lambda: masters(cluster) == ["d1"], SETTLED, 0.2) is not None
    assert Play(cluster, persistence_timeout=78).good


def test_another_engine_runs_the_same_file(cluster, installed):
    play = Play(cluster, "--limit", "d2", director_engine="keepalived", persistence_timeout=78)
    assert play.good, play.output
    assert engines(cluster, "d2") == ["inactive", "active"]
    assert wait(lambda: table(cluster, "d2") == table(cluster, "d1"), SETTLED, 0.5) is not None
    assert masters(cluster) == ["d1"], "lvs-agent and keepalived agree who is master"
    assert Play(cluster, "--limit", "d2", director_engine="keepalived", persistence_timeout=78).changes == {"d2": 0}

    play = Play(cluster, "--limit", "d2", persistence_timeout=78)
    assert play.good, play.output
    assert engines(cluster, "d2") == ["active", "active"]  # keepalived.service is the agent
    assert cluster.ssh("d2", "systemctl is-enabled lvs-agent keepalived", check=False).stdout.split() == [
        "enabled",
        "alias",
    ]


def test_hosts_that_lost_power_come_back_by_themselves(cluster):
    for name in ("r1", "d1"):
        cluster.ssh(name, "sync")
        cluster.kill(name)
    cluster.boot("r1", "d1")
    assert wait(lambda: masters(cluster) == ["d1"], SETTLED, 0.5) is not None
    assert f"inet {VIP}/32" in cluster.ssh("r1", "ip address show dev lo").stdout
    arp = "sysctl -n net.ipv4.conf.{all,lo}.{arp_ignore,arp_announce}"
    assert cluster.ssh("r1", f"bash -c '{arp}'").stdout.split() == ["1", "2", "1", "2"]
    assert wait(lambda: table(cluster, "d1").count(":80 -g") == 2, SETTLED, 0.5) is not None
    assert wait(lambda: serves(cluster) is not None, SETTLED, 0.5) is not None


def test_absent_puts_every_host_back(cluster, before):
    play = Play(cluster, director_state="absent", real_server_state="absent")
    assert play.good, play.output
    assert all(play.changes.values())
    assert differences(cluster, before) == {}
    assert "director removed (engine stopped, revisions deleted" in play.output, play.output
    assert "r1, r2: real server settings removed" in play.output
    again = Play(cluster, "--limit", "d2:r2", director_state="absent", real_server_state="absent")
    assert again.changes == {"d2": 0, "r2": 0}, again.output
    assert "d2, r2: no change" in again.output


@pytest.fixture(scope="module")
def user(cluster, before, tmp_path_factory):
    """Somebody who has the quick start's page and nothing else; the archive is the one that Galaxy would have."""
    if masters(cluster):  # `make soak` runs without the test that uninstalls
        play = Play(cluster, director_state="absent", real_server_state="absent")
        assert play.good, play.output
    home = tmp_path_factory.mktemp("user")
    user = pages.User(cluster, home)
    user.paste(pages.QUICK_START)
    user.install(pages.archive(home))
    return user


def test_the_quick_start_as_it_is_written_makes_a_cluster_that_serves(cluster, before, user):
    files = {block.caption: block.text for block in pages.blocks(pages.QUICK_START) if block.caption}
    assert files == {block.caption: block.text for block in pages.blocks(pages.README_CLUSTER) if block.caption}
    assert len(files["group_vars/all.yml"].splitlines()) <= 5
    plays = [line for line in pages.commands(pages.QUICK_START) if line.startswith("ansible-playbook")]
    assert len(plays) == 2
    output = [user.type(line) for line in plays]
    warned = [line for line in "".join(output).splitlines() if "[WARNING]" in line and "Python interpreter" not in line]
    assert warned == []
    assert wait(lambda: set(serves(cluster) or ()) == {"r1", "r2"}, SETTLED, 0.5) is not None
    assert masters(cluster) == ["d1"]
    assert pages.changes(user.type(plays[-1])) == NOTHING
    for line in pages.commands(pages.QUICK_START):
        if line.startswith(("ssh", "ansible ")):
            user.type(line)


def test_the_quick_start_s_last_words_put_every_host_back(cluster, before, user):
    (words,) = re.findall(r"`(-e director_state=.*?)`", pages.read("upgrade#uninstall"))
    user.type(f"ansible-playbook -i inventory.yml lvs.cluster.site {words}")
    assert wait(lambda: differences(cluster, before) == {}, SETTLED, 1) is not None, differences(cluster, before)


@pytest.mark.needs("git")
def test_a_git_repository_installs_as_well(cluster, user, tmp_path):
    other = pages.User(cluster, tmp_path / "other")
    other.install(f"git+file://{ROOT}")
    (there,) = (other.home / ".ansible/collections/ansible_collections/lvs").iterdir()
    assert {path.name for path in (there / "playbooks").iterdir()} == {p.name for p in (ROOT / "playbooks").iterdir()}
    assert "playbook: " in other.type("ansible-playbook --syntax-check -i localhost, lvs.cluster.site")
