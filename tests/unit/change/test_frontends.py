# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The protection of services compares ranges address by address, and lists of ports port by port."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.change.standing import DirectorStanding
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.frontends import Frontend, list_frontends
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.losses import Loss, describe_unaccepted, list_losses
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.records import Cluster, Director
from health.clusters import expect, router, service


def list_group_frontends(members):
    lines = "".join(f"192.0.2.{member} 80\n" for member in members.split())
    return list_frontends(expect(f"virtual_server_group g {{\n{lines}}}\n" + service(head="group g")))


@pytest.mark.parametrize(
    ("old", "new", "lost"),
    [("80-81", "80", ["192.0.2.81"]), ("80/31", "81", ["192.0.2.80"]), ("80 81", "80-81", []), ("81-82", "80-82", [])],
)
def test_each_address_of_a_range_counts(old, new, lost):
    assert [
        frontend.address for frontend in list_group_frontends(old) if not frontend.is_among(list_group_frontends(new))
    ] == lost


def test_one_port_of_a_list_is_named_like_a_service():
    lost = [Loss(Frontend("FWM 5", "192.0.2.80", "TCP", (port, port))) for port in (80, 443)]
    refusal = describe_unaccepted(lost, ["192.0.2.80:443"], is_protected=True)
    assert refusal.endswith("""["192.0.2.80:443", "TCP 192.0.2.80:80"]}'""")


def test_a_director_without_a_service_manager_is_protected():
    vip = Frontend("192.0.2.80", "192.0.2.80")
    director = Director(inspected=DirectorStanding("none"), needs_change=True, is_guarded=False, working={vip: 0})
    assert [loss.frontend for loss in list_losses(Cluster({"d1": director}))] == [vip]


@pytest.mark.parametrize(("new", "lost"), [("", ["VIP 192.0.2.80: removed"]), (router(), [])])
def test_a_static_address_is_protected(new, lost):
    working = dict.fromkeys(list_frontends(expect("static_ipaddress {\n192.0.2.80/24 dev eth0\n}\n" + service())), 0)
    frontends = list_frontends(expect(new + service()))
    director = Director(
        inspected=DirectorStanding("old", "agent"), needs_change=True, working=working, frontends=frontends
    )
    assert list(map(str, list_losses(Cluster({"d1": director})))) == lost
