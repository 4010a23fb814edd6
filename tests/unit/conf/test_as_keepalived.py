# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What keepalived 2.2.7 serves is not refused, and what it complains of has a finding."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.conf import read
from ansible_collections.lvs.cluster.plugins.module_utils.conf.cache import Cache

PEER = "unicast_peer {\n10.0.0.2\n}\n"
ROUTE = "10.9.0.0/24"


def instance(lines="", number=1, interface="interface eth0"):
    addresses = f"virtual_ipaddress {{\n10.0.1.{number}\n}}"
    return f"vrrp_instance V{number} {{\n{interface}\nvirtual_router_id 1\n{lines}\n{addresses}\n}}\n"


def server(lines="", head="10.0.0.1 80", real="10.0.2.1 80", method="DR"):
    protocol = "" if "fwmark" in head else "protocol TCP"
    words = f"lvs_sched rr\nlvs_method {method}\n{protocol}\n{lines}"
    return f"virtual_server {head} {{\n{words}\nreal_server {real} {{\nweight 1\n}}\n}}\n"


def grouped(member, lines="", **more):
    return f"virtual_server_group G {{\n{member}\n}}\n" + server(lines, "group G", **more)


@pytest.mark.parametrize(
    ("text", "meant", "codes"),
    [
        (instance("colour blue")[:-2], instance(), {"unclosed-block", "unknown-keyword"}),
        (instance("colour blue") + "}\n", instance(), {"extra-brace", "unknown-keyword"}),
        (server("nat_mask 255.0.0.0")[:-2], server(), {"unclosed-block", "gone-keyword"}),
        (server("nb_get_retry 2") + "}\n", server(), {"extra-brace", "gone-keyword"}),
    ],
)
def test_a_wrong_last_brace_is_tolerated_beside_an_unknown_word(text, meant, codes):
    reading = read(text, "k.conf")
    assert not reading.errors
    assert {one.code for one in reading.findings} == codes
    assert reading.served == read(meant, "k.conf").document


@pytest.mark.parametrize(
    "text",
    [
        instance("track_interface {\neth1\n}\neth2\n}").replace("virtual_ipaddress {\n10.0.1.1\n}", ""),
        instance() + "priority 7\n}\n",
        instance("colours {\nblue\n}")[:-2],
        "global_defs {\nenable_script_securty\n",
    ],
)
def test_a_wrong_brace_is_still_refused_where_lines_or_a_guard_are_lost(text):
    assert read(text, "k.conf").errors


@pytest.mark.parametrize("sequence", ["~SEQ(N, 1, 2)", "~SEQx(N, 0x1, 0x2)", "~LST(N, 1, 2)"])
def test_a_sequence_may_follow_an_opening_brace(sequence):
    reading = read(instance().replace("{\n10.0.1.1", f"{{ {sequence} 10.0.1.${{N}}"), "k.conf")
    assert not reading.findings
    assert [one.address for one in reading.document.vrrp_instances[0].virtual_ipaddress] == ["10.0.1.1", "10.0.1.2"]


def test_a_sequence_in_quotes_is_text():
    reading = read('global_defs {\nrouter_id "{ ~SEQ(N, 2) x"\n}\n', "k.conf")
    assert reading.document.global_defs.router_id == "{ ~SEQ(N, 2) x"


COMPLAINTS = [
    ("duplicate-vrid", instance(PEER) + instance(PEER, 2), instance(PEER) + instance(PEER.replace(".2", ".3"), 2)),
    (
        "duplicate-vrid",
        instance(PEER + "unicast_src_ip 10.0.0.8") + instance(PEER + "unicast_src_ip 10.0.0.8", 2),
        instance(PEER + "unicast_src_ip 10.0.0.8") + instance(PEER + "unicast_src_ip 10.0.0.9", 2),
    ),
    (
        "useless-option",
        instance(PEER + "unicast_src_ip 10.0.0.8\nuse_vmac", interface=""),
        instance(PEER + "unicast_src_ip 10.0.0.8", interface=""),
    ),
    ("unwatched-route", f"static_routes {{\n{ROUTE} via 10.0.0.9\n}}\n", f"static_routes {{\n{ROUTE} dev eth0\n}}\n"),
    (
        "unwatched-route",
        instance(f"virtual_routes {{\n{ROUTE} nexthop via 10.0.0.9 dev eth0\n}}"),
        instance(f"virtual_routes {{\n{ROUTE} no_track nexthop via 10.0.0.9 dev eth0\n}}"),
    ),
    (
        "useless-option",
        instance(f"virtual_routes {{\n{ROUTE} dev eth0 protocol 77\n}}"),
        instance(f"virtual_routes {{\n{ROUTE} dev eth0 protocol 77 no_track\n}}"),
    ),
    (
        "contradiction",
        server("sorry_server 10.0.2.1 80\ninhibit_on_failure"),
        server("sorry_server 10.0.2.1 80\ninhibit_on_failure\nsorry_server_inhibit"),
    ),
    (
        "port-ignored",
        server("sorry_server 10.0.2.9 80", "fwmark 1", "10.0.2.1"),
        server("sorry_server 10.0.2.9", "fwmark 1", "10.0.2.1"),
    ),
    ("port-mismatch", grouped("10.0.0.1 81"), grouped("10.0.0.1 81", method="NAT")),
    ("port-mismatch", grouped("10.0.0.1 80", "sorry_server 10.0.2.9 81"), grouped("10.0.0.1 80")),
    ("port-ignored", grouped("fwmark 1"), grouped("fwmark 1", real="10.0.2.1")),
]


@pytest.mark.parametrize(("code", "wrong", "right"), COMPLAINTS)
def test_a_complaint_of_keepalived_is_a_warning(code, wrong, right):
    findings = read(wrong, "k.conf").findings
    assert [(one.level, one.code, one.tolerated) for one in findings] == [("warning", code, False)]
    assert read(wrong, "k.conf", cache=Cache()).findings == findings
    assert not read(right, "k.conf").findings
