# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the client probe sends, how often, and from where."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.fwmarks import Mark
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.inventory import Inventory

from .clusters import VIP, WEB, router, service
from .test_measured import plan


def with_check(check, protocol="TCP", **settings):
    text = service(**settings).replace("TCP_CHECK {\n}", check.replace(";", "\n"))
    return router() + text.replace("protocol TCP", f"protocol {protocol}")


@pytest.mark.parametrize(
    ("text", "kind", "payload"),
    [
        (router() + service(), "handshake", b""),
        (router() + service(head=f"{VIP} 3306"), "half-open", b""),
        (with_check("HTTP_GET {;url {;path /up;};virtualhost a.b;}"), "http", b"GET / HTTP/1.1\r\nHost: a.b\r\n"),
        (with_check("HTTP_GET {;url {;path /up;};connect_port 9000;}"), "handshake", b""),
        (with_check("HTTP_GET {;url {;path /up;};connect_ip 192.0.2.99;}"), "handshake", b""),
        (with_check("HTTP_GET {;url {;path /up;@lvs_agent method POST;};}"), "handshake", b""),
        (with_check("HTTP_GET {;url {;path /up;};}", extra="@lvs_agent floor 1"), "handshake", b""),
        (with_check("SMTP_CHECK {;}"), "exchange", b""),
        (with_check("DNS_CHECK {;name example.org;}", "UDP"), "exchange", b"\x07example\x03org\0"),
        (with_check("UDP_CHECK {;payload 6869;require_reply;}", "UDP"), "exchange", b"hi"),
        (with_check("@lvs_agent SIP_CHECK {;@lvs_agent }", "UDP"), "exchange", f"OPTIONS sip:{VIP}:80 ".encode()),
    ],
)
def test_the_request_follows_the_check_of_the_port(text, kind, payload):
    (target,) = plan(text)
    assert (target["address"], target["interface"], target["request"]["kind"]) == (VIP, "eth0", kind)
    assert payload in bytes.fromhex(target["request"]["payload"])


@pytest.mark.parametrize(
    ("text", "ports", "marks", "expected"),
    [
        (router() + service(), [443], [], [(WEB, 80, 6)]),
        (router() + service(extra="persistence_timeout 60"), [], [], [(WEB, 80, 2)]),
        (router() + service().replace("TCP_CHECK", "weight 1000\nTCP_CHECK", 1), [], [], [(WEB, 80, 3)]),
        (router() + service(extra="lvs_sched fo"), [], [], [(WEB, 80, 2)]),
        (router(), [443], [], [(f"TCP {VIP}:443", 443, 2)]),
        (router() + service(head="fwmark 5"), [], [Mark(5, (VIP, "::5"), "tcp", ("21", "50-60"))], [("FWM 5", 21, 6)]),
        (router() + service(head="fwmark 5"), [], [Mark(5, (VIP,), "tcp", ("20", "21"))], [("FWM 5", 21, 6)]),
        (router() + service(head="fwmark 5"), [], [], []),
        (with_check("UDP_CHECK {;}", "UDP"), [], [], []),
    ],
)
def test_requests_are_few_and_go_only_to_vips(text, ports, marks, expected):
    assert [(target["service"], target["port"], target["count"]) for target in plan(text, ports, marks)] == expected


@pytest.mark.parametrize(("weights", "count"), [((100, 100), 6), ((100, 59), 4), ((10, 1), 3)])
def test_weights_do_not_raise_the_requests_for_a_server(weights, count):
    text = service(extra="lvs_sched wrr").replace("TCP_CHECK", "weight %d\nTCP_CHECK") % weights
    assert [target["count"] for target in plan(router() + text)] == [count]


@pytest.mark.parametrize(
    ("variables", "expected"),
    [({}, ["c1"]), ({"lvs_probe": "false"}, []), ({"lvs_probe_hosts": []}, []), ({"lvs_probe_hosts": "c2,d1"}, ["c2"])],
)
def test_only_named_hosts_are_probe_hosts(variables, expected):
    groups = {"all": ["d1", "c1", "c2", "localhost"], "directors": ["d1"], "drill_probes": ["c1"]}
    assert Inventory(groups, lambda _host: variables).list_probe_hosts("d1") == expected
