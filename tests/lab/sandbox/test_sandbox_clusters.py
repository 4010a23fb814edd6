# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The manual's clusters pass in the sandbox on a kernel with ip_vs, and mistakes that `check` accepts fail there."""

from __future__ import annotations

import pytest
from user_project import Project
from variations import MISTAKES, add_other_services

pytestmark = pytest.mark.uml(limit=3600, mem="1500M")


@pytest.mark.parametrize(
    ("example", "step"),
    [("readme", "kill the real server r1"), ("nat", "cut the link eth1"), ("haproxy", "kill the service")],
)
def test_an_example_passes(tmp_path, example, step):
    project = Project(tmp_path, example)
    assert project.run() == 0
    assert step in project.output
    assert "NOT PROVED" not in project.output


def test_tunnels_ipv6_udp_and_other_checks_pass(tmp_path):
    project = Project(tmp_path, "readme")
    add_other_services(project)
    assert project.run() == 0
    assert "TCP [2001:db8::80]:443: served by r1, r2" in project.output
    assert "replaced MYSQL_CHECK: by TCP_CHECK" in project.output


@pytest.mark.parametrize(("example", "change", "cause"), MISTAKES, ids=[row[1].__name__ for row in MISTAKES])
def test_a_mistake_fails_with_its_cause(tmp_path, example, change, cause):
    project = Project(tmp_path, example)
    change(project)
    assert project.run() == 2
    assert "send requests" in project.output
    assert cause in project.output.partition("FAILED: ")[2]
