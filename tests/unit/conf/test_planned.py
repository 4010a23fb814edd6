# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the rules accept can be planned; planned.py makes a million documents."""

from __future__ import annotations

import pytest

from . import planned


def test_documents_made_at_random_are_planned() -> None:
    accepted, failed = planned.some(250, 1, pool=3)
    assert failed == 0
    assert accepted > 200


def test_a_gateway_of_another_family_is_refused_with_the_reason() -> None:
    text = "static_routes {\n  inet6 default nexthop via 192.0.2.1 dev eth0\n}\n"
    (finding,) = planned.load.unsupported(planned.read(text, "a.conf").served, "a.conf")
    assert "a gateway has a different address family from default" in finding.message


@pytest.mark.parametrize(
    "line",
    [
        "10.1.0.0/16 src 2001:db8::1 dev eth0",
        "10.1.0.0/16 via 2001:db8::1 dev eth0",
        "2001:db8:1::/64 src 10.0.0.1 dev eth0",
        "default nexthop via 192.0.2.1 dev eth0 nexthop via 2001:db8::1 dev eth0",
    ],
)
def test_a_route_with_both_families_is_skipped_as_by_keepalived(line: str) -> None:
    reading = planned.read(f"static_routes {{\n{line}\n10.2.0.0/16 dev eth0\n}}\n", "a.conf")
    assert [(finding.code, finding.tolerated) for finding in reading.findings] == [("family-mismatch", True)]
    assert [route.to for route in reading.served.static_routes] == ["10.2.0.0/16"]
