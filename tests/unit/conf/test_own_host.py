# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a host is asked about its own file: interfaces, addresses, settings, links. A made /proc stands for the host."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.conf import read
from ansible_collections.lvs.cluster.plugins.module_utils.conf.rules.machine import OwnHost

TRIE = """Local:
  +-- 10.0.0.0/24 2 0 2
     |-- 10.0.0.0
        /24 link UNICAST
     |-- 10.0.0.11
        /32 host LOCAL
"""
SIX = "20010db8000000000000000000000011 02 40 00 80     eth0\n"
DEV = "Inter-|   Receive\n face |bytes\n    lo: 0 0\n  eth0: 1 2\n"


@pytest.fixture
def host(tmp_path) -> OwnHost:
    for name, text in (("net/dev", DEV), ("net/fib_trie", TRIE), ("net/if_inet6", SIX), ("sys/net/a", "1\n")):
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text)
    return OwnHost(str(tmp_path))


def test_what_it_has(host: OwnHost) -> None:
    assert [host.has_interface(name) for name in ("eth0", "eth1", "lo")] == [True, False, True]
    assert [host.has_address(one) for one in ("10.0.0.11", "10.0.0.0", "10.0.0.1")] == [True, False, False]
    assert [host.has_address(one) for one in ("2001:db8::11", "2001:db8::1")] == [True, False]
    assert (host.setting("net/a"), host.setting("net/b")) == ("1", None)


def test_what_cannot_be_told_is_no_mistake(tmp_path) -> None:
    nowhere = OwnHost(str(tmp_path / "none"))
    assert (nowhere.has_interface("eth0"), nowhere.has_address("10.0.0.1")) == (None, None)


def test_a_program_behind_a_link(host: OwnHost, tmp_path) -> None:
    (tmp_path / "real").mkdir()
    (tmp_path / "real" / "x").write_text("")
    (tmp_path / "link").symlink_to("real")
    real = str(tmp_path.resolve() / "real" / "x")
    assert host.behind_link(str(tmp_path / "link" / "x")) == real
    assert (host.behind_link(real), host.behind_link("x")) == (None, None)


@pytest.mark.parametrize(
    ("lines", "codes"),
    [
        ("interface eth0", []),
        ("interface eth7", ["no-such-interface"]),
        ("interface eth0\n  track_interface {\n    eth8\n  }", ["no-such-interface"]),
        ("interface eth0\n  mcast_src_ip 10.0.0.11", []),
        ("interface eth0\n  mcast_src_ip 10.0.0.12", ["no-such-address"]),
    ],
)
def test_what_is_said_of_its_file(host: OwnHost, lines: str, codes: list[str]) -> None:
    text = f"vrrp_instance V {{\n  {lines}\n  virtual_router_id 1\n  virtual_ipaddress {{\n    10.0.0.1\n  }}\n}}\n"
    assert [one.code for one in read(text, "k.conf", exists=host).findings] == codes


def test_a_vrf_that_it_does_not_have(host: OwnHost) -> None:
    findings = read("vrrp_instance V {\n  virtual_router_id 1\n  vrf blue\n}\n", "k.conf", exists=host).findings
    assert [one.line for one in findings if one.code == "no-such-interface"] == [3]


def test_settings_of_interfaces_that_it_does_not_have(host: OwnHost) -> None:
    text = (
        "interface_up_down_delays {\n  eth0 3\n  eth5 3\n}\nlinkbeat_interfaces {\n  eth6\n}\n"
        "garp_group {\n  interface eth7\n}\ngarp_group {\n  interfaces {\n    eth0\n    eth8\n  }\n}\n"
    )
    findings = [one for one in read(text, "k.conf", exists=host).findings if one.code == "no-such-interface"]
    assert [one.line for one in findings] == [3, 6, 9, 14]
