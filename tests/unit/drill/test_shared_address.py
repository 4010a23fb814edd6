# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""An address that all directors serve (active_active) is no split brain, and one that two have by mistake is one."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.segment import findings

from lvs_agent.shares.rules import shared_mac

VIP = "10.1.0.100"
CLUSTER = findings.Cluster((VIP,), {"dir1": findings.DIRECTOR, "dir2": findings.DIRECTOR}, {})


def view(mac: str, answer: str) -> dict[str, Any]:
    return {
        "interface": "eth0",
        "mac": mac,
        "asked": 3,
        "addresses": [[VIP, "eth0"]],
        "sightings": [{"address": VIP, "mac": answer, "how": "reply"}],
        "adverts": [],
        "heard": [],
    }


@pytest.mark.parametrize(
    ("answer", "codes"), [(shared_mac(51).hex(":"), []), ("02:00:00:00:00:01", ["vip-left-behind"])]
)
def test_two_have_it(answer: str, codes: list[str]) -> None:
    views = {f"dir{n}": view(f"02:00:00:00:00:0{n}", answer) for n in (1, 2)}
    assert [each.code for each in findings.holders(CLUSTER, views, VIP)] == codes
