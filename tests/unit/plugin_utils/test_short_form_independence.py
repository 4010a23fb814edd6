# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The defaults of a VIP depend on that VIP alone, and on keys rather than on the text of values."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import track_check
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form import checks, service_types
from hypothesis import given, settings
from hypothesis import strategies as st

from .test_short_form import document
from .test_short_form_track import check_cluster, list_codes, read_document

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
TYPES = [{"type": "http"}, {"type": "dns"}, {"type": "tcp", "port": 22}, {"type": "postgresql", "patroni": True}]
ENGINES = st.sampled_from(["agent", "agent", "keepalived"])
KINDS = st.lists(st.sampled_from(TYPES), max_size=2, unique_by=repr)
SERVICE = "services: [{type: http, vip: 192.0.2.81, real_servers: real_servers}]"
TWO = "vip: [192.0.2.80, 192.0.2.81]"


def list_services(address, kinds):
    return [{**kind, "vip": address, "real_servers": "real_servers"} for kind in kinds]


@st.composite
def clusters(draw):
    description = {"vip": [], "services": [], "vrrp_scripts": [WEIGHTED], **draw(tracks())}
    for last in range(80, 80 + draw(st.integers(1, 3))):
        vip = {"address": f"192.0.2.{last}", **draw(tracks()), **draw(st.sampled_from(OWN_KEYWORDS))}
        description["vip"].append(vip)
        description["services"] += list_services(vip["address"], draw(KINDS))
    return description


def tracks():
    return st.just({}) | st.sampled_from([{"track": track} for track in TRACKS])


def add_vip(description, vip, kinds, position):
    vips = [*description["vip"][:position], vip, *description["vip"][position:]]
    return {**description, "vip": vips, "services": [*description["services"], *list_services(vip["address"], kinds)]}


def list_blocks(description, engine, addresses):
    """Return what d1's file has for each address: its instance, sync group, trackers and virtual servers."""
    file = document(description, engine)
    blocks = {}
    for instance in file.vrrp_instances:
        names = {line.name for line in (*instance.track_script, *instance.track_process)}
        blocks[instance.virtual_ipaddress[0].address] = {
            "instance": instance,
            "groups": [group for group in file.vrrp_sync_groups if instance.name in group.group],
            "checks": track_check.list_checks_of(file, instance),
            "others": [block for block in (*file.vrrp_scripts, *file.vrrp_track_processes) if block.name in names],
            "services": [one for one in file.virtual_servers if one.address == instance.virtual_ipaddress[0].address],
        }
    return {address: blocks[address] for address in addresses}


def list_addresses(description):
    return [vip["address"] for vip in description["vip"]]


@settings(max_examples=30, deadline=None)
@given(
    clusters(),
    ENGINES,
    st.sampled_from(
        [
            {"track": "unbound"},
            {"track": {"port": 25, "weight": -20}},
            {"track": "postfix", "run": "postfix"},
            {"track": "squid", "track_script": ["weighted"], "advert_int": 0.1},
            {"directors": ["d2", "d1"]},
            {"active_active": True},
        ]
    ),
    KINDS,
    st.integers(0, 3),
)
def test_a_new_vip_that_moves_separately_changes_no_other(description, engine, keywords, kinds, position):
    if "run" in keywords or "active_active" in keywords:
        engine = "agent"
    after = add_vip(description, {"address": "192.0.2.99", **keywords}, kinds, position)
    old, new = (list_blocks(each, engine, list_addresses(description)) for each in (description, after))
    if "directors" in keywords:  # it shares the cluster's check, whose guessed port is for floating IPs only
        old, new = without_guessed_ports(old), without_guessed_ports(new)
    assert new == old


def without_guessed_ports(blocks):
    for own in blocks.values():
        if own["services"]:
            own["checks"] = [replace(block, client_port=None, client_port_guessed=None) for block in own["checks"]]
    return blocks


def without_election(blocks):
    for own in without_guessed_ports(blocks).values():
        own.update(groups=[], instance=replace(own["instance"], advert_int=None, nopreempt=None, state=None))
    return blocks


@settings(max_examples=20, deadline=None)
@given(clusters(), ENGINES, KINDS, st.integers(0, 3))
def test_vips_that_move_together_share_only_their_election(description, engine, kinds, position):
    after = add_vip(description, {"address": "192.0.2.99"}, kinds, position)
    old, new = (list_blocks(each, engine, list_addresses(description)) for each in (description, after))
    assert all(new[vip]["instance"].nopreempt for vip in old if old[vip]["instance"].nopreempt)
    assert without_election(new) == without_election(old)


