# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which new faults the guard blames on which change."""

from __future__ import annotations

import json
import shlex
from dataclasses import replace

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.change.judge import complaints, suggest_remedies
from ansible_collections.lvs.cluster.plugins.module_utils.change.messages import Preview
from ansible_collections.lvs.cluster.plugins.module_utils.change.views import SELF, ExpectedState, View
from ansible_collections.lvs.cluster.plugins.module_utils.director_files import output
from ansible_collections.lvs.cluster.plugins.module_utils.service_key import ServiceKey
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.turn import Turn
from health.clusters import SCRIPT, TRACKING, VIP, router, service

WEB = ServiceKey.parse(f"TCP {VIP}:80")
R1, R2 = "192.0.2.11:80", "192.0.2.12:80"
FILE = SCRIPT + router(TRACKING) + service()
BEFORE = View(
    "agent",
    instances={"V": "MASTER"},
    holders={f"{VIP} eth0": frozenset([SELF])},
    up={WEB: frozenset([R1, R2])},
    scripts={"primary": True},
)
FAULTS = {
    "r1": replace(BEFORE, up={WEB: frozenset([R2])}),
    "r2": replace(BEFORE, up={WEB: frozenset([R1])}),
    "both": replace(BEFORE, up={}),
    "script": replace(BEFORE, scripts={"primary": False}, instances={"V": "FAULT"}),
}
ALL = " ".join(FAULTS)


def add_after(mark, line, text=FILE):
    return text.replace(mark, f"{mark}\n{line}")


WEIGHT = add_after("11 80 {", "weight 5")
PRIORITY = add_after("eth0", "priority 90")
CHECK = add_after("TCP_CHECK {", "connect_port 81")


def expect(new, old=FILE, **preview):
    turn = Turn.read(
        Preview(changed=True, revision="r", engine="agent", before=output.masked(old, output.READS), **preview),
        "f",
        "d1",
        new,
    )
    return ExpectedState.of(turn.plan_watch(20, (), is_revert=False)[0].expected.as_json())


def list_blamed(expected):
    return " ".join(name for name, view in FAULTS.items() if complaints(BEFORE, view, view, expected))


CHANGES = {
    "a label": (add_after("DR", "snmp_name shop"), ""),
    "a weight": (WEIGHT, "r1 both"),
    "a scheduler": (add_after("DR", "lvs_sched lc"), "both script"),
    "a priority": (PRIORITY, "both script"),
    "a new server": (add_after("DR", "real_server 192.0.2.13 80 {\n}"), "both script"),
    "a new service": (FILE + service(head=f"{VIP} 443"), "script"),
    "a service on a server's address": (FILE + service(head="192.0.2.12 80"), ALL),
    "another method on the same servers": (FILE + service("NAT", f"{VIP} 443"), ALL),
    "a mark": (FILE + service(head="fwmark 5"), ALL),
    "a check": (CHECK, ALL),
    "a timeout": (add_after("DR", "connect_timeout 1"), ALL),
    "a quorum": (add_after("DR", "quorum 3"), ALL),
    "a route": (add_after("eth0", "virtual_routes {\nblackhole 192.0.2.12/32\n}"), ALL),
}


@pytest.mark.parametrize("change", CHANGES)
def test_a_change_is_blamed_only_for_what_it_can_cause(change):
    text, blamed = CHANGES[change]
    assert list_blamed(expect(text)) == blamed


@pytest.mark.parametrize("preview", [{"starts_engine": True}, {"diffs": [{"prepared": "a sysctl"}]}])
def test_a_change_of_the_host_can_cause_anything(preview):
    assert list_blamed(expect(WEIGHT, **preview)) == ALL


def test_a_mask_may_hide_a_new_password():
    check = "@lvs_agent IMAP_CHECK {\n@lvs_agent login lvs\n@lvs_agent passwd sesame\n@lvs_agent }"
    assert list_blamed(expect(add_after("12 80 {", check, WEIGHT), add_after("12 80 {", check))) == ALL


def test_a_vip_that_the_change_moves_can_cut_a_server_off():
    backup = replace(BEFORE, holders={f"{VIP} eth0": frozenset(["02:00:00:00:00:02"])})
    assert complaints(backup, BEFORE, FAULTS["r2"], expect(PRIORITY))


@pytest.mark.parametrize(
    ("before", "after", "is_reverted"),
    [
        ({"flapping": frozenset([R2])}, {}, False),
        ({"flapping": frozenset([R2])}, {"failing": {WEB: {R2: "refused"}}}, True),
        ({}, {"reasons": {R2: "drained"}}, False),
        ({}, {"dead": {WEB: frozenset([R2])}}, False),
    ],
)
def test_a_server_with_a_new_check_may_leave_for_a_reason_of_its_own(before, after, is_reverted):
    assert (
        bool(complaints(replace(BEFORE, **before), BEFORE, replace(FAULTS["r2"], **after), expect(CHECK)))
        == is_reverted
    )


@pytest.mark.parametrize("fault", FAULTS)
def test_the_advised_option_accepts_the_fault(fault):
    (remedy,) = suggest_remedies(BEFORE, FAULTS[fault], expect(CHECK))
    names = json.loads(shlex.split(remedy)[-1])["lvs_accept_regressions"]
    assert complaints(BEFORE, BEFORE, FAULTS[fault], replace(expect(CHECK), accepted=names)) == ()
