# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""`drain`, `undrain` and `weight` report a silent peer only if that may be the master of the server's service."""

from __future__ import annotations

import pytest

from lvs_agent.cli import operate

WEB = "[192.0.2.80]:tcp:80"


@pytest.mark.parametrize(
    ("service", "own", "other", "is_lost"),
    [
        (WEB, "MASTER", "FAULT", False),
        (WEB, "MASTER", "BACKUP", False),
        (WEB, "BACKUP", "MASTER", True),
        (WEB, "FAULT", "MASTER", True),
        ("FWM 5", "MASTER", "FAULT", False),
        ("FWM 5", "MASTER", "BACKUP", True),
        ("[group]:0", "FAULT", "FAULT", True),
    ],
)
def test_only_the_router_of_the_service_counts(monkeypatch, service, own, other, is_lost):
    instances = {
        vip: {"state": state, "virtual_ipaddress": [vip], "virtual_ipaddress_excluded": []}
        for vip, state in (("192.0.2.80/24", own), ("198.51.100.80/24", other))
    }
    status = {
        "vrrp": {"instances": instances},
        "checker": {"services": [{"name": service, "servers": [{"name": "[192.0.2.11]:tcp:80"}]}]},
        "peers": {"directors": {"192.0.2.2": {"answers": False}}},
    }
    monkeypatch.setattr(operate, "send_request", lambda _request, _path: {"status": status})
    assert operate.report_lost_master("socket", [("192.0.2.11", None)]) == is_lost
