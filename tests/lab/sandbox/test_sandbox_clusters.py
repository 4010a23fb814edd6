# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The manual's clusters pass in the sandbox on a kernel with ip_vs, and mistakes that `check` accepts fail there."""

from __future__ import annotations

import pages
import pytest
import yaml
from long_form import write_out
from user_project import Project, make_group, read_blocks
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


def test_the_examples_of_other_services_pass(tmp_path):
    """One cluster has them all. The group and HTTPS both have port 443, so the group gets the other VIP."""
    project = Project(tmp_path, "readme")
    examples = [
        write_out(yaml.safe_load(pages.shown(place, "lvs_cluster:"))["lvs_cluster"]) for place in pages.SERVICES
    ]
    https, database, _mysql, _mongodb, dns, group, ipv6 = examples  # the databases share a VIP
    project.variables["vault_check_password"] = "made-up"
    project.cluster.clear()
    project.cluster["vrrp_instances"] = [example["vrrp_instances"][0] for example in (https, database, dns, ipv6)]
    project.cluster["virtual_servers"] = [service for example in examples for service in example["virtual_servers"]]
    (ports,) = project.cluster["virtual_server_groups"] = group["virtual_server_groups"]
    ports["members"] = [member.replace("192.0.2.80", "192.0.2.53") for member in ports["members"]]
    project.inventory["directors"] = make_group(d1="192.0.2.1", d2="192.0.2.2")
    project.inventory["real_servers"] = make_group(r1="192.0.2.11", r2="192.0.2.12")
    for kind in ("directors", "real_servers"):
        for host in project.inventory[kind]["hosts"].values():
            host["lvs_address"] = [host["ansible_host"], host["ansible_host"].replace("192.0.2.", "2001:db8::")]
    assert project.run() == 0
    for service in ("TCP 192.0.2.80:443", "UDP 192.0.2.53:53", "TCP 192.0.2.53:80", "TCP [2001:db8::80]:80"):
        assert f"{service}: served by r1, r2" in project.output
    for port in (5432, 3306, 27017):
        assert f"TCP 192.0.2.54:{port}: served by r" in project.output


def test_the_example_of_a_dns_pool_passes(tmp_path):
    project = Project(tmp_path, "nat")
    project.variables.update(read_blocks("dynamic-pools#servers-from-dns")[0])
    project.inventory["real_servers"] = make_group(r1="192.0.2.131", r2="192.0.2.132")
    assert project.run() == 0
    assert "TCP 192.0.2.80:80: served by r1, r2" in project.output


def test_the_example_of_a_cloud_passes(tmp_path):
    project = Project(tmp_path, "nat")
    project.variables.update(read_blocks("clouds#a-floating-ip-on-aws")[0], cloud_id="eni-1")
    project.files["inventory.yml"] = {"directors": make_group(d1="10.7.0.1", d2="10.7.0.2")}
    assert project.run() == 0
    assert "10.7.0.100" in project.output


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
