# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Files whose IPVS table keepalived makes otherwise than one would guess, against what ipvsadm -Sn prints behind it."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.conf import read

from lvs_agent.checker_process.notices import line_of
from lvs_agent.ipvs import save
from lvs_agent.plan import checks as plan_checks
from lvs_agent.pool import events


def planned(text: str) -> plan_checks.Plan:
    return plan_checks.plan(read(text, "keepalived.conf").document)


def saved(text: str) -> list[str]:
    plan = planned(text)
    return save.write(plan_checks.build_table(plan, plan_checks.starting_states(plan))).splitlines()


def virtual(head: str, *servers: str, words: str = "protocol TCP") -> str:
    blocks = "".join(f"real_server {server} {{\n}}\n" for server in servers)
    return f"virtual_server {head} {{\nlvs_sched wlc\nlvs_method DR\n{words}\n{blocks}}}\n"


FOUR, SIX = virtual("fwmark 1", "10.0.0.1", words=""), virtual("fwmark 1", "fd00::1", words="")


@pytest.mark.parametrize("words", ["", "ip_family inet{}"])
def test_a_mark_has_a_service_for_each_family(words) -> None:
    text = virtual("fwmark 1", "10.0.0.1", words=words.format("")) + virtual(
        "fwmark 1", "fd00::1", words=words.format(6)
    )
    assert saved(text) == [
        "-A -f 1 -s wlc",
        "-a -f 1 -r 10.0.0.1:0 -g -w 1",
        "-A -f 1 -6 -s wlc",
        "-a -f 1 -6 -r [fd00::1]:0 -g -w 1",
    ]


def test_services_have_names_of_their_own_and_pipes_hear_keepalived_s() -> None:
    plan = planned(FOUR + SIX + virtual("fwmark 2", "fd00::1", words="") + FOUR)
    assert list(plan.services) == ["FWM 1", "FWM 1 IPv6", "FWM 2"]
    lines = [line_of(service, events.QuorumUp(1, 1)) for service in plan.services.values()]
    assert lines == ["VS FWM 1 UP", "VS FWM 1 UP", "VS FWM 2 UP"]


def test_a_group_s_users_are_counted() -> None:
    text = GROUP.format("192.0.2.1 80") + "".join(
        virtual("group G", "10.0.0.1", words=f"protocol {protocol}") for protocol in ("TCP", "UDP")
    )
    lines = [line_of(service, events.QuorumUp(1, 1)) for service in planned(text).services.values()]
    assert lines == ["VS [G]:0 UP", "VS [G]:1 UP"]


GROUP = "virtual_server_group G {{\n{}\n}}\n"


@pytest.mark.parametrize(
    ("members", "words", "persistent"),
    [
        ("192.0.2.1 80", "", ""),
        ("192.0.2.1", "", " -p 360"),
        ("192.0.2.1 80\n192.0.2.2-3", "", " -p 360"),
        ("192.0.2.1 0", "persistence_timeout 50", " -p 50"),
        ("192.0.2.1 80\nfwmark 3", "", ""),
    ],
)
def test_a_group_is_persistent_where_a_member_has_no_port(members, words, persistent) -> None:
    text = GROUP.format(members) + virtual("group G", "10.0.0.1", words=f"protocol TCP\n{words}")
    services = [line for line in saved(text) if line.startswith("-A")]
    assert services
    assert all(line.endswith(f"-s wlc{persistent}") for line in services), services


def test_a_virtual_server_s_weight_is_none_of_0() -> None:
    """keepalived takes 1 and more there, and goes on with 1; a real server's may be 0."""
    assert saved(virtual("192.0.2.1 80", "10.0.0.1 80", words="protocol TCP\nweight 0"))[1].endswith("-w 1")


def test_a_lower_threshold_alone_does_not_cost_the_server() -> None:
    text = virtual("192.0.2.1 80", "10.0.0.1 80").replace("80 {\n}", "80 {\nlthreshold 50\n}")
    assert saved(text) == ["-A -t 192.0.2.1:80 -s wlc", "-a -t 192.0.2.1:80 -r 10.0.0.1:80 -g -w 1"]
    assert [(finding.code, finding.level) for finding in read(text, "f").findings] == [("threshold-range", "warning")]
