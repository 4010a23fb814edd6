# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""No accepted file fails in a plan: every plan is made before a file is accepted, and one that fails names its line."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils import conf

from lvs_agent.config import load
from lvs_agent.config import trial_plans as planning
from lvs_agent.plan import address as plan_address
from lvs_agent.plan import process as plan_process
from lvs_agent.plan import vrrp as plan_vrrp

INSTANCE = """global_defs {{
    router_id d1
}}
vrrp_instance V {{
    interface eth0
    virtual_router_id 5
    priority 100
    virtual_ipaddress {{
        10.0.0.9/24
        {}
    }}
}}
vrrp_instance W {{
    interface eth0
    virtual_router_id 6
    virtual_ipaddress {{
        10.0.0.8
    }}
}}
"""


def _address(line: str) -> plan_address.Address:
    document = conf.read(INSTANCE.format(line), "x").document
    return plan_vrrp.plan(document).instances["V"].addresses[1]


@pytest.mark.parametrize(
    ("line", "prefixlen", "peer"),
    [  # as keepalived 2.2.7 sets them
        ("10.0.0.5 peer 10.0.0.6/30", 30, b"\n\0\0\x06"),
        ("10.0.0.5/24 peer 10.0.0.6", 32, b"\n\0\0\x06"),
        ("10.0.0.5/24 peer 10.0.0.6/30", 30, b"\n\0\0\x06"),
        ("10.0.0.5/24 peer nonsense", 24, None),
        ("10.0.0.5/24 peer 2001:db8::1/64", 24, None),
        ("10.0.0.5/24", 24, None),
    ],
)
def test_an_address_with_a_peer(line: str, prefixlen: int, peer: bytes) -> None:
    address = _address(line)
    assert (address.prefixlen, address.peer) == (prefixlen, peer)


@pytest.mark.parametrize(
    ("value", "mask"),
    [("027", 0o27), ("0x12", 0x12), ("IWGRP|IWOTH", 0o22), ("9x", None), ("SEVEN", None), ("07777", None)],
)
def test_a_umask_that_is_none_is_ignored_with_a_word(value: str, mask: int) -> None:
    document = conf.read(f"global_defs {{\n umask {value}\n}}\n", "x").document
    assert plan_process.umask(document.global_defs) == mask
    assert planning.ignored(document) == (
        [] if mask is not None else [f"umask {value} is not a valid mask, so it is ignored"]
    )


def test_a_plan_that_fails_is_a_refused_file_and_names_the_line(tmp_path, monkeypatch) -> None:
    real = plan_address.address

    def address(item, interface):
        if item.label == "odd":
            raise KeyError("odd")
        return real(item, interface)

    monkeypatch.setattr(plan_address, "address", address)
    path = tmp_path / "x.conf"
    path.write_text(INSTANCE.format("10.0.0.5/24 label odd"))
    config = load.load(str(path))
    assert config.errors
    (finding,) = (one for one in config.findings if one.level == "error")
    assert (finding.line, finding.column, finding.source_line.strip()) == (10, 9, "10.0.0.5/24 label odd")
    assert "KeyError: 'odd'" in finding.message
    path.write_text(INSTANCE.format("10.0.0.5/24"))
    assert not load.load(str(path)).errors


def test_the_line_is_found_among_thousands() -> None:
    text = "".join(f"block {number} {{\n  a\n  b {{\n    c{number}\n  }}\n}}\n" for number in range(2000))
    asked = []

    def fails(part: str) -> bool:
        asked.append(part)
        return "c1234\n" in part

    assert text.split("\n")[planning.line_at_fault(text, fails) - 1] == "    c1234"
    assert len(asked) < 60
    assert planning.line_at_fault(text, lambda _part: True) == 1


def test_too_little_memory_is_said(tmp_path) -> None:
    path = tmp_path / "x.conf"
    path.write_text(INSTANCE.format("10.0.0.5/24"))

    def planner(_document: object) -> None:
        raise MemoryError

    with pytest.raises(load.Unreadable, match="not enough memory"):
        load.load(str(path), planner=planner)
