# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The manual's backup servers and weights at run time, as pasted: `make plays`. Tests follow one another."""

from __future__ import annotations

import pages
import plays
import pytest
from cluster import Cluster
from netns import becomes
from pages import shown, typed
from topology import HostSpec, Topology

pytestmark = pytest.mark.hosts

PAGE = "checks#backup-servers"
WEIGHTS = "deploys#change-a-weight"
SETTLED = 60  # s
NUMBERS = {"d1": 1, "d2": 2, "r1": 11, "r2": 12, "r3": 13}
HOSTS = Topology(
    hosts=tuple(HostSpec(name, (("lan", f"192.0.2.{n}/24"),)) for name, n in NUMBERS.items()),
    client=(("lan", "192.0.2.10/24"),),
)
INVENTORY = """\
directors:
  hosts:
    d1: {ansible_host: 192.0.2.1}
    d2: {ansible_host: 192.0.2.2}
real_servers:
  hosts:
    r1: {ansible_host: 192.0.2.11}
    r2: {ansible_host: 192.0.2.12}
    r3: {ansible_host: 192.0.2.13}
"""
SITE = "ansible-playbook -i inventory.yml lvs.cluster.site"
UNLINKED = shown(PAGE, "lvs_cluster:").replace("  vip:", "  peer_link: false\n  vip:") + "      lvs_sched: wrr\n"
"""The peer link would pass a weight on, and hide whether the playbook sets it on each director. wrr shows it exactly."""


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    cluster = Cluster.up(tmp_path_factory.mktemp("backup") / "lab", HOSTS)
    for name in ("r1", "r2", "r3"):
        cluster.ssh(name, "systemctl start web")
    yield cluster
    cluster.down()


@pytest.fixture(scope="module")
def before(cluster):
    return {name: plays.state(cluster, name) for name in NUMBERS}


@pytest.fixture(scope="module")
def user(cluster, before, tmp_path_factory):
    assert before
    user = pages.installed(cluster, tmp_path_factory.mktemp("user"), INVENTORY)
    (user.folder / "group_vars/all.yml").write_text(UNLINKED)
    return user


def answers(cluster):
    """Who answers each of twelve requests, sorted; nobody if one of them is lost."""
    asked = "for i in $(seq 12); do curl -s -m 3 http://192.0.2.80/ || exit 1; echo; done"
    done = cluster.run(["sh", "-c", asked], check=False)
    return sorted(done.stdout.split()) if done.returncode == 0 else []


def drop_users(text):
    return "".join(f"{line.partition('  by ')[0]}\n" for line in text.splitlines())


def weights(cluster):
    return [drop_users(cluster.ssh(name, "lvs-agent weight").stdout) for name in ("d1", "d2")]


def test_the_primary_servers_serve(cluster, user):
    assert "2 of 2 servers up; 1 of 1 backup servers ready" in user.type(SITE)
    becomes(lambda: answers(cluster), ["r1"] * 6 + ["r2"] * 6, SETTLED)
    assert "the backup servers take over" in cluster.ssh("d1", *typed(PAGE, "simulate")).stdout


def test_the_playbook_sets_a_weight_on_all_directors(cluster, user):
    nothing = dict.fromkeys(NUMBERS, 0)
    assert pages.changes(user.type(*typed(WEIGHTS, "weight_value"))) == {**nothing, "d1": 1, "d2": 1}
    assert weights(cluster) == ["192.0.2.11  weight 5\n"] * 2
    becomes(lambda: answers(cluster), ["r1"] * 10 + ["r2"] * 2, SETTLED)
    assert pages.changes(user.type(*typed(WEIGHTS, "weight_value"))) == nothing
    unknown = typed(WEIGHTS, "weight_value")[0].replace("=r1", "=192.0.2.99")
    assert "192.0.2.99 is in no service here" in user.type(f"! {unknown}")


def test_the_second_play_changes_nothing(cluster, user):
    assert set(pages.changes(user.type(SITE)).values()) == {0}
    assert weights(cluster) == ["192.0.2.11  weight 5\n"] * 2


def test_the_backup_server_takes_over_and_gives_way(cluster):
    for name in ("r1", "r2"):
        cluster.ssh(name, "systemctl stop web")
    becomes(lambda: answers(cluster), ["r3"] * 12, SETTLED)
    assert "the backup servers serve" in cluster.ssh("d1", "lvs-agent status").stdout
    for name in ("r1", "r2"):
        cluster.ssh(name, "systemctl start web")
    becomes(lambda: answers(cluster), ["r1"] * 10 + ["r2"] * 2, SETTLED)


def test_a_play_can_make_a_serving_server_a_backup_server(cluster, user):
    text = UNLINKED.replace("[r1, r2]", "[r1]").replace("[r3]", "[r2, r3]")
    (user.folder / "group_vars/all.yml").write_text(text)
    output = user.type(f"{SITE} --diff")
    assert "1 of 1 servers up; 2 of 2 backup servers ready" in output
    assert "-r 192.0.2.11:80" not in output, "the weight of r1 stays, and the preview knows it"
    assert answers(cluster) == ["r1"] * 12


def test_a_weight_is_reset(cluster, user):
    user.type(*typed(WEIGHTS, "weight_reset"))
    assert weights(cluster) == [""] * 2
    outputs = [drop_users(cluster.ssh("d1", line).stdout) for line in typed(WEIGHTS, "lvs-agent weight")]
    assert outputs == ["192.0.2.11  weight 5\n"] * 2 + [""]


def test_absent_puts_every_host_back(cluster, user, before):
    cluster.ssh("d2", "lvs-agent weight 192.0.2.13 2")
    user.type(f"{SITE} -e director_state=absent -e real_server_state=absent")
    assert plays.differences(cluster, before) == {}
