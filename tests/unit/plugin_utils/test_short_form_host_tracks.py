# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What public keepalived files use: a tracked process, interface or ping, `dev`, and one notify for a group."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.networks import Resolver
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form.expansion import expand

from .test_short_form_track import check_cluster, list_codes, read_document

ROUTER = "vip: [{address: 192.0.2.80/24, interface: eth0}, {address: 10.1.0.254/24, interface: eth1}]"
PAIR = "vip: [192.0.2.80, 192.0.2.81]"
both_engines = pytest.mark.parametrize("engine", ["agent", "keepalived"])


@both_engines
def test_a_tracked_interface_does_not_carry_vrrp(engine):
    text = "track: {interface: [tun0, tun1]}, track_interface: [wg0]"
    (instance,) = read_document(text, engine).vrrp_instances
    assert [line.name for line in instance.track_interface] == ["wg0", "tun0", "tun1"]
    assert (instance.interface, instance.nopreempt, list_codes(text, engine)) == ("eth0", True, [])


@both_engines
def test_a_process_beside_a_port_needs_both(engine):
    document = read_document("track: {process: [haproxy, rsyslogd], port: 80}", engine)
    (instance,) = document.vrrp_instances
    processes = {block.name: block.process for block in document.vrrp_track_processes}
    assert [processes[line.name] for line in instance.track_process] == [("haproxy",), ("rsyslogd",)]
    assert [line.name for line in (*instance.track_check, *instance.track_script)] in (["service"], ["service_port"])


@both_engines
@pytest.mark.parametrize(("option", "weight"), [("fail_open: true", -100), ("weight: -20", -20)])
def test_a_weight_can_move_the_vip(engine, option, weight):
    text = f"{PAIR}, track: {{process: haproxy, interface: tun0, {option}}}"
    document = read_document(text, engine)
    assert document.vrrp_track_processes[0].weight.weight == weight
    assert [line.weight for line in document.vrrp_instances[0].track_interface] == [weight]
    assert not document.vrrp_instances[0].nopreempt
    assert list_codes(text, engine) == []


@pytest.mark.parametrize(
    ("track", "finishes"),
    [
        ("{process: haproxy}", True),
        ("{unit: haproxy, ping: 192.0.2.254, interface: eth1}", True),
        ("{process: [haproxy, shop]}", False),
        ("{process: postgres, fail_open: true}", False),
        ("{ping: 192.0.2.254}", False),
    ],
)
def test_only_an_application_that_may_serve_twice_finishes_its_connections(track, finishes):
    assert bool(read_document(f"track: {track}").vrrp_instances[0].finish_timeout) is finishes


def test_the_agent_compares_pings_and_does_not_fail_back():
    document = read_document("track: {ping: [192.0.2.254, 10.1.0.10]}, global_defs: {ping_nodes: [192.0.2.9]}")
    assert document.global_defs.ping_nodes == (("192.0.2.9",), ("192.0.2.254",), ("10.1.0.10",))
    assert document.vrrp_instances[0].nopreempt


def test_keepalived_loses_priority_for_each_ping():
    document = read_document(f"{ROUTER}, track: {{ping: [192.0.2.254, 10.1.0.10]}}", "keepalived")
    found = [(block.script.argv[-1], block.weight.weight) for block in document.vrrp_scripts]
    assert found == [("192.0.2.254", -50), ("10.1.0.10", -50)]
    assert [(len(one.track_script), bool(one.nopreempt)) for one in document.vrrp_instances] == [(2, False)] * 2
    assert document.vrrp_sync_groups[0].sync_group_tracking_weight


@both_engines
@pytest.mark.parametrize(
    ("text", "codes"),
    [
        (ROUTER, ["silent-network"]),
        (
            "vip: [192.0.2.80, {address: 10.1.0.254, dev: eth1}], interface: eth0, track: {interface: tun0}",
            ["silent-network"],
        ),
        (f"{ROUTER}, track: {{ping: [192.0.2.254, 10.1.0.10]}}", []),
        (f"{ROUTER}, track: {{ping: false}}", []),
        (PAIR, []),
        ("vip: [192.0.2.80, '2001:db8::81']", []),
        ("vip: [10.1.0.80/16, 10.1.7.81/16], interface: eth0", []),
        ("track: {process: haproxy, interval: 2}", ["keyword-without-effect"]),
        ("track: {ping: 192.0.2.254, weight: -20}", ["keyword-without-effect"]),
    ],
)
def test_warnings(engine, text, codes):
    assert list_codes(text, engine) == codes


