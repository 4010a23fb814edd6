# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rules of `ports` and `snat` in a real nftables, and what the checks of a director make of its listing."""

from __future__ import annotations

import subprocess
from dataclasses import replace

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils import conf
from ansible_collections.lvs.cluster.plugins.module_utils.change.snapshot_io import run_tool
from ansible_collections.lvs.cluster.plugins.module_utils.health import director_checks, expectations, ruleset_nft
from ansible_collections.lvs.cluster.plugins.module_utils.host import (
    director,
    firewall_choice,
    firewalls,
    forwarded,
    nft_rules,
)
from ansible_collections.lvs.cluster.plugins.module_utils.host.settings import Kind
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import firewall_needs
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.inventory import Inventory

from lvs_agent.checker_process import host_settings_io

pytestmark = pytest.mark.netns


def service(head, *lines, real="192.0.2.11", method="NAT"):
    return "\n".join([f"virtual_server {head} {{", f"lvs_method {method}", *lines, f"real_server {real} {{\n}}\n}}\n"])


def ports(address, text):
    words = (f"ports_address {address}", "ports_protocol TCP", f"ports {text}")
    return "\n".join([f"ip_family {'inet6' if ':' in address else 'inet'}", *(f"@lvs_agent {one}" for one in words)])


SNAT = "@lvs_agent snat"
TEXT = (
    service("192.0.2.80 80", "protocol TCP", SNAT)
    + service("2001:db8::80 53", "protocol UDP", SNAT, real="2001:db8::11")
    + service("fwmark 3", SNAT)
    + service("fwmark 7", ports("192.0.2.80", "21 10000-20000"), SNAT)
    + service("fwmark 8", ports("2001:db8::81", "80 443"), real="2001:db8::11", method="DR")
)
OWN_MARK = "table ip own { chain marks { type filter hook prerouting priority 0; tcp dport 3 meta mark set 3; }; }"
DOCKER = "table ip nat { chain post { type nat hook postrouting priority 100; ip saddr 172.17.0.0/16 masquerade; }; }"
POSTROUTING = "table inet other { chain post { type nat hook postrouting priority 100;"
NEW_ONLY = "table inet own { chain in { type filter hook input priority 0; policy drop; ct state new accept; }; }"
TRANSLATED = ["TCP 192.0.2.80:80", "UDP [2001:db8::80]:53", "FWM 3", "FWM 7"]


def nft(text):
    subprocess.run(["nft", "-f", "-"], input=text, text=True, check=True)


def install(text):
    needs = firewall_needs.of_host(conf.read(text, "k.conf").document, "d1", Inventory({}, lambda _host: {}))
    desired = firewall_choice.choose(run_tool, needs, "none").desired
    nft(f"flush ruleset\n{OWN_MARK}\n")
    nft("".join(value for one, value in desired.items() if one.kind is Kind.FILE and one.name.endswith(".nft")))
    return {one: value for one, value in desired.items() if one.kind is Kind.TABLE}


def examine(conntrack="1", has_nft=True):
    tables = ruleset_nft.parse(run_tool(["nft", "--terse", "--json", "list", "ruleset"])[1])
    facts = director_checks.Facts({}, [], {director_checks.CONNTRACK: conntrack}, tables, {}, 0, [], True)
    expected = expectations.derive(conf.read(TEXT, "k.conf").document)
    findings = director_checks.check_director(expected, facts._replace(has_nft=has_nft))
    return [(one.code, one.subject) for one in findings if one.level == "error"]


@pytest.mark.parametrize(
    ("damage", "errors"),
    [
        ("", []),
        (f"delete table inet lvs_snat\n{DOCKER}", [("snat-missing", name) for name in TRANSLATED]),
        ("flush table inet lvs_ports", [("mark-not-set", "FWM 7"), ("mark-not-set", "FWM 8 IPv6")]),
        ("add rule ip own marks tcp dport 22 meta mark set 7", [("mark-in-use", "FWM 7")]),
        ("add rule ip own marks tcp dport 22 meta mark set 8", []),
        (f"{POSTROUTING} meta mark & 8 == 8 masquerade; }}; }}", [("mark-in-use", "FWM 8 IPv6")]),
        (f"{POSTROUTING} meta mark & 8 == 0 return; masquerade; }}; }}", [("mark-in-use", "FWM 8 IPv6")]),
        (f"{POSTROUTING} meta mark & 0x2000 != 0 masquerade; }}; }}", []),
        (NEW_ONLY, [("port-closed", "FWM 8 IPv6")]),
    ],
)
def test_damage_is_found(damage, errors):
    install(TEXT)
    nft(f"{damage}\n")
    assert examine() == errors