@settings(max_examples=20, deadline=None)
@given(clusters(), ENGINES, st.sampled_from(TYPES))
def test_a_new_service_changes_no_other_vip(description, engine, kind):
    before = add_vip(description, {"address": "192.0.2.99", "track": "unbound"}, [], 0)
    after = {**before, "services": [*list_services("192.0.2.99", [kind]), *before["services"]]}
    assert list_blocks(after, engine, list_addresses(description)) == list_blocks(
        before, engine, list_addresses(description)
    )


def test_a_tracked_floating_ip_stays_as_it_is_beside_a_balanced_vip_that_moves_with_it():
    track = "track: {unit: haproxy, path: /health}"
    alone, both = read_document(track), read_document(f"{track}, {TWO}, {SERVICE}")
    assert both.vrrp_instances[0] == alone.vrrp_instances[0]
    assert both.vrrp_track_checks == alone.vrrp_track_checks
    assert both.interface_up_down_delays == alone.interface_up_down_delays
    assert list_codes(f"{track}, {TWO}, {SERVICE}") == []


def test_a_spare_vip_does_not_slow_the_failover_of_a_load_balancer():
    instances = read_document(f"{TWO}, {SERVICE}").vrrp_instances
    assert [(block.advert_int, block.nopreempt) for block in instances] == [(0.2, True), (0.2, True)]
    assert list_codes(f"{TWO}, {SERVICE}") == []


@pytest.mark.parametrize(
    "text",
    [
        f"vip: 192.0.2.81, gateway: 10.0.0.1, {SERVICE}",
        f"{TWO}, gateway: 10.0.0.1, {SERVICE}",
        f"vip: 192.0.2.80, virtual_ipaddress_excluded: [192.0.2.81/24], {SERVICE}",
        f"{TWO}, virtual_servers: [{{fwmark: 1, real_servers: [192.0.2.11]}}]",
        "virtual_servers: [{address: '192.0.2.80:80', protocol: TCP, real_servers: [192.0.2.11]}]",
    ],
)
def test_an_address_on_which_a_service_may_depend_is_no_floating_ip(text):
    assert not any(block.nopreempt or block.reply_from_vip for block in read_document(text).vrrp_instances)


def test_a_group_balances_only_its_members():
    group = "virtual_server_groups: [{name: web, members: [192.0.2.81 80, 192.0.2.81 443]}]"
    service = "services: [{type: tcp, group: web, real_servers: real_servers, TCP_CHECK: {connect_port: 80}}]"
    instances = read_document(f"{TWO}, {group}, {service}").vrrp_instances
    assert [bool(block.reply_from_vip) for block in instances] == [True, False]


def test_vips_that_move_apart_without_multicast_get_the_hash_beside_a_sync_group():
    vips = "vip: [192.0.2.80, 192.0.2.81, {address: 192.0.2.82, directors: [d2, d1]}], unicast_peer: directors"
    (service,) = read_document(f"{vips}, {SERVICE}").virtual_servers
    assert service.lvs_sched == "mh"


@pytest.mark.parametrize(
    ("text", "stays"),
    [
        ("vrrp_scripts: [{name: weight, script: /opt/lightweight}], track_script: [weight]", True),
        ("vrrp_scripts: [{name: s, script: /bin/true, weight: -20}]", True),
        ("vip: {address: 192.0.2.80, track_interface: [eth1 weight -20]}", False),
        ("vip: [192.0.2.80, {address: 192.0.2.81, track_interface: [{name: eth1, weight: -20}]}]", False),
        ("vrrp_track_processes: [{name: p, process: a, weight: 20}], track_process: p", False),
    ],
)
def test_only_a_tracked_weight_makes_a_floating_ip_fail_back(text, stays):
    assert {bool(block.nopreempt) for block in read_document(text).vrrp_instances} == {stays}


def test_no_value_is_taken_for_a_keyword():
    (block,) = read_document("track: {unit: nginx, path: /connect_ip}").vrrp_track_checks
    assert block.client_port == 80
    (instance,) = read_document("global_defs: {router_id: garp_master_refresh}", "keepalived").vrrp_instances
    assert instance.garp_master_refresh == 10
    (instance,) = read_document("global_defs: {vrrp_garp_master_refresh: 30}", "keepalived").vrrp_instances
    assert instance.garp_master_refresh is None


@pytest.mark.parametrize("place", ["track: {%s}", "services: [{real_servers: real_servers, %s}]"])
def test_keepalived_is_refused_a_new_type_whose_check_it_cannot_run(place, monkeypatch):
    row = service_types.TYPES["tcp"]._replace(port=143, check="IMAP_CHECK", ask=checks.ask_with_account)
    monkeypatch.setitem(service_types.TYPES, "imap", row)
    assert check_cluster(place % "type: imap").errors == []
    assert "error[agent-only]" in "".join(check_cluster(place % "type: imap", "keepalived").errors)
