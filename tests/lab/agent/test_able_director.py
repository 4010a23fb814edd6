# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A director that cannot forward or judge yields to any that can, and the last one serves.

This kernel has no ip_vs, so a director is able if its file has no virtual server.
"""

from __future__ import annotations

import os
import signal

import pytest
from plain_directors import SERVICE, VIP, Segment, instance

pytestmark = pytest.mark.netns(limit=240)
SECOND = "10.9.0.101"
GROUP = "vrrp_sync_group G {\n group {\n A\n B\n }\n}\n"
FILES = {
    "preempt": instance,
    "nopreempt": lambda priority: instance(priority, "nopreempt"),
    "group": lambda priority: (
        instance(priority, "nopreempt") + instance(priority, "nopreempt", "B", 52, SECOND) + GROUP
    ),
}
UNREACHABLE_TABLE = "net_namespace_ipvs absent\n"
"""No table on a kernel that has ip_vs either."""


@pytest.fixture
def segment():
    segment = Segment()
    yield segment
    segment.close()


@pytest.mark.parametrize("kind", FILES)
def test_without_ip_vs_it_serves_only_while_no_other_can(segment, kind) -> None:
    preferred, other = segment.add(), segment.add()
    preferred.up(UNREACHABLE_TABLE + FILES[kind](150) + SERVICE)
    preferred.expect(lambda: preferred.has(VIP))
    assert {"no-ipvs", "last-resort"} <= preferred.problems()
    other.up(FILES[kind](100))
    addresses = (VIP, SECOND) if kind == "group" else (VIP,)
    preferred.expect(lambda: all(segment.holders(each) == [other] for each in addresses), 15)
    assert other.problems() == set()
    other.stop(other.program)
    preferred.expect(lambda: all(segment.holders(each) == [preferred] for each in addresses))


def test_the_address_stays_where_it_is_if_no_director_is_able(segment) -> None:
    first, second = segment.add(), segment.add()
    first.launch(UNREACHABLE_TABLE + instance(150) + SERVICE)
    second.up(UNREACHABLE_TABLE + instance(100) + SERVICE)
    first.expect(lambda: first.is_ready() and len(segment.holders()) == 1)

    def counters(director) -> dict:
        return director.status()["vrrp"]["instances"]["A"]["counters"]

    first.expect(lambda: any(counters(each).get("pri_zero_sent", 0) >= 3 for each in (first, second)))
    (holder,) = segment.holders()
    before = [counters(each)["transitions"] for each in (first, second)]
    offers = counters(holder)["pri_zero_sent"]
    holder.expect(lambda: counters(holder)["pri_zero_sent"] >= offers + 3, 20)
    assert [counters(each)["transitions"] for each in (first, second)] == before


@pytest.mark.parametrize(
    "rest", ["", "global_defs {\n @lvs_agent ipvs_optional\n}" + SERVICE], ids=["none", "optional"]
)
def test_it_returns_when_it_needs_no_table(segment, rest) -> None:
    preferred, other = segment.add(), segment.add()
    other.launch(instance(100))
    preferred.up(UNREACHABLE_TABLE + instance(150) + SERVICE)
    preferred.expect(lambda: segment.holders() == [other])
    preferred.conf.write_text(UNREACHABLE_TABLE + instance(150) + rest)
    assert preferred.ask("reload")["ok"]
    preferred.expect(lambda: segment.holders() == [preferred])
    assert "last-resort" not in preferred.problems()


def test_it_leaves_the_clients_of_a_shared_address_to_the_others(segment) -> None:
    def configure(peer: int, priority: int) -> str:
        link = f"global_defs {{\n @lvs_agent peer 10.9.0.{peer}\n @lvs_agent peer_key {'k' * 32}\n}}\n"
        return link + instance(priority, "@lvs_agent active_active")

    def list_directors(director) -> list[str]:
        share = director.status()["peers"]["shares"][VIP]
        return sorted(share["directors"]) if share["agreed"] else []

    preferred, other = segment.add(), segment.add()
    other.launch(configure(1, 100))
    preferred.up(UNREACHABLE_TABLE + configure(2, 150))
    other.expect(lambda: other.is_ready() and list_directors(other) == ["10.9.0.1", "10.9.0.2"], 20)
    preferred.conf.write_text(preferred.conf.read_text() + SERVICE)
    assert preferred.ask("reload")["ok"]
    other.expect(lambda: other.status()["peers"]["shares"][VIP]["share"] == 1, 20)
    preferred.expect(lambda: preferred.status()["peers"]["shares"][VIP]["share"] == 0)


def test_a_checker_that_dies_again_and_again_is_a_reason(segment) -> None:
    director = segment.add()
    director.up(instance(150) + SERVICE)
    for deaths in range(1, 5):
        director.expect(director.is_ready)
        os.kill(director.pid("checker"), signal.SIGKILL)
        director.expect(lambda n=deaths: director.status()["processes"]["checker"]["deaths"] == n)
    director.expect(lambda: any("checker dies again" in row["text"] for row in director.status()["problems"]))
    director.expect(lambda: director.has(VIP))
