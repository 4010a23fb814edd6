# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which virtual routers move together when linked directors compare their services."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils import conf
from ansible_collections.lvs.cluster.plugins.module_utils.conf import explain
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import director_needs

from lvs_agent.cli.main import main
from lvs_agent.plan import checks, units

LINK = f"@lvs_agent peer 192.0.2.2\n@lvs_agent peer_key {'k' * 32}\n"
CHECK = "TCP_CHECK {\n}\n"


def instance(name, address, lines="", interface="eth0"):
    head = f"vrrp_instance {name} {{\ninterface {interface}\nvirtual_router_id {ord(name.upper())}\n{lines}\n"
    return f"{head}virtual_ipaddress {{\n{address}\n}}\n}}\n"


def gateway(lines="", address="10.0.0.1/24", name="G"):
    return instance(name, address, lines, "eth1")


def group(names):
    return f"vrrp_sync_group {names} {{\ngroup {{\n{' '.join(names)}\n}}\n}}\n"


def service(place, method="DR", lines="", server="10.0.0.11", check=CHECK):
    head = f"virtual_server {place} {{\nprotocol TCP\nlvs_method {method}\n{lines}\n"
    return f"{head}real_server {server} 80 {{\n{check}}}\n}}\n"


def routes(line):
    return f"virtual_routes {{\n{line}\n}}\n"


def plan(text, link=LINK):
    reading = conf.read(f"global_defs {{\n{link}}}\n{text}", "x")
    assert not reading.errors
    return units.plan_units(reading.document, checks.plan(reading.document).services)


def list_units(text):
    planned = plan(text)
    return {"".join(sorted(map(planned.routers.get, unit.routers))): len(unit.services) for unit in planned.units}


VIP = "192.0.2.80"
A, B, S = instance("A", f"{VIP}/24"), instance("B", "192.0.2.81/24"), instance("S", "2001:DB8:0::80/64")
G, H = gateway(), gateway(address="10.0.0.2/24", name="H")
WEB, WEB_B = service(f"{VIP} 80"), service("192.0.2.81 80")
NAT, NAT_B = service(f"{VIP} 80", "NAT"), service("192.0.2.81 80", "NAT")
NAT6 = service("2001:db8::80 80", "NAT", server="2001:db8:1::11")
ONE_ARM = service(f"{VIP} 80", "NAT", server="192.0.2.11")
SCRIPT = "vrrp_script T {\nscript /bin/true\n}\n"
SNAT = "@lvs_agent snat\n"
SOURCE = "@lvs_agent snat_address 10.0.0.2"
PORTS = f"ip_family inet\n@lvs_agent ports 80 443\n@lvs_agent ports_address {VIP}\n@lvs_agent ports_protocol TCP"
BOTH = f"virtual_server_group both {{\n{VIP} 80\n192.0.2.81 80\n}}\n"
POLICY = routes("default via 10.0.0.9 table 7") + "virtual_rules {\nfrom 192.0.2.81 table 7 priority 7\n}"
CASES = {
    "each VIP by itself": (A + B + G + WEB + service(f"{VIP} 443") + WEB_B, {"A": 2, "B": 1}),
    "a sync group": (A + B + G + group("AG") + WEB + WEB_B, {"AG": 1, "B": 1}),
    "any VIP of the family may be the gateway": (A + B + G + S + NAT + WEB_B, {"ABG": 2}),
    "a gateway that tracks a script": (SCRIPT + A + gateway("track_script {\nT\n}") + NAT, {"AG": 1}),
    "a gateway with a service": (A + G + NAT + service("10.0.0.1 53"), {"AG": 2}),
    "the same in a sync group": (A + B + G + group("AG") + NAT + service("10.0.0.1 53"), {"AG": 2}),
    "each group has its gateway": (A + B + G + H + group("AG") + group("BH") + NAT + NAT_B, {"AG": 1, "BH": 1}),
    "the gateway of another group": (A + B + G + group("AG") + NAT + NAT_B, {"ABG": 2}),
    "a gateway in the same instance": (instance("A", f"{VIP}\n10.0.0.1/24 dev eth1") + B + NAT, {"A": 1}),
    "a gateway without a prefix": (A + B + gateway(address="10.0.0.1") + group("AG") + NAT, {"AG": 1}),
    "a group without a gateway": (A + B + gateway(address="10.0.0.1") + group("AB") + NAT, {"ABG": 1}),
    "a group with another network": (A + H + gateway(address="10.9.0.1/24") + group("AG") + NAT, {"AGH": 1}),
    "one network": (A + B + instance("G", "192.0.2.1/24") + group("AB") + ONE_ARM + WEB_B, {"ABG": 2}),
    "one network and a grouped gateway": (A + B + instance("G", "192.0.2.1/24") + group("AG") + ONE_ARM, {"AG": 1}),
    "dual stack": (A + G + S + gateway("", "fe80::1/64", "H") + group("AGS") + NAT + NAT6, {"AGHS": 2}),
    "snat needs no gateway": (A + G + service(f"{VIP} 80", "NAT", SNAT), {"A": 1}),
    "snat_address": (A + G + H + group("AH") + service(f"{VIP} 80", "NAT", SNAT + SOURCE), {"AH": 1}),
    "a route to the servers": (A + B + gateway(routes("10.0.0.0/28 dev eth1")) + WEB, {"AG": 1}),
    "a route from a VIP": (instance("A", VIP, routes("10.0.0.0/28 dev eth1 src 10.0.0.1")) + G + WEB, {"AG": 1}),
    "a default route": (A + gateway(routes("default via 10.0.0.9")) + WEB, {"AG": 1}),
    "a route elsewhere": (A + gateway(routes("10.9.0.0/24 dev eth1")) + WEB, {"A": 1}),
    "a rule for one VIP": (A + B + gateway(POLICY) + WEB + WEB_B, {"A": 1, "BG": 1}),
    "a mark may stand for any VIP": (A + B + G + service("fwmark 5") + WEB_B, {"ABG": 2}),
    "the mark of ports": (A + B + service("fwmark 5", lines=PORTS), {"A": 1}),
    "a group of services": (A + B + G + BOTH + service("group both"), {"AB": 1}),
    "an address that may be routed through a VIP": (A + B + WEB + service("198.51.100.1 80"), {"AB": 2}),
    "no service on a VIP": (A + service("192.0.2.99 80"), {}),
    "no service": (A, {}),
    "a sync group fails back together": (A + gateway("nopreempt") + group("AG") + NAT, {"AG": 1}),
}


