# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""When a real server needs firewalld's filter of the reverse path of IPv6 to be off."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.host.real_server_firewall import HostRules
from ansible_collections.lvs.cluster.plugins.module_utils.host.settings import Kind, Setting

NAT = {"lvs_method": "NAT", "address": "2001:db8::11", "gateway": "2001:db8::1", "protocol": "tcp", "port": 80}


@pytest.mark.parametrize(
    ("backend", "service", "route", "is_off"),
    [
        ("firewalld", NAT, "policy", True),
        ("firewalld", NAT, "default", False),
        ("firewalld", NAT, "none", False),
        ("firewalld", {**NAT, "gateway": None}, "policy", False),
        ("firewalld", {**NAT, "address": "192.0.2.11", "gateway": "192.0.2.1"}, "policy", False),
        ("firewalld", {"lvs_method": "DR", "virtual_ipaddress": ["2001:db8::80"]}, "policy", False),
        ("ufw", NAT, "policy", False),
    ],
)
def test_the_filter_does_not_follow_the_rules_of_nat(backend, service, route, is_off):
    rules = HostRules(lambda _words, _text: (0, "[]", ""), backend, units=True, mtu=None)
    desired = rules.of_cluster("web", {"services": [service]}, route)
    assert desired == ({Setting(Kind.FIREWALLD_OPTION, "IPv6_rpfilter"): "no"} if is_off else {})