@pytest.mark.parametrize(
    ("old", "new", "errors"),
    [
        ("192.0.2.80 80", "192.0.2.80 81", [("snat-missing", TRANSLATED[0])]),
        ("2001:db8::80 53", "2001:db8::82 53", [("snat-missing", TRANSLATED[1])]),
        ("fwmark 3", "fwmark 4", [("snat-missing", "FWM 3")]),
        ("10000-20000", "10000-19999", [("snat-missing", "FWM 7"), ("mark-not-set", "FWM 7")]),
        ("fwmark 8", "fwmark 9", [("mark-not-set", "FWM 8 IPv6")]),
    ],
)
def test_the_rule_of_another_file_does_not_count(old, new, errors):
    install(TEXT.replace(old, new))
    assert examine() == errors


def test_snat_needs_the_sysctl_and_the_program():
    install(TEXT)
    assert examine(conntrack="0") == [("snat-missing", name) for name in TRANSLATED]
    assert examine(has_nft=False)[0] == ("nft-missing", "")


@pytest.mark.parametrize(
    ("damage", "conntrack", "codes"),
    [
        ("", "1", []),
        ("", "0", ["snat-missing"] * 4),
        ("flush table inet lvs_snat", "1", ["snat-missing"] * 4),
        ("delete table inet lvs_ports", "1", ["mark-not-set"] * 2),
        ("flush ruleset", "1", ["mark-not-set"] * 2 + ["snat-missing"] * 4),
    ],
)
def test_the_agent_sees_missing_tables(damage, conntrack, codes, tmp_path, monkeypatch):
    (tmp_path / "conntrack").write_text(f"{conntrack}\n")  # this kernel has no ip_vs
    monkeypatch.setattr(host_settings_io, "_CONNTRACK", tmp_path / "conntrack")
    install(TEXT)
    nft(f"{damage}\n")
    assert [one.code for one in host_settings_io.list_missing_rules(conf.read(TEXT, "k.conf").document)] == codes
    plain = conf.read(service("192.0.2.80 80", "protocol TCP"), "k.conf").document
    assert host_settings_io.list_missing_rules(plain) == []


def test_a_play_sees_that_a_table_was_flushed():
    tables = install(TEXT)
    assert firewalls.values(run_tool, list(tables)) == tables
    nft("flush table inet lvs_snat\n")
    now = firewalls.values(run_tool, list(tables))
    assert [one.name.split()[1] for one in tables if now[one] != tables[one]] == ["lvs_snat"]


def test_a_saved_ruleset_can_be_loaded():
    """Operators write `nft list ruleset` into /etc/nftables.conf, and one bad line there costs the whole firewall."""
    install(TEXT)
    nft("flush ruleset\n" + run_tool(["nft", "list", "ruleset"])[1])
    assert examine() == []


@pytest.mark.parametrize(
    ("sysctl", "damage", "deleted", "codes"),
    [
        ("", "", "", []),
        ("ipv4/ip_forward", "", "", ["forwarding-off"]),
        ("ipv6/conf/all/forwarding", "", "", []),  # the role has not set it
        ("ipv4/vs/conntrack", "", "", ["answers-blocked"]),
        ("", "flush ruleset", "lvs_untracked.nft", ["conntrack"]),
        ("", "flush ruleset", "firewall-director", ["conntrack"]),
    ],
)
def test_the_agent_sees_what_the_kernel_has_lost(sysctl, damage, deleted, codes, tmp_path):
    untracked = forwarded.build_notrack_rules([forwarded.Endpoint("192.0.2.80", "tcp", "80")], [])
    written = {
        **director.kernel([], {"net.ipv4.ip_forward": "1"}),
        **forwarded.keep_tracking_entries(),
        **nft_rules.persist("director", [untracked], units=False, systemd=False),
    }
    files = {setting.name: text for setting, text in written.items() if setting.kind is Kind.FILE}
    for name, text in {**files, f"/proc/sys/net/{sysctl or 'other'}": "0\n"}.items():
        (tmp_path / name[1:]).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name[1:]).write_text(text)
    nft(f"{files[f'/etc/lvs-cluster/{forwarded.TABLE}.nft']}{damage}\n")
    if deleted:
        (tmp_path / "etc/lvs-cluster" / deleted).unlink()
    document = conf.read(service("192.0.2.80 80", "protocol TCP"), "k.conf").document
    assert [one.code for one in host_settings_io.list_lost_settings(document, tmp_path)] == codes
    assert list(host_settings_io.list_lost_settings(replace(document, net_namespace="other"), tmp_path)) == []
