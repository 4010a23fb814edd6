# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a backup reports when its master advertises other addresses."""

from __future__ import annotations

from ipaddress import ip_address
from types import SimpleNamespace

import pytest

from lvs_agent.vrrp.router import State
from lvs_agent.vrrp_process import problems

DIFFER = {"vrrp-addresses-differ": "warning"}
FOREIGN = {**DIFFER, "vrrp-foreign-master": "critical"}


def pack(addresses: str) -> tuple[bytes, ...]:
    return tuple(ip_address(address).packed for address in addresses.split())


@pytest.mark.parametrize(
    ("ours", "theirs", "expected"),
    [
        ("10.0.0.1 10.0.0.2", "10.0.0.2 10.0.0.1", {}),
        ("10.0.0.1", "10.0.0.1 10.0.0.2", DIFFER),
        ("10.0.0.1", "10.0.0.2", FOREIGN),
        ("10.0.0.1", "", FOREIGN),
        ("", "10.0.0.1", DIFFER),
        ("fe80::1 fd00::1", "fe80::1 fd00::2", FOREIGN),
        ("fe80::1", "fe80::1", {}),
    ],
)
def test_a_master_with_none_of_our_vips_is_critical(ours: str, theirs: str, expected: dict[str, str]) -> None:
    backup = SimpleNamespace(
        machine=SimpleNamespace(state=State.BACKUP),
        plan=SimpleNamespace(advertised=pack(ours)),
        last_advert=SimpleNamespace(advert=SimpleNamespace(addresses=pack(theirs))),
        reasons=SimpleNamespace(heard_from=bytes(4)),
    )
    found = problems._differing_addresses(SimpleNamespace(routers={"V": backup}))
    assert {problem.code: problem.severity for problem in found} == expected