@pytest.mark.parametrize(("text", "expected"), CASES.values(), ids=CASES)
def test_what_moves_together(text, expected):
    assert list_units(text) == expected
    assert plan(text).obstacles == ()


@pytest.mark.parametrize(
    ("line", "cause"),
    [
        ("priority 255", "owns its addresses"),
        ("nopreempt", "not fail back together"),
        ("preempt_delay 5", "not fail back together"),
        ("@lvs_agent active_active", "only one of them has active_active"),
    ],
)
def test_only_the_unit_that_cannot_move_safely_is_left_out(line, cause):
    text = A + gateway(line) + S + NAT + NAT6
    assert list_units(text) == {"S": 1}
    (obstacle,) = plan(text).obstacles
    assert obstacle.instance == "G"
    assert cause in obstacle.cause


def test_nothing_is_planned_without_a_link():
    assert plan(A + WEB, "") == units.Units()


@pytest.mark.parametrize(("text", "line"), [(A, ""), (A + WEB, "@lvs_agent peer_compare off\n")], ids=["empty", "off"])
def test_the_routers_are_known_without_a_comparison(text, line):
    assert plan(text, LINK + line) == units.Units(routers=plan(A + WEB).routers)


def test_services_that_do_not_fit_into_a_report_are_not_compared(monkeypatch):
    monkeypatch.setattr(units, "MAX_IDS", 5)
    assert list_units(A + WEB) == {"A": 1}
    planned = plan(A + WEB + service(f"{VIP} 443"))
    assert not planned.units
    assert list(planned.routers.values()) == ["A"]
    assert "do not fit" in planned.obstacles[0].cause
    assert not plan(A + B + WEB).routers


def test_the_shape_follows_only_routers_vips_and_groups():
    def find_shape(text):
        return plan(text + NAT).units[0].shape

    shape = find_shape(A + G)
    assert find_shape(G + instance("a", VIP, "priority 7", "eth5") + service(f"{VIP} 443")) == shape
    assert find_shape(A + G + group("AG")) != shape
    assert find_shape(A + G + H) != shape
    assert find_shape(A + gateway("virtual_ipaddress_excluded {\n10.0.0.3\n}")) != shape


@pytest.mark.parametrize("line", ["", "nopreempt", "@lvs_agent active_active"])
def test_a_unit_knows_how_it_is_elected(line):
    (unit,) = plan(instance("A", VIP, line) + WEB).units
    assert unit.preempts is (line != "nopreempt")
    assert unit.is_shared is ("active_active" in line)


UNPROVEN = {
    "no check": (WEB + service(f"{VIP} 81", server="10.0.0.12", check=""), 1, 1),
    "ha_suspend": (WEB + service(f"{VIP} 81", lines="ha_suspend", server="10.0.0.12"), 1, 1),
    "checked by another service": (WEB + service(f"{VIP} 81", check=""), 0, 0),
    "checked only in another unit": (service(f"{VIP} 81", check="") + WEB_B, 1, 0),
}


@pytest.mark.parametrize(("text", "unproven", "notes"), UNPROVEN.values(), ids=UNPROVEN)
def test_services_that_a_backup_cannot_prove(text, unproven, notes):
    planned = plan(A + B + text)
    assert [planned.services[one] for one in planned.units[0].unproven] == [f"[{VIP}]:tcp:81"] * unproven
    assert len(planned.obstacles) == notes


def test_check_and_the_roles_name_an_obstacle_and_do_not_fail(tmp_path, capsys):
    example, path = explain.explain("not-compared"), tmp_path / "keepalived.conf"
    path.write_text(example.good)
    status = main(["check", "--strict", str(path)])
    assert "not-compared" not in capsys.readouterr().err
    path.write_text(example.bad)
    assert main(["check", "--strict", str(path)]) == status == 0
    assert f"{path}:5:1: note[not-compared]" in capsys.readouterr().err
    (warning,) = director_needs.check(example.bad, "f", "d1", "agent").warnings
    assert "give it a priority below 255" in warning
