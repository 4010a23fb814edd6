# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which changes directors must make together, in which order, and when that is refused."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils import conf
from ansible_collections.lvs.cluster.plugins.module_utils.change import addresses_io, adverts
from ansible_collections.lvs.cluster.plugins.module_utils.change.standing import (
    DirectorStanding,
    Entry,
    Router,
    compare_routers,
    digest_value,
    dump_routers,
    load_routers,
)
from ansible_collections.lvs.cluster.plugins.module_utils.engine.keepalived_io import parse_dump
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.transaction import (
    RefusalError,
    find_reverts,
    plan_turns,
)
from scapy.layers.inet6 import ICMPv6ND_NA, ICMPv6NDOptDstLLAddr, IPv6
from scapy.layers.l2 import ARP, Ether

TEXT = """global_defs {
    router_id d1
}
vrrp_instance V {
    interface eth0
    virtual_router_id 51
    priority 100
    virtual_ipaddress {
        192.0.2.80/24
    }
}
"""
OWN, GLOBAL = "priority 100", "router_id d1"


def read(text):
    reading = conf.read(text, "keepalived.conf")
    assert not reading.errors
    return reading.document


@pytest.mark.parametrize(
    ("old", "new", "words"),
    [
        ("id 51", "id 52", ["virtual_router_id"]),
        ("eth0", "eth1", ["interface"]),
        ("V {\n    interface eth0", "W {\n    interface eth1", ["interface"]),
        ("80/24", "80/24\n192.0.2.81/24", ["virtual_ipaddress"]),
        (OWN, "advert_int 2", ["advert_int"]),
        (OWN, "version 3", ["version"]),
        (OWN, "use_vmac", ["use_vmac"]),
        (OWN, "unicast_peer {\n192.0.2.2\n}", ["unicast_peer"]),
        (OWN, "authentication {\nauth_type PASS\nauth_pass x\n}", ["authentication"]),
        (GLOBAL, "vrrp_version 3", ["version"]),
        (GLOBAL, "vrrp_mcast_group4 224.0.0.19", ["mcast_dst_ip"]),
        (GLOBAL, f"@lvs_agent peer 192.0.2.2\n@lvs_agent peer_key {'k' * 32}", ["peer_key"]),
        (OWN, "priority 150", []),
        (OWN, "version 2\nadvert_int 1", []),
        ("80/24", "80/25", []),
        ("instance V", "instance W", []),
    ],
)
def test_joint_keywords(old, new, words):
    before, after = (adverts.list_routers(read(text)) for text in (TEXT, TEXT.replace(old, new)))
    assert [word for each in compare_routers(before, after).values() for word in each] == words


def test_a_held_file_tracks_the_hold_and_sends_the_same_adverts():
    document = read(TEXT + TEXT[TEXT.index("vrrp_inst") :].replace("V", "W").replace("51", "52").replace("80", "81"))
    held = read(adverts.write_held(document, [Router("V")]))
    assert [[track.weight for track in one.track_file] for one in held.vrrp_instances] == [[0], []]
    assert [file.file for file in held.track_files] == [adverts.HOLD_FILE]
    assert adverts.list_routers(held) == adverts.list_routers(document)


OLD, NEW = ((Router("V", ("a",), {"virtual_router_id": vrid}),) for vrid in "12")
OTHER = Router("W", ("b",), {"virtual_router_id": "3"})
BACKUP, MASTER = DirectorStanding("r", "agent", (), OLD), DirectorStanding("r", "agent", ("a",), OLD)


@pytest.mark.parametrize(
    ("standings", "targets", "force", "order"),
    [
        ({"d1": MASTER, "d2": BACKUP}, {"d1": OLD, "d2": OLD}, False, "d2 d1"),
        ({"d1": BACKUP, "d2": MASTER}, {"d1": OLD, "d2": OLD}, False, "d1 d2"),
        (
            {"d1": DirectorStanding(), "d2": DirectorStanding()},
            {"d1": OLD, "d2": OLD},
            False,
            "d2 d1",
        ),  # the future master is last
        ({"d1": MASTER, "d2": None}, {"d1": OLD}, False, "d1"),
        (
            {"d1": MASTER, "d2": BACKUP, "d3": DirectorStanding()},
            {"d1": NEW, "d2": NEW, "d3": NEW},
            False,
            "(d2) (d3) d1",
        ),
        ({"d1": MASTER, "d2": None}, {"d1": NEW}, True, "d1"),
        ({"d1": MASTER}, {"d1": NEW}, False, "d1"),
        # d1 was away during a joint change, and is a second master now.
        ({"d1": MASTER, "d2": DirectorStanding("s", "agent", ("a",), NEW), "d3": None}, {"d1": NEW}, False, "d1"),
    ],
)
def test_order(standings, targets, force, order):
    turns = plan_turns(standings, targets, ["d1"], force=force)
    assert " ".join(f"({turn.host})" if turn.hold else turn.host for turn in turns) == order


