# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A typo gets a warning of the check, or the sandbox names its guess. A correct cluster gets neither."""

from __future__ import annotations

import pages
import pytest
import yaml
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import check, settings
from ansible_collections.lvs.cluster.plugins.plugin_utils.sandbox import blueprint, scripts_io
from ansible_collections.lvs.cluster.plugins.plugin_utils.sandbox.assumptions import Assumptions
from test_sandbox_plans import describe, make_inventory, plan


def examine(variables, stated=None, **addresses):
    known = make_inventory(variables, **addresses)
    cluster, layout = plan(known, stated)
    described = blueprint.describe_inventory(known, [], [], {})
    return Assumptions([cluster], layout, described, blueprint.read_stated_hosts(stated or {}))


def state(interface, network):
    return {f"d{number}": {"interfaces": {interface: f"{network}.{number}/24"}} for number in (1, 2)}


def install_script(named):
    return {**describe({"notify": named}), "director_scripts": [{"src": "tell-all.sh"}]}


def test_a_correct_cluster_has_only_assumptions():
    variables = install_script("/etc/keepalived/tell-all.sh")
    assert check.check_all(make_inventory(variables)).cluster_warnings == []
    assert examine(variables).list_unproved() == []
    assert examine(variables).list_assumed() == ["d1, d2: the interface bond0 is in 192.0.2.0/24"]


@pytest.mark.parametrize(
    ("variables", "addresses", "warning"),
    [
        (describe(), {"d2": "192.0.3.2"}, "d2: warning[other-network]"),
        (describe(), {"d2": "192.0.2.1"}, "192.0.2.1 is also that of d1"),
        (describe(), {"d2": "192.0.2.80"}, "192.0.2.80 is also a VIP of V"),
        (describe(), {"d2": "192.0.2.300"}, "is not a valid IP address"),
        (install_script("/etc/keepalived/tell_all.sh"), {}, "installs /etc/keepalived/tell-all.sh"),
        (install_script(["/bin/sh", "/etc/keepalive/tell-all.sh"]), {}, "installs /etc/keepalived/tell-all.sh"),
    ],
)
def test_the_check_warns(variables, addresses, warning):
    assert warning in "\n".join(check.check_all(make_inventory(variables, **addresses)).cluster_warnings)


@pytest.mark.parametrize(
    ("variables", "addresses", "guess"),
    [
        (describe({"virtual_ipaddress": ["192.0.2.80/24", "192.0.20.81/24"]}), {}, "bond0 is in 192.0.20.0/24"),
        (describe({"virtual_ipaddress": ["192.0.2.80"]}), {"d2": "192.0.3.2"}, "d2: that bond0 is in 192.0.2.0/24"),
        (describe({"interface": "eht0"}), {}, "unusual name eht0"),
        (describe({"track_interface": ["bond1"]}), {}, "an interface bond1"),
        (describe({"virtual_routes": ["10.0.0.0/8 via 192.0.3.254"]}), {}, "192.0.3.254: that this gateway"),
        (describe((), {"TCP_CHECK": {"connect_ip": "192.0.2.111"}}), {}, "192.0.2.111: that this host exists"),
        (describe((), {"lvs_method": "TUN"}), {"r2": "192.0.3.12"}, "a router leads to 192.0.3.12"),
    ],
)
def test_a_guess_is_not_proved(variables, addresses, guess):
    assert guess in "\n".join(examine(variables, **addresses).list_unproved())


def test_the_network_of_nat_servers_is_no_guess():
    variables = yaml.safe_load(pages.shown("forwarding#nat", "lvs_cluster:"))
    assert examine(variables, r1="10.0.0.11", r2="10.0.0.12").list_unproved() == []


def test_a_statement_replaces_a_guess():
    assert examine(describe({"track_interface": ["uplink"]}), state("uplink", "10.0.0")).list_unproved() == []


def test_directors_in_two_networks_are_not_repaired():
    with pytest.raises(blueprint.SandboxError, match=r"d2: its lvs_address 192\.0\.3\.2 is not in"):
        examine(describe(), d2="192.0.3.2")
    assert examine(describe(), state("bond0", "192.0.2"), d2="192.0.3.2").list_unproved() == []


def test_an_interface_that_contradicts_a_statement_is_not_added():
    with pytest.raises(blueprint.SandboxError, match="has it on eth1"):
        examine(describe(), state("eth1", "192.0.2"))


@pytest.mark.parametrize(
    ("command", "doubt"),
    [
        ("/bin/sh {}/good.sh", ""),
        ("{}/god.sh", "god.sh does not exist"),
        ("/bin/sh {}/god.sh", "god.sh does not exist"),
        ("/bin/sh {}/bad.sh", "bad.sh has a syntax error"),
        ("kilall -0 haproxy", "kilall is not run"),
    ],
)
def test_a_script_is_examined_without_being_run(tmp_path, command, doubt):
    (tmp_path / "good.sh").write_text(f"#!/bin/sh\ntouch {tmp_path}/ran\n")
    (tmp_path / "bad.sh").write_text("#!/bin/sh\nif true; then exit 0\n")
    (tmp_path / "conf").write_text(f'vrrp_script s {{\nscript "{command.format(tmp_path)}"\n}}\n')
    doubts = "\n".join(scripts_io.list_doubts(str(tmp_path / "conf")))
    assert doubt in doubts
    assert bool(doubts) == bool(doubt)
    assert not (tmp_path / "ran").exists()


@pytest.mark.parametrize("name", ["lvs_adress", "director_script", "lvs_require_servnig", "realserver_route"])
def test_a_misspelt_variable_gets_a_warning(name):
    assert list(settings.warn_of_misspelt_names([name]))


def test_a_user_s_own_variables_get_no_warning():
    names = ["lvs_vip", "director_port", "real_server_port", "real_servers", "director_ip", "k8s_cluster", "ip_address"]
    assert list(settings.warn_of_misspelt_names([*names, "eks_cluster", "aws_cluster_name", "vs_address"])) == []
