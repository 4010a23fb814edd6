# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A description as Ansible users write it. The habits hold for every keyword of a kind."""

from __future__ import annotations

import pytest
import yaml
from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
from ansible_collections.lvs.cluster.plugins.module_utils.conf.kinds import scalars
from ansible_collections.lvs.cluster.plugins.module_utils.conf.kinds.blocks import Block, Checks
from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping import habits
from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping.blocks import MappingReader
from ansible_collections.lvs.cluster.plugins.module_utils.conf.model.spec import spec
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import check
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.inventory import Inventory

ADDRESSES = {"d1": "192.0.2.1", "d2": "192.0.2.2", "r1": "192.0.2.11", "r2": "192.0.2.12"}
ROUTER = "name: VI_1, interface: eth0, virtual_router_id: 51, virtual_ipaddress: [192.0.2.80/24]"
SERVICE = "address: 192.0.2.80, port: 80, protocol: TCP, lvs_sched: wrr, lvs_method: DR, real_servers: real_servers"


def run(router: str = "", service: str = "", top: str = "", without: str = "") -> check.Outcome:
    """Check a cluster of two directors, with these keys added to or replaced in its router, service and top level."""

    def load(*texts: str) -> dict:
        return {key: value for text in texts for key, value in yaml.safe_load(f"{{{text}}}").items()}

    served = load(SERVICE, "TCP_CHECK: {}")
    served.pop(without, None)
    description = {"vrrp_instances": [load(ROUTER, router)], "virtual_servers": [served | load(service)], **load(top)}
    groups = {"all": list(ADDRESSES), "directors": ["d1", "d2"], "real_servers": ["r1", "r2"]}
    return check.check_all(Inventory(groups, lambda host: {"lvs_address": ADDRESSES[host], "lvs_cluster": description}))


def findings(outcome: check.Outcome) -> str:
    return "\n".join(
        [*outcome.errors, *outcome.cluster_warnings, *(one for each in outcome.warnings.values() for one in each)]
    )


def keywords(block: type = model.Document):
    for keyword in spec(block).keywords:
        yield block, keyword
        inner = model.CHECKS if isinstance(keyword.kind, Checks) else filter(None, [keyword.kind.block])
        for one in inner:
            yield from keywords(one)


KEYWORDS = list(dict.fromkeys(keywords()))
HEADS = {"name": "x", "address": "192.0.2.9"}


def read_key(block: type, keyword, item):
    """(the keyword's value or None, the codes of the findings about it)."""
    kind, reader = Block(block), MappingReader()
    instance = reader.block(kind, {**{key: HEADS[key] for key in kind.head if key in HEADS}, keyword.word: item}, "")
    codes = [one.code for one in reader.findings if one.path.startswith((keyword.word, keyword.attribute))]
    return getattr(instance, keyword.attribute), codes


@pytest.mark.parametrize("item", [False, "false", "False", "no", "off"])
def test_false_switches_off_whatever_stands_alone_or_is_a_block_or_list(item) -> None:
    tried = [
        (block, one)
        for block, one in KEYWORDS
        if not one.required and (habits.stands_alone(one.kind) or one.kind.block or one.kind.listed)
    ]
    assert {"use_vmac", "use_ipvlan", "nopreempt", "nftables", "authentication"} <= {one.word for _block, one in tried}
    for block, keyword in tried:
        value, codes = read_key(block, keyword, item)
        wanted = ["misleading-value"] if keyword.word in ("accept", "preempt") else []
        assert (value or None, codes) == (None, wanted), keyword.word


@pytest.mark.parametrize("item", [True, "true", "Yes"])
def test_true_is_the_keyword_alone(item) -> None:
    for block, keyword in KEYWORDS:
        if habits.stands_alone(keyword.kind):
            alone = keyword.kind.read([""] if keyword.kind.raw else [])
            assert read_key(block, keyword, item) == (alone, []), keyword.word


def test_no_key_without_a_value_is_dropped_silently() -> None:
    for block, keyword in KEYWORDS:
        wanted = "missing-keyword" if keyword.required else "empty-value"
        assert read_key(block, keyword, None)[1] == [wanted], keyword.word


