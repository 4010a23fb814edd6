# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What directors do at the same time: a first install, and the preview of a change.

`make safe`. The tests follow one another."""

from __future__ import annotations

import re
import signal
from collections import Counter
from threading import Thread

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.engine.layout import TOP
from cluster import Cluster
from director_plays import serve
from topology import DEMO
from transactions import Site

pytestmark = pytest.mark.hosts


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    cluster = Cluster.up(tmp_path_factory.mktemp("first") / "lab", DEMO)
    for name in ("r1", "r2"):
        serve(cluster, name)
    yield Site(cluster, globals={"script_user": "checker"})
    cluster.down()


def test_if_one_director_has_no_room_for_the_agent_none_keeps_the_change(site):
    site.run("useradd checker")
    site.cluster.ssh("d1", f"mkdir -p {TOP} && mount -t tmpfs -o size=1m full {TOP}")
    play = site.start()
    is_good = play.good
    left = site.cluster.ssh("d1", f"ls -A {TOP}; umount {TOP}").stdout
    assert not is_good, play.output
    assert re.search(r"d1 rejected.*Errno 28", play.output.rpartition("TASK [")[2]), play.output
    assert "Traceback" not in play.output, play.output
    assert "d2: no engine (reverted)" in play.output, play.output
    assert (left, site.holders(), site.prepared()) == ("", [], [])


@pytest.mark.parametrize("accepter", ["d1", "d2"])
def test_if_one_director_rejects_it_none_keeps_it(site, accepter):
    site.run("userdel checker")
    site.cluster.ssh(accepter, "useradd checker")
    play = site.start()
    assert not play.good, play.output
    assert "d2 and d1" in play.output, play.output
    assert f"{accepter}: no engine (reverted)" in play.output, play.output
    assert site.run("systemctl is-active lvs-agent; ls /etc/keepalived/keepalived.conf") == ["inactive\n"] * 2
    assert (site.holders(), site.prepared()) == ([], [])


def test_the_corrected_play_serves_also_without_pipelining(site):
    site.run("useradd checker")
    site.change(ansible_pipelining=False)
    site.wait_for_holder("d1")
    site.revision()


def test_ctrl_c_while_both_change_and_a_rerun(site):
    site.change(director_state="absent")
    variables = {"director_state": "present", "ansible_pipelining": True, "director_confirm_within": 300}
    play = site.start(**variables)
    for name in site.directors:
        site.wait_for_state(name, "watching")
    play.interrupt()
    assert "d2 and d1" in play.output, play.output
    assert "PLAY RECAP" not in play.output, play.output
    site.wait_for_holder("d1")
    with site.undisturbed():
        output = site.change(**variables)
    assert "it was finished first" in output, output
    assert "the cluster serves" in output, output
    site.revision()


def test_a_typo_in_the_path_of_a_script_is_rejected_by_the_first_backup(site):
    revision = site.revision()
    play = site.start(check_path="/etc/keepalived/chek.sh")
    assert not play.good, play.output
    assert "vrrp_script check ran before, but /etc/keepalived/chek.sh cannot be run" in play.output, play.output
    assert "d2 rejected the change" in play.output, play.output
    assert site.revision() == revision


def count_commands(output):
    """How often each director was asked for a preview or a change."""
    return Counter(re.findall(r"^<(d\d)\S*> SSH: EXEC .*/step commit", output, re.MULTILINE))


def test_a_turn_uses_the_preview_from_before_the_turns(site):
    play = site.start("site", "-vvv", weight=2)
    assert play.good, play.output
    assert count_commands(play.output) == {"d1": 1, "d2": 1}
    assert play.output.splitlines().count("the kernel's IPVS table:") == 2
    site.revision()


def test_a_director_that_has_changed_since_its_preview_is_examined_again(site):
    play = site.start("site", "-vvv", weight=3)
    output = Thread(target=lambda: play.output)  # a full pipe would stop the play
    output.start()
    site.wait_for_state("d2", "watching")
    play.process.send_signal(signal.SIGSTOP)
    site.cluster.ssh("d1", "systemctl stop lvs-agent")
    play.process.send_signal(signal.SIGCONT)
    output.join()
    assert play.good, play.output
    assert count_commands(play.output) == {"d1": 4, "d2": 1}, "the fourth reads the VIPs after the witnessed start"
    assert "systemctl start lvs-agent" in play.output
    site.wait_for_holder("d1")
    site.revision()
