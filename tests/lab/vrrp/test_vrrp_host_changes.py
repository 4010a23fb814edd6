# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""One agent while its host's addresses, links and file change."""

from __future__ import annotations

import sys
from contextlib import ExitStack
from pathlib import Path

import pytest
from netns import wait

sys.path.append(str(Path(__file__).parents[2]))

from parity.engine import AGENT, ENGINES
from parity.row import Row, block, tracked, vrrp
from parity.search.wire import Adverts
from parity.stage import Stage

pytestmark = pytest.mark.netns(limit=120)


@pytest.fixture
def start():
    """Start the agent with a file while eth1 is down, and wait until the instance V is MASTER."""
    with ExitStack() as stack:

        def start_agent(conf, **files):
            row = Row("", "", conf, files={f"{name}.conf": text for name, text in files.items()})
            stage = Stage(row, ENGINES[AGENT])
            stack.callback(stage.close)
            stack.callback(lambda: print(stage.log()))
            stage.step("echo 1 >/proc/sys/net/ipv4/conf/all/promote_secondaries; ip link set eth1 down; start")
            assert wait(lambda: '"V" MASTER' in stage.director.read("states"), 10, 0.1) is not None, "MASTER"
            return stage

        yield start_agent


def test_masters_follow_a_renumbering(start):
    stage = start(vrrp() + vrrp("priority 200", name="W", vrid=52, addresses="10.0.0.101/32"))
    adverts = Adverts(stage.lan)
    with adverts.socket:
        stage.step("ip addr add 10.0.0.2/24 dev eth0; ip addr del 10.0.0.1/24 dev eth0")
        assert wait(lambda: str(adverts.read()).count("from 10.0.0.2 ") == 2, 5, 0.1) is not None, (
            "adverts from the new address"
        )
    assert "FAULT" not in stage.director.read("states")


def test_a_reload_sets_what_has_no_track(start):
    lines = block("virtual_routes", "10.9.0.0/24 via 10.1.0.9 dev eth1 no_track")
    lines += block("virtual_rules", "from 10.9.0.0/24 table 7 priority 9 no_track")
    stage = start(vrrp(lines + block("virtual_ipaddress_excluded", "10.9.0.1/32 no_track")))
    stage.step("ip link set eth1 up; ip rule del priority 9; ip addr del 10.9.0.1/32 dev eth0; reload")
    assert wait(lambda: stage.director.sh("ip route; ip rule; ip addr").count("10.9.0.") == 3, 5, 0.1) is not None, (
        "route, rule and address"
    )


def test_an_instance_that_is_removed_in_fault_is_not_notified_again(start):
    faulty = vrrp(tracked("interface", "eth1"), name="W", vrid=52, addresses="10.0.0.101")
    stage = start(vrrp() + faulty, less=vrrp())
    stage.step("become less.conf; stop")
    assert wait(lambda: '"V" STOP' in stage.director.read("states"), 5, 0.1) is not None, "the last notice"
    assert stage.director.read("states").count('"W"') == 1


def test_a_group_whose_fault_ends_by_a_reload_is_notified_once(start):
    rest = (
        vrrp() + vrrp(name="X", vrid=53, addresses="10.0.0.103") + block("vrrp_sync_group G", block("group", "W", "X"))
    )
    faulty, sound = (vrrp(lines, "W", 52, "10.0.0.102") for lines in (tracked("interface", "eth1"), ""))
    stage = start(faulty + rest, sound=sound + rest)
    stage.step("become sound.conf")
    assert wait(lambda: '"G" MASTER' in stage.director.read("states"), 5, 0.1) is not None
    assert stage.director.read("states").count('"G" BACKUP') == 1
