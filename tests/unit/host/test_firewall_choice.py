# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a director gets under each firewall."""

from __future__ import annotations

import json

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.host import firewalls, forwarded, nft_rules, openings, selinux
from ansible_collections.lvs.cluster.plugins.module_utils.host.firewall_choice import choose
from ansible_collections.lvs.cluster.plugins.module_utils.host.settings import Kind, Setting, Step
from ansible_collections.lvs.cluster.plugins.module_utils.network import family_of

DR = {"address": "192.0.2.80", "protocol": "tcp", "port": "80"}
NAT = {**DR, "address": "192.0.2.81"}
CONNTRACK = Setting(Kind.SYSCTL, "net.ipv4.vs.conntrack")
LINKS = [{"ifname": "eth0", "flags": ["UP"], "addr_info": [{"local": "192.0.2.1", "prefixlen": 24}]}]
VMAC = {
    "peers": ["192.0.2.2"],
    "routers": [{"interface": "eth0", "devices": ["vrrp.51"]}],
    "devices": [{"name": "vrrp.51", "interface": "eth0", "family": 4}],
}


def host(*pairs):
    """A host on which the commands that start with these words give these outputs."""
    answers = {"ip -json": json.dumps(LINKS), **dict(pairs)}

    def run(words, _text):
        outputs = [out for start, out in answers.items() if " ".join(words).startswith(start)]
        return (0, outputs[0], "") if outputs else (127, "", "")

    return run


NFT, FIREWALLD = ("nft", ""), ("firewall-cmd --state", "running\n")


def names(want, kind):
    return sorted(setting.name for setting in want if setting.kind is kind)


@pytest.mark.parametrize("backend", ["firewalld", "ufw"])
@pytest.mark.parametrize(
    ("needs", "programs", "untracked", "conntrack", "warns"),
    [
        ({"direct": [DR]}, [NFT], True, False, False),
        ({"nat": [NAT]}, [], False, True, False),
        ({"direct": [DR], "nat": [NAT]}, [NFT], True, True, False),
        ({"direct": [DR], "data_path": [DR]}, [NFT], True, True, False),
        ({"direct": [DR], "nat": [NAT]}, [], False, False, True),
    ],
)
def test_conntrack_is_never_on_while_dr_is_tracked(backend, needs, programs, untracked, conntrack, warns):
    chosen = choose(host(FIREWALLD, *programs), needs, backend)
    assert (bool(names(chosen.desired, Kind.TABLE)), CONNTRACK in chosen.desired) == (untracked, conntrack)
    assert bool(chosen.warnings) == warns


def test_a_mark_without_ports_leaves_nat_and_own_connections_tracked():
    direct, nat = forwarded.Endpoint("192.0.2.81", "", ""), forwarded.Endpoint("192.0.2.81", "tcp", "80")
    text, _digest = forwarded.build_notrack_rules([direct], [nat]).desired.values()
    assert [line.partition("} ")[2] for line in text.splitlines() if "daddr" in line][:2] == [
        "tcp dport 80 return",
        "tcp dport != 32768-60999 notrack",
    ]


def test_a_macvlan_gets_the_zone_of_its_interface():
    want = choose(host(FIREWALLD, ("firewall-cmd --get-zone-of-interface=eth0", "work\n")), VMAC, "firewalld").desired
    assert names(want, Kind.ZONE_INTERFACE) == ["zone=work vrrp.51"]
    assert [name.split()[0] for name in names(want, Kind.RICH_RULE)] == ["zone=work"]


@pytest.mark.parametrize(("version", "protocol"), [("0.36.2", " proto vrrp"), ("0.36.1", "")])
def test_ufw_accepts_adverts_on_the_macvlan(version, protocol):
    want = choose(host(("ufw --version", f"ufw {version}\n")), VMAC, "ufw").desired
    assert names(want, Kind.UFW_RULE) == [f"in on {link} from 192.0.2.2{protocol}" for link in ("eth0", "vrrp.51")]


