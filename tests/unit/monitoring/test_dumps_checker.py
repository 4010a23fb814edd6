# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""keepalived's other data files: labels as its 2.2.7 writes them, of servers, BFD sessions and the parent."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.conf import read

from lvs_agent.monitoring.dumps import checker
from lvs_agent.plan import checks

CONF = """
bfd_instance far {
    neighbor_ip 10.0.0.9
}
virtual_server 10.0.0.80 80 {
    protocol TCP
    lvs_sched wrr
    lvs_method DR
    sorry_server 10.0.0.99 80
    real_server 10.0.0.1 80 {
        weight 3
        uthreshold 100
        lthreshold 50
        TCP_CHECK {
        }
    }
    real_server 10.0.0.2 80 {
        lvs_method TUN type gue port 6080 csum
        TCP_CHECK {
        }
    }
}
"""
DOCUMENT = read(CONF, "k.conf").document
SERVICES = checks.plan(DOCUMENT).services
(NAME,) = SERVICES
ONE, TWO = SERVICES[NAME].real_servers
STATUS = {
    "checker": {
        "services": [
            {
                "name": NAME,
                "quorum": 1,
                "hysteresis": 0,
                "quorum_up": True,
                "sorry_server": {"name": "[10.0.0.99]:tcp:80", "in": False},
                "servers": [
                    {"name": ONE, "alive": True, "weight": 3, "configured_weight": 3, "checks": [{"up": True}]},
                    {"name": TWO, "alive": False, "weight": None, "configured_weight": 1, "checks": [{"up": False}]},
                ],
            }
        ]
    },
    "bfd": {"sessions": {"far": "UP"}},
}


def test_servers() -> None:
    lines = checker.checkers(DOCUMENT, STATUS, SERVICES, "here").splitlines()
    assert lines[:2] == ["------< Global definitions >------", " Router ID = here"]
    assert " VS VIP = 10.0.0.80, VPORT = 80" in lines
    first = lines.index("   ------< Real server >------")
    assert lines[first + 1 : first + 3] == [
        "   RIP = 10.0.0.1, RPORT = 80, WEIGHT = 3 EFF WEIGHT = 3",
        "   forwarding method = DR",
    ]
    second = lines.index("   ------< Real server >------", first + 1)
    assert "   connection limit range = 50 -> 100" in lines[first:second]
    assert "   forwarding method = TUN, type = GUE, port = 6080, checksum" in lines[second:]
    assert [line for line in lines[first:] if "alive" in line or "failed checkers" in line] == [
        "   alive = 1",
        "   num failed checkers = 0",
        "   alive = 0",
        "   num failed checkers = 1",
    ]


def test_sessions() -> None:
    lines = checker.sessions(DOCUMENT, STATUS, "here").splitlines()
    assert " BFD Instance = far" in lines
    assert lines[-1] == "   local state = Up"
    tracked = {"vrrp": {"tracking": {"bfd far": {"verdict": "down"}}}}
    assert checker.sessions(DOCUMENT, tracked, "here").endswith("   local state = Down\n")


@pytest.mark.parametrize(
    ("head", "name"),
    [
        ("", "keepalived.data"),
        ("instance one", "keepalived.one.data"),
        ("net_namespace blue", "keepalived.blue.data"),
        ("net_namespace blue\ninstance one", "keepalived.blue_one.data"),
    ],
)
def test_names_with_the_instance(head: str, name: str) -> None:
    """As keepalived's open_dump_file has it."""
    config = read(f"{head}\nglobal_defs {{\n    data_use_instance\n}}\n", "k.conf").document
    assert checker.file_name(config, "keepalived.data") == name
    silent = read(f"{head}\n", "k.conf").document
    assert checker.file_name(silent, "keepalived.data") == "keepalived.data"
