# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A reload: which virtual routers go on, and under which name; as keepalived 2.2.7 and 2.3.3 have it."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils import conf

from lvs_agent.plan import vrrp as plan_vrrp
from lvs_agent.vrrp_process.carry_over import goes_on

Lines = tuple[tuple[str, int, str], ...]


def planned(instances: Lines, more: str = "") -> dict[str, plan_vrrp.Instance]:
    text = "".join(
        f"vrrp_instance {name} {{\ninterface eth0\nvirtual_router_id {vrid}\n{lines}\n"
        f"virtual_ipaddress {{\n192.0.2.{vrid}\n}}\n}}\n"
        for name, vrid, lines in instances
    )
    return dict(plan_vrrp.plan(conf.read(text + more, "x.conf").document).instances)


TWO: Lines = (("V", 51, ""), ("W", 52, ""))


@pytest.mark.parametrize(
    ("after", "expected"),
    [
        pytest.param(TWO, {"V": "V", "W": "W"}, id="nothing changed"),
        pytest.param((("X", 51, ""), TWO[1]), {"V": "X", "W": "W"}, id="one is renamed"),
        pytest.param((("W", 51, ""), ("V", 52, "")), {"V": "W", "W": "V"}, id="the names are exchanged"),
        pytest.param((("V", 51, "version 3"), TWO[1]), {"V": "V", "W": "W"}, id="it speaks another version"),
        pytest.param((("V", 77, ""), TWO[1]), {"W": "W"}, id="another virtual router of that name"),
        pytest.param(TWO[1:], {"W": "W"}, id="one is gone"),
        pytest.param((("V", 51, "use_vmac"), TWO[1]), {"W": "W"}, id="another MAC address"),
    ],
)
def test_who_goes_on(after: Lines, expected: dict[str, str]) -> None:
    assert goes_on(planned(TWO), planned(after)) == expected


def test_a_group_makes_no_other_virtual_router() -> None:
    together = planned(TWO, "vrrp_sync_group G {\ngroup {\nV\nW\n}\n}\n")
    assert goes_on(planned(TWO), together) == {"V": "V", "W": "W"}
