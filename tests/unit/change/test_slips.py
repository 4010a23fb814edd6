# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""No slip takes a working VIP or service away unnoticed, and a deliberate change raises no alarm."""

from __future__ import annotations

import random
from collections import Counter
from dataclasses import replace

import pytest
from ansible_collections.lvs.cluster.plugins.plugin_utils.change import losses, report
from plugin_utils.inventories import ROUTER, SERVICE
from slips import Change, Network, draw_configuration, make_slip, read_document

VIP, SECOND = "192.0.2.80", "192.0.2.81"
TLS = {**SERVICE, "port": 443}


def run_slips(seeds, *, is_protected):
    """Count how they end."""
    endings = Counter()
    for seed in seeds:
        rng = random.Random(seed)
        configuration = draw_configuration(rng)
        slipped = read_document(make_slip(rng, configuration))
        if slipped is None:
            endings["invalid"] += 1
            continue
        change = Change(rng, Network(read_document(configuration)), Network(slipped), is_protected=is_protected)
        assert change.old.list_working() >= set(change.old.services)
        failure = change.run()
        assert change.network.list_working() >= change.old.list_working(), f"outage with seed {seed}"
        known = (words for words in ("takes away", "witnessed", "rejected") if words in failure)
        endings[next(known, failure or "harmless")] += 1
    return endings


@pytest.mark.parametrize("count", [150, 2000])
def test_no_slip_ends_with_fewer_working_services(count):
    endings = run_slips(range(count), is_protected=True)
    print(endings)
    assert set(endings) == {"invalid", "takes away", "witnessed", "rejected", "harmless"}


def test_without_protection_some_do():
    with pytest.raises(AssertionError, match="outage"):
        run_slips(range(150), is_protected=False)


def describe(*services, vips=(VIP,)):
    router = {**ROUTER, "virtual_ipaddress": list(vips)}
    return Network(read_document({"vrrp_instances": [router], "virtual_servers": list(services)}))


def plan(old, new, **protection):
    return Change(random.Random(0), old, new, **{"is_protected": True, **protection})


@pytest.mark.parametrize(
    ("services", "vips", "accepted", "notes"),
    [
        ([SERVICE, {**TLS, "real_servers": ["r1"]}], [VIP, SECOND], [], []),
        ([SERVICE, TLS, {**SERVICE, "port": 81}], [VIP, SECOND], [], []),
        ([SERVICE], [VIP, SECOND], [f"{VIP}:443"], [f"TCP {VIP}:443: removed, with 0 open connections"]),
        ([SERVICE, TLS], [VIP], [SECOND], [f"VIP {SECOND}: removed"]),
        (
            [SERVICE, {**TLS, "port": 8080}],
            [VIP, SECOND],
            [f"TCP {VIP}:443"],
            [f"TCP {VIP}:443: replaced by TCP {VIP}:8080, with 0 open connections"],
        ),
    ],
)
def test_a_deliberate_change_passes_and_is_accounted_for(services, vips, accepted, notes):
    change = plan(describe(SERVICE, TLS, vips=[VIP, SECOND]), describe(*services, vips=vips), accepted=accepted)
    assert change.run() == ""
    assert report.list_warnings(change.read_change()) == []
    assert report.list_notes(change.read_change()) == notes


def test_a_refusal_comes_before_any_change_and_has_the_remedy():
    change = plan(describe(SERVICE, TLS), describe(), accepted=[f"{VIP}:443"])
    assert change.run().endswith(f"""["{VIP}:443", "TCP {VIP}:80"]}}'""")
    assert change.outcomes == {}


def test_a_backup_is_protected_while_the_play_leaves_its_master_out():
    change = plan(describe(SERVICE), describe())
    change.command = replace(change.command, left_out={"d1"})
    assert "takes away" in change.run()


def test_without_protection_a_removal_is_a_warning():
    change = plan(describe(SERVICE), describe(), is_protected=False)
    assert change.run() == ""
    (warning,) = report.list_warnings(change.read_change())
    assert f"TCP {VIP}:80: removed" in warning


def test_a_service_without_a_server_may_go():
    assert plan(describe({**SERVICE, "port": 81}), describe(SERVICE)).run() == ""


@pytest.mark.parametrize(
    ("ports", "lost"), [([80, 443, 8080], []), (["1-100", "101-500"], []), ([80, 444], [(443, 443)])]
)
def test_a_list_of_ports_is_compared_port_by_port(ports, lost):
    listed = {key: value for key, value in SERVICE.items() if key != "port"}
    listed["TCP_CHECK"] = {"connect_port": 80}
    change = plan(describe({**listed, "ports": [80, 443]}), describe({**listed, "ports": ports}))
    change.run()
    assert [loss.offer.ports for loss in losses.list_losses(change.read_cluster("default"))] == lost


@pytest.mark.parametrize("typo", [{"port": 8088}, {"port": 8080, "lvs_method": "NAT"}])
def test_a_named_move_does_not_accept_a_replacement_that_fails(typo):
    change = plan(describe(SERVICE), describe({**SERVICE, **typo}), accepted=[f"{VIP}:80"])
    assert "rejected the change" in change.run()
    assert change.network is change.old


@pytest.mark.parametrize(
    ("old", "new", "is_refused"),
    [
        ([11], [111], True),
        ([11, 12], [11, 112], True),
        ([11], [12], False),
        ([11, 12], [11], False),
        ([11], [11, 13], False),
    ],
)
def test_clients_do_not_move_unasked_to_a_server_that_nothing_tests(old, new, is_refused):
    def describe_dns(numbers):
        servers = [{"address": f"192.0.2.{number}", "port": 53} for number in numbers]
        return describe({"address": VIP, "port": 53, "protocol": "UDP", "lvs_method": "DR", "real_servers": servers})

    assert ("no check and no request tests" in plan(describe_dns(old), describe_dns(new)).run()) == is_refused
    assert plan(describe_dns(old), describe_dns(new), accepted=[f"{VIP}:53"]).run() == ""
