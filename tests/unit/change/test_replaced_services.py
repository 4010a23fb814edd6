# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A backup rejects a service that is worse than the one whose place it takes."""

from __future__ import annotations

import json
from dataclasses import replace

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils import conf
from ansible_collections.lvs.cluster.plugins.module_utils.change.judge import complaints
from ansible_collections.lvs.cluster.plugins.module_utils.change.views import ExpectedState, View
from ansible_collections.lvs.cluster.plugins.plugin_utils.change import guard

VIP, SECOND_VIP, TYPO = "192.0.2.80", "192.0.2.81", "192.0.2.8"


def read(address, port, extra="", protocol="TCP"):
    text = (
        f"vrrp_instance V {{;interface eth0;virtual_router_id 51;virtual_ipaddress {{;{VIP};{SECOND_VIP};}};}};"
        f"virtual_server {address} {port} {{;protocol {protocol};lvs_method DR;{extra};"
        f"real_server 192.0.2.11 {port} {{;TCP_CHECK {{;}};}};}};"
    )
    return conf.read(text.replace(";", "\n"), "keepalived.conf").document


def observe(expected, *, has_server=True, responds=True):
    up = expected.servers if has_server else {}
    reached = {probe: responds and probe in up for probe in expected.probes}
    return View("agent", holders={f"{VIP} eth0": frozenset(["the master"])}, up=up, reached=reached)


@pytest.mark.parametrize(
    ("new", "was", "now", "fault"),
    [
        (read(VIP, 81), {}, {}, ""),
        (read(VIP, 81), {}, {"has_server": False}, "has no server"),
        (read(VIP, 81), {}, {"responds": False}, "accepts no connection"),
        (read(TYPO, 80), {}, {}, "is on an address that no host has"),
        (read(VIP, 80, protocol="UDP"), {}, {}, "serves none of its TCP clients"),
        (read(SECOND_VIP, 80), {}, {}, ""),
        (read(VIP, 81, "alpha"), {}, {"has_server": False}, ""),
        (read(VIP, 81), {"has_server": False}, {"has_server": False}, ""),
        (read(VIP, 81), {"responds": False}, {"responds": False}, ""),
    ],
)
def test_a_replacement_is_compared_with_the_service_that_it_replaces(new, was, now, fault):
    previous = guard.build_expected_state(read(VIP, 80), "agent")
    planned = guard.add_replacements(guard.build_expected_state(new, "agent"), previous, new)
    expected = ExpectedState.of(json.loads(json.dumps(planned.as_json())))
    before, after = observe(previous, **was), observe(expected, **now)
    texts = [complaint.cause for complaint in complaints(before, after, after, expected)]
    assert [text.partition("which replaces it, ")[2] for text in texts] == [fault] * bool(fault)
    assert complaints(before, after, after, replace(expected, accepted=(f"{VIP}:80",))) == ()


def test_the_checks_of_a_replacement_are_tried():
    assert guard.has_checks_to_try(read(VIP, 80), read(VIP, 81), changes_host=False)