@pytest.mark.parametrize(
    ("text", "place"),
    [
        ("track: {ping: gateway.example.com}", "track.ping"),
        ("track: {ping: true}", "track.ping"),
        ("track: {ping: [192.0.2.254, [a]]}", "track.ping[1]"),
        ("track: {ping: 192.0.2.254}, peer_link: false", "track.ping"),
        ("vip: {address: 192.0.2.80, track: {ping: 192.0.2.254}}", "vip.track.ping"),
        ("track: {process: 'shop --password secret'}", "track.process"),
        ("track: {process: null}", "track.process"),
        ("track: {interface: {name: tun0}}", "track.interface"),
        ("track: {interface: false}", "track.interface"),
        ("vip: {address: 192.0.2.80, dev: 'eth1 scope host'}", "vip.dev"),
    ],
)
def test_an_error_names_its_place(text, place):
    error = check_cluster(text).errors[0]
    assert f"lvs_cluster.{place}" in error
    assert "secret" not in error


@pytest.mark.parametrize(
    ("vip", "interface", "line"),
    [
        ({"address": "10.1.0.80", "dev": "eth1", "interface": "eth0"}, "eth0", "10.1.0.80/16 dev eth1"),
        ({"address": "10.1.0.80", "dev": "eth1"}, "eth1", "10.1.0.80/16 dev eth1"),
        ({"address": "198.51.100.7", "dev": "lo", "interface": "eth0"}, "eth0", "198.51.100.7/32 dev lo"),
        ({"address": "192.0.2.80/32", "dev": "lo"}, "eth0", "192.0.2.80/32 dev lo"),
    ],
)
def test_dev_gets_the_address_and_gives_its_prefix(vip, interface, line):
    facts = {"interfaces": ["lo", "eth0", "eth1"], "lo": {}}
    for name, address, prefix in (("eth0", "192.0.2.1", "24"), ("eth1", "10.1.0.1", "16")):
        facts[name] = {"device": name, "ipv4": {"address": address, "prefix": prefix}}
    resolver = Resolver("d1", facts, expand({"vip": vip}, "c", has_keepalived=False).config)
    (instance,) = resolver.resolve("c")["vrrp_instances"]
    assert (instance["interface"], instance["virtual_ipaddress"], resolver.findings) == (interface, [line], [])


@both_engines
@pytest.mark.parametrize(
    ("vips", "of_groups", "of_instances"),
    [
        (PAIR, ["/bin/all"], []),
        ("vip: 192.0.2.80", [], ["/bin/all"]),
        ("vip: [192.0.2.80, {address: 192.0.2.81, notify_master: /bin/own}]", [], ["/bin/all", "/bin/own"]),
        ("vip: [192.0.2.80, {address: 192.0.2.81, directors: [d2, d1]}]", [], ["/bin/all", "/bin/all"]),
    ],
)
def test_vips_that_move_together_notify_once(engine, vips, of_groups, of_instances):
    document = read_document(f"{vips}, notify_master: /bin/all", engine)
    assert [block.notify_master.argv[0] for block in document.vrrp_sync_groups if block.notify_master] == of_groups
    assert [block.notify_master.argv[0] for block in document.vrrp_instances if block.notify_master] == of_instances


@both_engines
@pytest.mark.parametrize(
    ("text", "runs"), [(f"{PAIR}, notify: /bin/x", 2), ("vip: [{address: 192.0.2.80, notify: /bin/x}, 192.0.2.81]", 1)]
)
def test_the_script_that_gets_arguments_is_told_of_each_of_its_instances(engine, text, runs):
    document = read_document(text, engine)
    assert [block.notify for block in document.vrrp_sync_groups] == [None]
    assert sum(block.notify is not None for block in document.vrrp_instances) == runs