def test_a_number_for_any_text_is_reported() -> None:
    for block, keyword in KEYWORDS:
        if isinstance(keyword.kind, (scalars.Word, scalars.Words, scalars.HexBytes)):
            assert "read-as-number" in read_key(block, keyword, 41)[1], keyword.word
            assert "read-as-number" not in read_key(block, keyword, "051")[1], keyword.word


UNNAMED = {"service": "real_servers: {group: real_servers, name: false}"}


@pytest.mark.parametrize(
    ("habit", "plain"),
    [
        ({"router": "use_vmac: 'false'"}, {}),
        ({"router": "use_vmac: 0, nopreempt: 'no', notify_master: false"}, {}),
        ({"router": "nopreempt: 1"}, {"router": "nopreempt: true"}),
        ({"router": "virtual_ipaddress: 192.0.2.80/24"}, {}),
        ({"router": "unicast_peer: [directors]"}, {"router": "unicast_peer: directors"}),
        ({"router": "preempt_delay: 30"}, {"router": "preempt_delay: 30, state: BACKUP"}),
        ({"top": f"vrrp_instances: {{{ROUTER}}}"}, {}),
        ({"service": "address: '192.0.2.80:80'", "without": "port"}, {}),
        ({"service": "address: 192.0.2.80 80"}, {}),
        ({"service": "real_servers: [192.0.2.11, '192.0.2.12:80']"}, UNNAMED),
        ({"service": "real_servers: [{address: '192.0.2.11:80', name: r1}, 'r2:80']"}, {}),
        ({"service": "TCP_CHECK: true, PING_CHECK: false, sorry_server: false"}, {}),
        (
            {"service": "real_servers: r1, sorry_server: '192.0.2.12:80'"},
            {"service": "real_servers: r1, sorry_server: 192.0.2.12 80"},
        ),
        ({"service": "HTTP_GET: {url: {path: /}}"}, {"service": "HTTP_GET: {urls: [{path: /}]}"}),
        ({"router": "priority: {by_director: {d1: 200, others: 190}}"}, {}),
        ({"router": "priority: {by_director: {d1: null, d2: 190}}"}, {}),
        ({"router": "preempt: false, nopreempt: true"}, {"router": "nopreempt: true"}),
        ({"service": "real_servers: [r1, {host: r2, PING_CHECK: false}]"}, {}),
        (
            {"service": "checks: [PING_CHECK], real_servers: [{group: real_servers, PING_CHECK: false}]"},
            {},
        ),
    ],
)
def test_a_habit_means_the_same_as_the_plain_form(habit: dict, plain: dict) -> None:
    outcome = run(**habit)
    assert not findings(outcome)
    assert outcome.texts == run(**plain).texts


