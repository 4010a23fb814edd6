# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Nothing is sent to an address before a director of the cluster is known to answer there."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.drill import proof
from ansible_collections.lvs.cluster.plugins.module_utils.drill.settings import Settings, problems

VIP, DIRECTOR, STRANGER = "192.0.2.80", "52:54:00:00:00:01", "52:54:00:00:00:99"
HERE = {"via": "", "dev": "eth0"}


def reply(mac, address=VIP, how="reply"):
    return {"address": address, "mac": mac, "how": how}


@pytest.mark.parametrize(
    ("way", "seen", "words"),
    [
        (HERE, [reply(DIRECTOR)], ""),
        (HERE, [reply(DIRECTOR.upper())], ""),
        (HERE, [], "nobody answers for 192.0.2.80 on eth0"),
        (HERE, [reply(DIRECTOR, "192.0.2.81"), reply(DIRECTOR, how="request")], "nobody answers"),
        (HERE, [reply(STRANGER)], f"{STRANGER} answers for 192.0.2.80 on eth0, but is not a director"),
        (HERE, [reply(DIRECTOR), reply(STRANGER)], f"{STRANGER} answers"),
        ({"via": "", "dev": "lo"}, [], "this host has 192.0.2.80 itself"),
        ({}, [], "no route to 192.0.2.80"),
    ],
)
def test_who_answers_on_the_segment(way, seen, words):
    refusal = proof.refusal(VIP, way, seen, [DIRECTOR])
    assert words in refusal if words else refusal == ""


def view(*addresses, adverts=()):
    return {"mac": DIRECTOR.upper(), "addresses": [[one, "eth0"] for one in addresses], "adverts": list(adverts)}


def test_where_a_director_answers():
    sent = {"vrid": 51, "sent": True, "addresses": [VIP]}
    assert proof.macs(VIP, view("192.0.2.1")) == []
    assert proof.macs(VIP, view(VIP)) == [DIRECTOR]
    assert proof.macs(VIP, view(VIP, adverts=[sent, {**sent, "sent": False, "vrid": 7}])) == [
        DIRECTOR,
        "00:00:5e:00:01:33",
    ]
    six = {**sent, "addresses": ["fd00::80"]}
    assert proof.macs("fd00::80", view("fd00::80", adverts=[six]))[1] == "00:00:5e:00:02:33"


@pytest.mark.parametrize(
    ("values", "wrong"),
    [
        ({}, False),
        ({"interval": 0.001, "held": 0}, False),
        ({"held": 500, "held_interval": 0.005}, True),
        ({"interval": 0.001, "udp_port": 7, "udp_interval": 0.001}, True),
    ],
)
def test_a_ceiling_for_all_requests_together(values, wrong):
    messages = problems(Settings(log="/run/x", limit=10, address=VIP, **values))
    assert [line.split(":")[0] for line in messages] == (["rate"] if wrong else [])
