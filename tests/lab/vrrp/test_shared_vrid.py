# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A master with our VRID and none of our addresses: a stranger takes nothing, and a partner stays the master."""

from __future__ import annotations

import pytest
from plain_directors import VIP, Segment, instance

pytestmark = pytest.mark.netns(limit=200)

OTHER_VIP = "10.9.0.101"
LINK = f"global_defs {{\n@lvs_agent peer 10.9.0.1\n@lvs_agent peer_key {'k' * 32}\n}}\n"


@pytest.fixture
def segment():
    segment = Segment()
    yield segment
    segment.close()


@pytest.mark.parametrize(
    ("ours", "theirs"), [(VIP, OTHER_VIP), ("fe80::1/64\nfd00::100", "fe80::1/64\nfd00::101")], ids=["IPv4", "IPv6"]
)
def test_a_stranger_with_a_higher_priority_neither_takes_the_vip_nor_prevents_a_failover(segment, ours, theirs):
    stranger, master, backup = segment.add(), segment.add(), segment.add()
    vip = ours.split()[-1]
    stranger.up(instance(200, address=theirs))
    stranger.expect(lambda: stranger.has(theirs.split()[-1]))
    master.up(LINK.replace("10.9.0.1", "10.9.0.3") + instance(150, address=ours))
    master.expect(lambda: master.has(vip))
    backup.up(LINK.replace("10.9.0.1", "10.9.0.2") + instance(100, address=ours))
    backup.expect(lambda: "vrrp-adverts-discarded" in backup.problems())
    (problem,) = backup.status()["problems"]
    assert (problem["severity"], "its own virtual_router_id" in problem["remedy"]) == ("warning", True)
    assert (master.has(vip), backup.has(vip)) == (True, False)
    master.stop(master.program)
    backup.expect(lambda: backup.has(vip))


@pytest.mark.parametrize("first", [0, 1], ids=["master", "backup"])
def test_the_vip_is_replaced_on_one_director_after_the_other_without_a_second_master(segment, first):
    master, backup = directors = segment.add(), segment.add()
    master.up(instance(150))
    master.expect(lambda: master.has(VIP))
    backup.up(instance(100))
    backup.expect(lambda: backup.status()["vrrp"]["instances"]["A"]["counters"].get("advert_received"))
    directors[first].conf.write_text(instance((150, 100)[first], address=OTHER_VIP))
    assert directors[first].ask("reload")["ok"]
    assert_yields(backup)
    former = backup.pid("vrrp")
    assert backup.ask("restart")["ok"]
    backup.expect(lambda: backup.is_ready() and backup.pid("vrrp") != former, 30)
    assert_yields(backup)


def test_a_master_that_advertises_one_of_our_excluded_addresses_is_no_stranger(segment):
    master, backup = segment.add(), segment.add()
    master.up(instance(150, f"virtual_ipaddress_excluded {{\n{VIP}\n}}", address=OTHER_VIP))
    master.expect(lambda: master.has(OTHER_VIP))
    backup.up(instance(100, f"virtual_ipaddress_excluded {{\n{OTHER_VIP}\n}}"))
    later = count_adverts(backup) + 5
    backup.expect(lambda: count_adverts(backup) >= later)
    assert "-> MASTER" not in backup.log()


@pytest.mark.parametrize("is_linked", [True, False], ids=["link", "unicast"])
def test_a_director_that_starts_with_a_former_vip_yields_to_its_peer(segment, is_linked):
    master, backup = segment.add(), segment.add()
    master.up(instance(150, "" if is_linked else "unicast_peer {\n10.9.0.2\n}", address=OTHER_VIP))
    master.expect(lambda: master.has(OTHER_VIP))
    backup.up(LINK + instance(100) if is_linked else instance(100, "unicast_peer {\n10.9.0.1\n}"))
    assert_yields(backup)


@pytest.mark.parametrize(("shared", "priority"), [("10.9.0.99", 100), ("fd00::99", 200)])
def test_a_director_that_starts_with_another_vip_does_not_double_an_excluded_address(segment, shared, priority):
    first, second = segment.add(), segment.add()
    excluded = f"virtual_ipaddress_excluded {{\n{shared}\n}}"
    first.up(instance(150, excluded, address=OTHER_VIP))
    first.expect(lambda: first.has(shared))
    second.up(instance(priority, excluded))
    master, backup = (first, second) if priority < 150 else (second, first)
    backup.expect(lambda: count_adverts(backup) >= 5 and segment.holders(shared) == [master])
    assert "-> MASTER" not in second.log() or master is second


@pytest.mark.parametrize("priority", [100, 200])
def test_linked_directors_that_share_only_a_link_local_address_have_one_master(segment, priority):
    first, second = segment.add(), segment.add()
    first.up(LINK.replace("10.9.0.1", "10.9.0.2") + instance(150, address="fe80::1/64\nfd00::101"))
    first.expect(lambda: first.has("fe80::1"))
    second.up(LINK + instance(priority, address="fe80::1/64\nfd00::100"))
    master, backup = (first, second) if priority < 150 else (second, first)
    backup.expect(lambda: count_adverts(backup) >= 5 and segment.holders("fe80::1") == [master])


def test_a_stranger_takes_no_excluded_address_either(segment):
    stranger, master, backup = segment.add(), segment.add(), segment.add()
    stranger.up(instance(200, address=OTHER_VIP))
    stranger.expect(lambda: stranger.has(OTHER_VIP))
    excluded = "virtual_ipaddress_excluded {\n10.9.0.99\n}"
    master.up(instance(150, excluded))
    master.expect(lambda: master.has(VIP))
    backup.up(instance(100, excluded))
    backup.expect(lambda: count_adverts(backup) >= 5 and "vrrp-adverts-discarded" in backup.problems())
    assert segment.holders() == [master]
    master.stop(master.program)
    backup.expect(lambda: backup.has(VIP))


def count_adverts(director):
    return director.status()["vrrp"]["instances"]["A"]["counters"].get("advert_received", 0)


def assert_yields(backup):
    later = count_adverts(backup) + 5
    backup.expect(lambda: count_adverts(backup) >= later and "vrrp-foreign-master" in backup.problems())
    assert "-> MASTER" not in backup.log()