@pytest.mark.parametrize(
    ("keys", "finding"),
    [
        ({"router": "nopreempt: "}, "nopreempt: warning[empty-value]"),
        ({"router": "nopreempt: ''"}, "nopreempt: warning[empty-value]"),
        ({"router": "no_accept: "}, "no_accept: error[empty-value]"),
        ({"router": "priority: "}, "priority: warning[empty-value]"),
        ({"router": "nopreempt: never"}, "nopreempt: error[not-a-truth-value]"),
        ({"router": "virtual_ipaddress: [{address: 192.0.2.80, dev: }]"}, "dev: warning[empty-value]"),
        ({"router": "authentication: {auth_type: PASS, auth_pass: 01234567}"}, "help: put it in quotes"),
        ({"router": "preempt: false"}, "help: write nopreempt: true"),
        ({"router": "accept: 'no'"}, "help: write no_accept: true"),
        ({"router": "use_vmac: None"}, "use_vmac: warning[misleading-value]"),
        ({"router": "use_vmac: n"}, "use_vmac: warning[misleading-value]"),
        ({"top": "global_defs: {nftables: disabled}"}, "nftables: warning[misleading-value]"),
        ({"router": "track_interface: 'eth1,eth2'"}, 'help: write ["eth1", "eth2"]'),
        ({"router": 'virtual_ipaddress: "192.0.2.80\\n192.0.2.81\\n"'}, 'help: write ["192.0.2.80", "192.0.2.81"]'),
        ({"top": "global_defs: {notification_email: 'a@b, c@d'}"}, 'help: write ["a@b", "c@d"]'),
        ({"router": 'notify_master: "/bin/a\\n/bin/b\\n"'}, "notify_master: error[misleading-value]"),
        ({"router": 'notify_master: "/bin/a\\nb\\n"'}, "notify_master: warning[misleading-value]"),
        ({"top": "vrrp_scripts: [{name: c, script: curl -s localhost | grep ok}]"}, "warning[script-without-shell]"),
        ({"router": "notify_master: [/bin/x, 2>/dev/null]"}, "warning[script-without-shell]"),
        ({"router": "directors: []"}, "directors: warning[empty-value]"),
        ({"service": "HTTP_GET: {path: /}"}, "virtual_servers[0].HTTP_GET.path: error[misplaced-keyword]"),
        ({"service": "HTTP_GET: {url: /up}"}, "help: a mapping of keywords, such as path"),
        ({"service": "TCP_CHECK: {weight: 2}"}, "help: it belongs in real_server"),
        ({"service": "real_servers: [{address: 192.0.2.11, lvs_timeouts: 1}]"}, "help: it belongs in global_defs"),
        ({"router": "TCP_CHECK: {}"}, "in real_server"),
        ({"service": "HTTP_GET: {url: {path: /, regex: 1.10}}"}, "regex: warning[read-as-number]"),
        ({"service": "tcp_check: {}"}, "help: did you mean 'TCP_CHECK'?"),
        ({"service": "port: '80,443'"}, "help: a number from 0 to 65535"),
        ({"service": "real_servers: [{port: 80}]"}, "this required key is missing\n  help: write address"),
        ({"router": "virtual_ipaddress: 192.0.2.80 192.0.2.81"}, "help: one address in each item of the list"),
        ({"service": "TCP_CHECK: []"}, "TCP_CHECK: warning[empty-value]"),
        ({"router": "priority: {d1: 150, d2: 100}"}, "by_director"),
        ({"router": "priority: {by_director: {dl: 150, others: 100}}"}, "warning[unknown-director]: dl is no"),
        ({"router": "name: 1.10"}, "name: warning[read-as-number]"),
        ({"top": "global_defs: {umask: 022}"}, "umask: warning[read-as-number]"),
        ({"service": "address: '192.0.2.80:443'"}, "port: error[duplicate-keyword]"),
        ({"router": "priority: {by_director: {d1: 150}}"}, "priority.by_director: error[missing-value]"),
        ({"router": "priority: {by_director: {d1: 150, d2: 300}}"}, "priority.by_director.d2: error[out-of-range]"),
    ],
)
def test_what_may_not_be_meant_is_reported(keys: dict, finding: str) -> None:
    reported = findings(run(**keys))
    assert finding in reported
    assert "342391" not in reported


def test_a_mistake_in_what_servers_inherit_is_reported_once_where_it_is_written() -> None:
    paths = [error.partition(":")[0] for error in run(service="port: http, TCP_CHECK: {retry: x}").errors]
    assert sorted(paths) == ["lvs_cluster.virtual_servers[0].TCP_CHECK.retry", "lvs_cluster.virtual_servers[0].port"]


def test_an_ipv6_address_with_a_port() -> None:
    outcome = run(service="address: '[2001:db8::80]:443', real_servers: '[2001:db8::11]:443'", without="port")
    assert "virtual_server 2001:db8::80 443 {" in outcome.texts["d1"]
    assert "real_server 2001:db8::11 443 {" in outcome.texts["d1"]


def test_a_list_item_for_one_director() -> None:
    outcome = run(router="track_interface: [{by_director: {d1: null, d2: eth1}}, eth2]")
    tracked = {
        host: [one.name for one in each.vrrp_instances[0].track_interface] for host, each in outcome.documents.items()
    }
    assert tracked == {"d1": ["eth2"], "d2": ["eth1", "eth2"]}