def list_unicast_routers(host, members, lines=""):
    """members: by VRID, the numbers of the directors that run it."""
    text = ""
    for vrid, numbers in members.items():
        if host in numbers:
            peers = "".join(f"192.0.2.{other}\n" for other in numbers if other != host)
            text += f"vrrp_instance V{vrid} {{\ninterface eth0\nvirtual_router_id {vrid}\n{lines}\n"
            text += f"unicast_peer {{\n{peers}}}\n" if peers else ""
            text += f"virtual_ipaddress {{\n192.0.2.{vrid}\n}}\n}}\n"
    return adverts.list_routers(read(text))


def describe_turns(before, after, lines=("", ""), engine="agent", **options):
    """d1 has the VIP .80, and d2 has .81."""
    standings, targets = {}, {}
    for host in (3, 1, 2):
        running = list_unicast_routers(host, before, lines[0])
        holds = (f"192.0.2.{79 + host}",) if host < 3 else ()
        standings[f"d{host}"] = DirectorStanding("r", engine, holds, running) if running else DirectorStanding()
        targets[f"d{host}"] = list_unicast_routers(host, after, lines[1])
    targets = {host: routers for host, routers in targets.items() if routers != standings[host].routers}
    turns = plan_turns(standings, targets, (), force=False, **options)
    return " ".join(f"({turn.host})" if turn.hold else turn.host for turn in turns)


PAIR, TRIO = ({80: numbers, 81: numbers} for numbers in ([1, 2], [1, 2, 3]))


@pytest.mark.parametrize("engine", ["agent", "keepalived"])
@pytest.mark.parametrize(
    ("before", "after", "order"),
    [
        (PAIR, TRIO, "d1 d2 d3"),
        (TRIO, PAIR, "d3 d1 d2"),
        ({80: [1, 2], 81: [2, 3]}, {80: [1, 2], 81: [2, 3, 1]}, "d3 d2 d1"),
        ({80: [1, 2], 81: [2, 3, 1]}, {80: [1, 2], 81: [2, 3]}, "d1 d3 d2"),
    ],
)
def test_a_unicast_peer_joins_last_and_leaves_first_and_nobody_is_held(before, after, order, engine):
    assert describe_turns(before, after, engine=engine) == order


def test_directors_are_held_if_one_would_have_to_be_both_first_and_last():
    assert "(" in describe_turns({80: [1, 2, 3], 81: [1, 2]}, {80: [1, 2], 81: [1, 2, 3]})


def test_the_step_from_multicast_to_unicast_is_joint():
    assert "(d3)" in describe_turns({80: [1]}, {80: [1, 3]})


@pytest.mark.parametrize(
    ("version", "intervals", "options", "is_held"),
    [
        (3, (0.2, 1), {}, False),
        (3, (1, 0.2), {"reloading": ["d1", "d2"]}, False),
        (3, (1, 0.2), {}, True),
        (3, (0.2, 1), {"switching": ["d1", "d2"]}, True),
        (3, (0.2, 1), {"engine": "keepalived"}, True),
        (2, (1, 2), {"reloading": ["d1", "d2"]}, True),
    ],
)
def test_a_new_interval_needs_no_hold_if_each_backup_waits_long_enough(version, intervals, options, is_held):
    lines = [f"version {version}\nadvert_int {interval}" for interval in intervals]
    assert describe_turns(PAIR, PAIR, lines, **options) == ("(d2) d1" if is_held else "d1 d2")


def test_one_link_local_address_on_several_networks_is_no_change():
    instance = "vrrp_instance V%d {\ninterface eth%d\nvirtual_router_id 1\nvirtual_ipaddress {\nfe80::1/64\n}\n}\n"
    two, three = (adverts.list_routers(read("".join(instance % (n, n) for n in range(count)))) for count in (2, 3))
    assert compare_routers(two, three) == {}


