# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which virtual routers move together when linked directors compare their services."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils import conf

from lvs_agent.plan import checks, units

LINK = f"@lvs_agent peer 192.0.2.2\n@lvs_agent peer_key {'k' * 32}\n"
ADDRESSES = {"A": "192.0.2.80/24", "B": "2001:DB8:0::80/64", "C": "10.0.0.1/24"}
GROUP = "vrrp_sync_group G {\ngroup {\nA\nC\n}\n}\n"
SCRIPT = "vrrp_script S {\nscript /bin/true\n}\n"


def service(place, method="DR"):
    server = "2001:db8::11" if ":" in place else "10.0.0.11"
    return f"virtual_server {place} {{\nprotocol TCP\nlvs_method {method}\nreal_server {server} 80 {{\n}}\n}}\n"


def list_units(rest, link=LINK, **lines):
    text = f"global_defs {{\n{link}}}\n"
    for vrid, (name, address) in enumerate(ADDRESSES.items(), 1):
        text += f"vrrp_instance {name} {{\ninterface eth0\nvirtual_router_id {vrid}\n{lines.get(name, '')}\n"
        text += f"virtual_ipaddress {{\n{address}\n}}\n}}\n"
    document = conf.read(text + rest, "x").document
    plan = units.plan_units(document, checks.plan(document).services)
    return {"".join(sorted(map(plan.routers.get, unit.routers))): len(unit.services) for unit in plan.units}


WEB, WEB6 = service("192.0.2.80 80"), service("2001:db8::80 80")
CASES = {
    "each VIP by itself": (WEB + service("192.0.2.80 443") + WEB6, {"A": 2, "B": 1}),
    "a sync group": (GROUP + WEB + WEB6, {"AC": 1, "B": 1}),
    "NAT needs its gateway": (service("192.0.2.80 80", "NAT") + WEB6, {"AC": 1, "B": 1}),
    "a mark may stand for any VIP": (service("fwmark 5") + WEB6, {"ABC": 2}),
    "an address of no instance": (service("192.0.2.99 80"), {}),
    "no service": ("", {}),
}


@pytest.mark.parametrize(("rest", "expected"), CASES.values(), ids=CASES)
def test_what_moves_together(rest, expected):
    assert list_units(rest) == expected


def test_a_floating_ip_that_follows_a_program_is_no_gateway():
    assert list_units(SCRIPT + service("192.0.2.80 80", "NAT"), B="track_script {\nS\n}") == {"AC": 1}


def test_the_address_owner_does_not_move():
    assert list_units(GROUP + WEB + WEB6, C="priority 255") == {"B": 1}


@pytest.mark.parametrize("link", ["", f"{LINK}@lvs_agent peer_compare off\n"], ids=["no link", "off"])
def test_nothing_is_compared(link):
    assert list_units(WEB, link) == {}


def test_services_that_do_not_fit_into_a_report_are_not_compared(monkeypatch):
    monkeypatch.setattr(units, "MAX_IDS", 4)
    assert (list_units(WEB), list_units(WEB + WEB6)) == ({"A": 1}, {})
