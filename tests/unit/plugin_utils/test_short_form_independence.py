# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The defaults of a VIP depend on that VIP alone, and on keys rather than on the text of values."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import check
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form import checks, service_types

from .test_short_form_track import check_cluster, list_codes, read_document

SERVICE = "services: [{type: http, vip: 192.0.2.81, real_servers: real_servers}]"
TWO = "vip: [192.0.2.80, 192.0.2.81]"


def test_a_tracked_floating_ip_stays_as_it_is_beside_a_balanced_vip_that_moves_with_it():
    track = "track: {unit: haproxy, path: /health}"
    alone, both = read_document(track), read_document(f"{track}, {TWO}, {SERVICE}")
    assert both.vrrp_instances[0] == alone.vrrp_instances[0]
    assert both.vrrp_track_checks == alone.vrrp_track_checks
    assert both.interface_up_down_delays == alone.interface_up_down_delays
    assert list_codes(f"{track}, {TWO}, {SERVICE}") == []


SNAT = "services: [{type: http, snat: true, vip: 192.0.2.81, real_servers: real_servers}]"


@pytest.mark.parametrize(
    "text",
    [
        f"{TWO}, {SERVICE}",
        f"vip: 192.0.2.81, {SNAT}",
        f"vip: 192.0.2.81, acquire: /bin/true, {SERVICE}",
        f"vip: 192.0.2.81, gateway: 10.0.0.1, {SNAT}",
        "virtual_servers: [{address: '192.0.2.80:80', protocol: TCP, lvs_method: NAT, snat: true, real_servers: r1}]",
    ],
)
def test_where_a_move_breaks_connections_the_timers_are_long_and_nothing_fails_back(text):
    assert {(block.advert_int, block.nopreempt) for block in read_document(text).vrrp_instances} == {(1, True)}


def test_a_load_balancer_that_moves_separately_keeps_its_short_timers_beside_snat():
    services = SNAT.replace("}]", "}, {type: http, vip: 192.0.2.80, real_servers: real_servers}]")
    file = read_document(f"vip: [192.0.2.80, {{address: 192.0.2.81, directors: [d2, d1]}}], {services}")
    assert [(block.advert_int, block.nopreempt) for block in file.vrrp_instances] == [(0.2, None), (1, None)]


@pytest.mark.parametrize(("beside", "groups"), [("", 0), ("run: postfix", 1), ("virtual_router_id: 5", 1)])
def test_vips_with_an_equal_track_of_their_own_move_together_only_if_they_must(beside, groups):
    vips = "vip: [{address: 192.0.2.80, track: 25}, {address: '2001:db8::80', track: 25}]"
    assert len(read_document(f"{vips}, {beside}").vrrp_sync_groups) == groups


@pytest.mark.parametrize("own", ["", "track: 53"])
def test_each_network_may_have_the_same_link_local_gateway(own):
    vips = ", ".join(f"{{address: 'fe80::1/64', interface: eth1.{vlan}, {own}}}" for vlan in (10, 20, 30))
    names = [block.name for block in read_document(f"vip: [{vips}]").vrrp_instances]
    assert names == ["VIP_fe80::1", "VIP_fe80::1_eth1.20", "VIP_fe80::1_eth1.30"]


@pytest.mark.parametrize(
    ("route", "counts"),
    [
        ("default via 192.0.2.9 dev eth0", [1, 1, 0]),
        ("default via 192.0.2.9 dev eth0 src 192.0.2.80", [1, 0, 0]),
        ("{to: 10.9.0.0/16, via: 10.0.0.9, dev: eth1}", [0, 1, 0]),
        ("2001:db8:9::/64 via 2001:db8::9 dev eth0", [0, 0, 1]),
        ("default dev eth1", [1, 1, 1]),
    ],
)
def test_a_route_beside_vip_goes_to_the_vips_that_it_needs(route, counts):
    vips = "[192.0.2.80, 10.0.0.80/16, '2001:db8::80']"
    instances = read_document(f"vip: {vips}, virtual_routes: [{route}]").vrrp_instances
    assert [len(block.virtual_routes) for block in instances] == counts


def test_vips_with_one_vrid_stay_one_instance_with_all_routes():
    text = "vip: [192.0.2.80, 192.0.2.81], virtual_router_id: 5, virtual_routes: [default dev eth0 src 192.0.2.81]"
    (instance,) = read_document(text).vrrp_instances
    assert len(instance.virtual_routes) == 1


@pytest.mark.parametrize(("own", "names_macvlan"), [("", False), ("use_vmac: true", True)])
def test_a_route_behind_a_virtual_mac_is_not_sent_to_the_interface_below_it(own, names_macvlan):
    said = "".join(check.fold_warnings(check_cluster(f"virtual_routes: [default via 192.0.2.9], {own}")))
    assert ("macvlan" in said, "write dev INTERFACE" in said) == (names_macvlan, not names_macvlan)


def test_unicast_peers_of_another_family_get_a_remedy():
    errors = "".join(check_cluster("vip: 'fe80::1/64', interface: eth0, unicast_peer: directors").errors)
    assert "no address of d2 in IPv6" in errors
    assert "add it to lvs_address of d2" in errors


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
    row = service_types.TYPES["tcp"]._replace(
        port=143, check_keyword="IMAP_CHECK", check_factory=checks.make_login_check
    )
    monkeypatch.setitem(service_types.TYPES, "imap", row)
    assert check_cluster(place % "type: imap").errors == []
    assert "error[agent-only]" in "".join(check_cluster(place % "type: imap", "keepalived").errors)
