# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""One more director, VIP, network or service leaves the blocks of all others as they were, and so does one fewer."""

from __future__ import annotations

from dataclasses import replace

from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import track_check
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import check
from hypothesis import given, settings
from hypothesis import strategies as st

from .inventories import GROUPS, inventory, make_facts

TRACKS = [
    "haproxy",
    "mariadb",
    {"unit": "nginx", "path": "/status"},
    {"port": 8008, "path": "/primary"},
    {"port": 443, "weight": -50},
    {"script": "/bin/true", "fail_open": True},
    {"process": "haproxy"},
]
WEIGHTED = {"name": "weighted", "script": "/bin/true", "weight": -50}
OWN_KEYWORDS = [{}, {"preempt": True}, {"advert_int": 0.5}, {"finish_timeout": 60}, {"directors": ["d2", "d1"]}]
APART = [
    *({"track": track} for track in TRACKS),
    {"track": "postfix", "run": "postfix"},
    {"track": "squid", "track_script": ["weighted"], "advert_int": 0.1},
    {"directors": ["d2", "d1"]},
    {"active_active": True},
]
TYPES = [
    {"type": "http"},
    {"type": "dns"},
    {"type": "tcp", "port": 22},
    {"type": "tcp", "port": 2222, "snat": True},
    {"type": "tcp", "ports": [8080, 8443]},
    {"type": "postgresql", "patroni": True},
]
ENGINES = st.sampled_from(["agent", "agent", "keepalived"])
KINDS = st.lists(st.sampled_from(TYPES), max_size=2, unique_by=repr)
TRACK = st.just({}) | st.sampled_from([{"track": track} for track in TRACKS])
NEW_VIPS = st.sampled_from(["192.0.2.99", "192.0.2.70", "10.0.0.80", "2001:db8::99"])
POSITIONS = st.integers(0, 3)
quickly = settings(max_examples=15, deadline=None)


def list_services(address, kinds):
    return [{**kind, "vip": address, "real_servers": "real_servers"} for kind in kinds]


@st.composite
def clusters(draw):
    description = {"vip": [], "services": [], "vrrp_scripts": [WEIGHTED], **draw(TRACK)}
    for last in range(80, 80 + draw(st.integers(1, 3))):
        vip = {"address": f"192.0.2.{last}", **draw(TRACK), **draw(st.sampled_from(OWN_KEYWORDS))}
        description["vip"].append(vip)
        description["services"] += list_services(vip["address"], draw(KINDS))
    return description


def add_vip(description, vip, kinds, position):
    vips = [*description["vip"][:position], vip, *description["vip"][position:]]
    return {**description, "vip": vips, "services": [*list_services(vip["address"], kinds), *description["services"]]}


def render(description, engine, directors=("d1", "d2")):
    """Return the file of d2."""
    hosts = {}
    for last, name in enumerate(directors, 1):
        own = [f"192.0.2.{last}", f"2001:db8::a{last}", f"10.0.0.10{last}"]
        facts = make_facts(eth0=[f"{own[0]}/24", f"{own[1]}/64"], eth1=[f"{own[2]}/16"])
        hosts[name] = {
            "ansible_facts": facts,
            "director_engine": engine,
            "lvs_address": own,
            "lvs_cluster": description,
        }
    groups = {**GROUPS, "all": [*directors, "r1", "r2"], "directors": list(directors)}
    checked = check.check_cluster(list(directors), inventory(description, groups, **hosts))
    assert checked.errors == []
    return checked.documents["d2"]


def list_blocks(file, description):
    """Return what the file has for each VIP of the description: its instance, sync group and trackers."""
    blocks = {}
    for address in (vip["address"] for vip in description["vip"]):
        (instance,) = [one for one in file.vrrp_instances if one.virtual_ipaddress[-1].address == address]
        names = {line.name for line in (*instance.track_script, *instance.track_process)}
        checks = track_check.list_checks_of(file, instance)
        if any(service["vip"] == address for service in description["services"]):
            # the guessed port is for a floating IP that shares the check
            checks = [replace(block, client_port=None, client_port_guessed=None) for block in checks]
        blocks[address] = {
            "instance": instance,
            "groups": [group for group in file.vrrp_sync_groups if instance.name in group.group],
            "checks": checks,
            "others": [block for block in (*file.vrrp_scripts, *file.vrrp_track_processes) if block.name in names],
        }
    return blocks


def compare(description, after, engine):
    """Assert that all virtual servers stay, and return the other blocks of the earlier VIPs before and after."""
    old, new = (render(each, engine) for each in (description, after))
    assert [block for block in old.virtual_servers if block not in new.virtual_servers] == []
    return list_blocks(old, description), list_blocks(new, description)


@settings(quickly, max_examples=25)
@given(clusters(), ENGINES, NEW_VIPS, st.sampled_from(APART), KINDS, POSITIONS)
def test_a_new_vip_that_moves_separately_changes_no_other(description, engine, address, keywords, kinds, position):
    if "run" in keywords or "active_active" in keywords:
        engine = "agent"
    old, new = compare(description, add_vip(description, {"address": address, **keywords}, kinds, position), engine)
    assert new == old


@quickly
@given(clusters(), ENGINES, NEW_VIPS, KINDS, POSITIONS)
def test_a_vip_that_joins_others_only_makes_their_election_more_careful(description, engine, address, kinds, position):
    old, new = compare(description, add_vip(description, {"address": address}, kinds, position), engine)
    for vip, blocks in old.items():
        before, after = blocks["instance"], new[vip]["instance"]
        assert after.advert_int >= before.advert_int
        assert after.nopreempt or not before.nopreempt
        assert all(group.name == "VIPS" for group in new[vip]["groups"])
        election = {word: getattr(after, word) for word in ("advert_int", "nopreempt")}
        assert {**new[vip], "groups": []} == {**blocks, "groups": [], "instance": replace(before, **election)}


@quickly
@given(clusters(), ENGINES, st.sampled_from(TYPES))
def test_a_new_service_changes_no_other_vip_and_no_other_service(description, engine, kind):
    smtp = [{"type": "tcp", "port": 25}]
    before = add_vip(description, {"address": "192.0.2.99", "track": "unbound"}, smtp, 0)
    after = {**before, "services": [*list_services("192.0.2.99", [kind]), *before["services"]]}
    old, new = compare(before, after, engine)
    assert {**new, "192.0.2.99": None} == {**old, "192.0.2.99": None}


@quickly
@given(clusters(), ENGINES, st.sampled_from([{}, {"unicast_peer": "directors"}]))
def test_a_new_director_only_adds_itself_to_the_peers(description, engine, keywords):
    old, new = (render({**description, **keywords}, engine, ("d1", "d2", *more)) for more in ((), ("d3",)))
    instances = [replace(one, unicast_peer=one.unicast_peer[:1]) for one in new.vrrp_instances]
    assert replace(new, vrrp_instances=tuple(instances), global_defs=old.global_defs) == old
    assert replace(new.global_defs, peers=new.global_defs.peers[:1]) == old.global_defs