def test_a_director_whose_engine_stopped_on_the_new_revision_is_reverted_jointly():
    old, new = Entry("old", routers=OLD), Entry("new", routers=NEW)
    before = {"d1": DirectorStanding("old", "agent", ("a",), OLD), "d2": DirectorStanding("old", "agent", (), OLD)}
    now = {
        "d1": DirectorStanding("new", "agent", ("a",), NEW, history=(new, old)),
        "d2": DirectorStanding("none", "", (), NEW, history=(new, old)),
    }
    assert find_reverts(before, now, ["d1", "d2"], "d2") == {"d1": old, "d2": old}
    turns = plan_turns(now, {"d1": OLD, "d2": OLD}, (), force=True)
    assert [(turn.host, bool(turn.hold)) for turn in turns] == [("d2", True), ("d1", False)]


def test_a_director_whose_guard_has_restored_its_lost_file_is_not_reverted_further():
    history = (Entry("last"), Entry("older"))
    before = {"d1": DirectorStanding("lost", "agent", history=history)}
    now = {"d1": DirectorStanding("last", "agent", history=history)}
    assert find_reverts(before, now, ["d1"], "d1") == {}


@pytest.mark.parametrize("standing", [MASTER, DirectorStanding("r", "agent", (), OLD)], ids=["holder", "backup"])
def test_a_joint_change_needs_all_directors(standing):
    with pytest.raises(RefusalError, match=r"virtual_router_id must change on all .* reach d2.*director_force=true"):
        plan_turns({"d1": standing, "d2": None}, {"d1": NEW}, [], force=False)


def test_an_instance_is_not_held_on_all_its_directors():
    second = DirectorStanding("r", "agent", ("b",), (*OLD, OTHER))
    targets = {"d1": NEW, "d2": (*NEW, Router("W", ("b",), {"virtual_router_id": "4"}))}
    with pytest.raises(RefusalError, match="nobody would serve W"):
        plan_turns({"d1": MASTER, "d2": second}, targets, [], force=False)


def test_announcements_are_those_of_scapy():
    own, holder = "02:00:00:00:00:01", "02:00:00:00:00:02"
    arp = ARP(op=1, hwsrc=holder, psrc="192.0.2.80", hwdst="00:00:00:00:00:00", pdst="192.0.2.80")
    assert addresses_io.build_announcement(own, holder, "192.0.2.80") == bytes(
        Ether(src=own, dst="ff:" * 5 + "ff") / arp
    )
    advertisement = ICMPv6ND_NA(R=1, S=0, O=1, tgt="2001:db8::80") / ICMPv6NDOptDstLLAddr(lladdr=holder)
    frame = Ether(src=own, dst="33:33:00:00:00:01") / IPv6(src="2001:db8::80", dst="ff02::1", hlim=255) / advertisement
    assert addresses_io.build_announcement(own, holder, "2001:db8::80") == bytes(frame)


@pytest.mark.parametrize(
    ("start", "status", "states", "scripts"),
    [
        ("unknown", "BAD", {"V": "FAULT"}, {"check": False}),
        ("unknown", "GOOD", {"V": "FAULT"}, {"check": True}),
        ("INIT", "BAD", {}, {}),
    ],
)
def test_the_dump_of_keepalived(start, status, states, scripts):
    text = " VRRP Instance = V\n   VRRP Version = 2\n   State = FAULT\n   Wantstate = BACKUP\n------< VRRP Scripts >------\n"
    text += f" VRRP Script = check\n   Init state = {start}\n   Status = {status}\n   State = idle\n"
    state = parse_dump(text)
    assert (state.instances, state.scripts) == (states, scripts)


WITH_PASSWORD = TEXT.replace(OWN, "authentication {\nauth_type PASS\nauth_pass x\n}")


def test_one_password_has_another_digest_in_another_cluster():
    ours = adverts.list_routers(read(WITH_PASSWORD))
    theirs = adverts.list_routers(read(WITH_PASSWORD.replace("id 51", "id 52")))
    assert ours[0].values["authentication"] != theirs[0].values["authentication"]
    assert compare_routers(ours, theirs) == {"V": ("virtual_router_id",)}


def test_a_stored_digest_without_salt_is_no_change_of_the_password():
    document = read(WITH_PASSWORD)
    routers = adverts.list_routers(document)
    rows = dump_routers(routers)
    assert load_routers(rows) == routers
    rows[0]["values"]["authentication"] = digest_value(document.vrrp_instances[0].authentication)
    assert load_routers(rows) == routers