@pytest.mark.parametrize(
    ("written", "listed"),
    [("192.0.2.50/32", ["192.0.2.50"]), ("192.0.2.50/24", ["192.0.2.0/24"]), ("2001:DB8:0::1/128", ["2001:db8::1"]),
     ("0.0.0.0/0", ["0.0.0.0/1", "128.0.0.0/1"]), ("::/0", ["8000::/1", "::/1"])],
)  # fmt: skip
def test_a_rule_has_its_addresses_as_ufw_lists_them(written, listed):
    """Else every play would add the rule again, and `absent` would leave it."""
    want = openings.ufw([openings.Opening(family_of(written), "tcp", "80", written)])
    assert names(want, Kind.UFW_RULE) == [f"from {one} to any port 80 proto tcp" for one in listed]


def test_a_service_has_its_addresses_as_ufw_lists_them():
    needs = {"open_ports": [{**DR, "address": "2001:DB8::80"}], "nat_servers": [{**DR, "address": "2001:db8:0::11"}]}
    want = choose(host(), needs, "ufw").desired
    assert names(want, Kind.UFW_RULE) == [
        "route from 2001:db8::11 port 80 proto tcp",
        "to 2001:db8::80 port 80 proto tcp",
    ]


@pytest.mark.parametrize(
    ("backend", "kind", "rule"),
    [("ufw", Kind.UFW_RULE, "from 192.0.2.2 to any port 3784 proto udp"),
     ("firewalld", Kind.RICH_RULE, 'rule family="ipv4" source address="192.0.2.2" port port="3784" protocol="udp" accept')],
)  # fmt: skip
def test_bfd_is_accepted_from_the_neighbour(backend, kind, rule):
    needs = {"neighbors": [{"address": "192.0.2.2", "protocol": "udp", "port": "3784"}]}
    assert names(choose(host(FIREWALLD), needs, backend).desired, kind) == [rule]


def test_a_rule_that_firewalld_has_only_permanently_is_restored_to_that():
    rule = Setting(Kind.RICH_RULE, "rule accept")
    run = host(("firewall-cmd --permanent --list-all", "public\n  rich rules: \n\trule accept\n"))
    assert firewalls.values(run, [rule]) == {rule: "permanent"}
    assert firewalls.plan_steps(run, [Step(rule, "present", "permanent")]) == [
        ["firewall-cmd", "--remove-rich-rule=rule accept"],
        ["firewall-cmd", "--permanent", "--add-rich-rule=rule accept"],
    ]


@pytest.mark.parametrize(
    ("table", "chain", "is_ours_to_open"),
    [("inet filter", "input", True), ("ip filter", "INPUT", False), ("inet firewalld", "filter_INPUT", False),
     ("inet lvs_director", "input", False), ("bridge filter", "input", False)],
)  # fmt: skip
def test_chains_of_other_programs_are_left_alone(table, chain, is_ours_to_open):
    listing = (
        f"table {table} {{\n\tchain {chain} {{\n\t\ttype filter hook input priority filter; policy drop;\n\t}}\n}}\n"
    )
    assert bool(nft_rules.base_chains(listing)) == is_ours_to_open


@pytest.mark.parametrize(
    ("engine", "ports", "has_selinux", "is_set"),
    [("keepalived", [80, 8080], True, True), ("keepalived", [80, 443], True, False),
     ("keepalived", [8080], False, False), ("agent", [8080], True, False)],
)  # fmt: skip
def test_keepalived_may_connect_to_its_checks_under_selinux(engine, ports, has_selinux, is_set):
    run = host(*[("getsebool", "keepalived_connect_any --> off\n")] * has_selinux)
    assert choose(run, {"engine": engine, "check_ports": ports}, "none").desired == (
        {selinux.CONNECT_ANY: "on"} if is_set else None
    )
    assert firewalls.value(run, selinux.CONNECT_ANY) == ("off" if has_selinux else None)
    assert firewalls.plan_commands(selinux.CONNECT_ANY, "off") == [["setsebool", "-P", "keepalived_connect_any", "off"]]


@pytest.mark.parametrize("has_selinux", [True, False])
def test_a_tracked_unit_gets_a_warning_under_selinux(has_selinux):
    run = host(*[("getsebool", "keepalived_connect_any --> off\n")] * has_selinux)
    warnings = choose(run, {"engine": "keepalived", "systemctl_scripts": ["service_unit"]}, "none").warnings
    assert any("may not run systemctl, so service_unit fails" in text for text in warnings) is has_selinux
