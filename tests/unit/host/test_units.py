# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What holds a real server's settings after the play."""

from __future__ import annotations

from ansible_collections.lvs.cluster.plugins.module_utils.host.real_server import live
from ansible_collections.lvs.cluster.plugins.module_utils.host.settings import Kind, Setting
from ansible_collections.lvs.cluster.plugins.module_utils.host.units import at_boot, combine

NAT = live([{"lvs_method": "NAT", "address": "10.0.0.11", "port": 80, "protocol": "tcp", "gateway": "10.0.0.1"}])
TUN = live([{"lvs_method": "TUN", "virtual_ipaddress": ["192.0.2.1"]}])
DR = live([{"lvs_method": "DR", "virtual_ipaddress": ["192.0.2.1"]}])
WAY = Setting(Kind.FILE, "/etc/lvs-cluster/way-back-web")
HOLDER = Setting(Kind.UNIT, "lvs-way-back@web.service")


def test_the_way_back_is_held_by_a_service_that_runs():
    want = at_boot("web", NAT)
    assert want[HOLDER] == "active"
    assert [line.split()[:4] for line in want[WAY].splitlines() if line.startswith("add -")] == [
        ["add", "-4", "route", "add"],
        ["add", "-4", "rule", "add"],
        ["add", "-4", "rule", "add"],
    ]
    assert HOLDER not in at_boot("web", NAT, systemd=False)


def test_a_way_that_is_left_stays_held_until_it_is_taken_away():
    old = {**NAT, **at_boot("web", NAT)}
    moved = live([{"lvs_method": "NAT", "address": "10.0.0.11", "port": 80, "protocol": "tcp", "gateway": "10.0.0.2"}])
    both = combine("web", old, {**moved, **at_boot("web", moved)})
    assert "via 10.0.0.1 " in both[WAY]
    assert "via 10.0.0.2 " in both[WAY]
    assert both[HOLDER] == "active"


def test_a_tunnel_s_filter_stays_off_for_udev_too():
    ((path, text),) = [(s.name, v) for s, v in at_boot("web", TUN).items() if s.name.startswith("/etc/sysctl.d/")]
    assert path > "/etc/sysctl.d/99-sysctl.conf"
    assert text.splitlines()[1:] == ["net.ipv4.conf.tunl0.rp_filter = 2"]
    assert not [s for s in at_boot("web", DR) if s.name.startswith("/etc/sysctl.d/")]
