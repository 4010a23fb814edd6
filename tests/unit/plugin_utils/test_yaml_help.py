# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A spelling that a help line proposes is accepted in the description and means what was meant, for every keyword."""

from __future__ import annotations

import re

import pytest
import yaml
from ansible_collections.lvs.cluster.plugins.module_utils.conf.kinds import ipvs_lines, items, lines, routes, scalars
from ansible_collections.lvs.cluster.plugins.module_utils.conf.kinds.blocks import Block, Checks
from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping.blocks import MappingReader

from plugin_utils.test_yaml_habits import KEYWORDS, run

VALUES = [keyword for _block, keyword in KEYWORDS if not keyword.kind.block and not isinstance(keyword.kind, Checks)]
ADDRESSES = (scalars.Address, lines.AddressesLine, items.PeerLines)
_PROPOSAL = re.compile(
    r"write (?!a number|true or|preference N)(\[.*?\](?=;|$)|\".*\"|.*?(?=, | for the |$))|did you mean '(.*?)'"
)


def read(keyword, item):
    reader = MappingReader()
    return reader.value(keyword, item, ""), reader.findings


def proposals(keyword, item) -> list:
    """The values that the help lines about the item propose, as YAML reads them."""
    matches = filter(None, (_PROPOSAL.match(finding.help) for finding in read(keyword, item)[1]))
    return [yaml.safe_load(match[1] or match[2]) for match in matches]


@pytest.mark.parametrize(
    ("kinds", "wrong", "meant"),
    [
        (scalars.Milliseconds, "2s", 2000),
        (scalars.Seconds, "2,5", 2.5),
        (ADDRESSES, "192.0.2.09", "192.0.2.9"),
        (ADDRESSES, "192.0.2.9/24", "192.0.2.9"),
        (ADDRESSES, "192.0.2.9:80", "192.0.2.9"),
        (ADDRESSES, "2001:db8::9/64", "2001:db8::9"),
        ((items.AddressLines, items.PeerLines), "192.0.2.8, 192.0.2.9", ["192.0.2.8", "192.0.2.9"]),
        ((items.AddressLines, items.PeerLines), "192.0.2.8\n192.0.2.9\n", ["192.0.2.8", "192.0.2.9"]),
        ((items.TrackLines, items.NameList, scalars.Words), "a,b", ["a", "b"]),
        (scalars.StatusCodes, "200,301", [200, 301]),
        (scalars.Ports, "80,443", [80, 443]),
        (lines.ForwardingLine, "dr", "DR"),
        (scalars.Int, "1;", 1),
        (scalars.Address, "[2001:db8::9]", "2001:db8::9"),
        (items.AddressLines, "192.0.2.9/255.255.255.0 dev eth0", "192.0.2.9/24 dev eth0"),
        (items.AddressLines, "192.0.2.09/24 dev eth0", "192.0.2.9/24 dev eth0"),
        (routes.RouteLines, "default gw 192.0.2.1", "default via 192.0.2.1"),
        (ipvs_lines.SyncDaemonLine, "eth0 VI_1 5", "eth0 VI_1 id 5"),
        (items.AddressLines, "192.0.2.9 dve eth0", "192.0.2.9 dev eth0"),
    ],
)
def test_a_proposal_is_what_was_meant(kinds, wrong, meant) -> None:
    tried = [one for one in VALUES if isinstance(one.kind, kinds) and not read(one, meant)[1]]
    assert tried
    for keyword in tried:
        assert [read(keyword, one) for one in proposals(keyword, wrong)] == [read(keyword, meant)], keyword.word


@pytest.mark.parametrize("command", ["/bin/x -v", "/bin/x master", "/bin/systemctl start nginx", "/bin/x a b 'c d'"])
def test_the_arguments_of_a_script_reach_it_or_the_help_shows_how(command: str) -> None:
    for keyword in (one for one in VALUES if isinstance(one.kind, lines.ScriptLine)):
        (item,) = proposals(keyword, command) or [command]
        script, findings = read(keyword, item)
        script = script[0] if keyword.many else script
        assert (" ".join(script.argv), script.user, findings) == (command.replace("'", ""), None, []), keyword.word


WRONG = [
    "http://a/b", "a:b/c", "192.0.2.8,192.0.2.9x", "0,5", "1,000", "a b", [1, 2], "1000h", "1us", "2s", "300;", "0;",
    "99999999999;", "9999999,5", "192.0.2.9:80", "192.0.2.9:http", "192.0.2.9:99999", "[2001:db8::9]:80",
    "[2001:db8::9]", "192.0.2.9/24", "192.0.2.09", "192.0.2.09/99", "2001:db8::9/255.255.255.0", "200,999", "300-200,1",
    "a,b", "$X", "", 0, "nat x", "192.0.2.1 192.0.2.2 x", "/bin/x a b c",
]  # fmt: skip


@pytest.mark.parametrize("wrong", WRONG)
def test_every_proposal_is_accepted(wrong) -> None:
    for keyword in VALUES:
        for item in proposals(keyword, wrong):
            assert [one for one in read(keyword, item)[1] if one.level == "error"] == [], (keyword.word, item)
        assert not [one for one in read(keyword, wrong)[1] if re.search(r"\$\{|the line|@lvs_agent", one.help)]


def test_the_key_that_is_proposed_for_an_old_or_mistyped_one_is_the_right_one() -> None:
    for block, keyword in KEYWORDS:
        key = keyword.attribute.rstrip("_")
        wrong = [*(() if keyword.kind.block else keyword.legacy), key.upper(), key[0] + key]
        for word in wrong:
            reader = MappingReader()
            reader.block(Block(block), {word: 1}, "")
            proposed = [
                _PROPOSAL.match(one.help)
                for one in reader.findings
                if one.code.endswith("-keyword") and one.path == word
            ]
            assert {(match[1] or match[2]).replace("-", "_") for match in proposed if match} <= {key, keyword.word}, (
                word
            )


@pytest.mark.parametrize(
    ("keys", "help_text"),
    [
        ({"top": "vrrp_instances: {VI_1: {interface: eth0}}"}, '[{name: "VI_1", ...}]'),
        ({"top": "vrrp_scripts: {a: {}, b: , c: {}}"}, '[{name: "a", ...}, {name: "b", ...}, ...]'),
        ({"top": "virtual_servers: {web: {port: 80}, '192.0.2.9:80': {}}"}, '[{...}, {address: "192.0.2.9:80", ...}]'),
        (
            {"service": "real_servers: {r1: {weight: 2}, 192.0.2.9: }"},
            '[{host: "r1", ...}, {address: "192.0.2.9", ...}]',
        ),
    ],
)
def test_blocks_by_name_get_one_error_that_shows_the_list(keys: dict, help_text: str) -> None:
    (error,) = run(**keys).errors
    assert error.endswith(f"a list is expected here, not a mapping with names as keys\n  help: write {help_text}")


def test_a_member_of_a_group_is_proposed_with_its_port() -> None:
    (error,) = run(top="virtual_server_groups: [{name: G, members: [192.0.2.9/24 80]}]").errors
    assert error.endswith("help: write 192.0.2.0/24 80, or the address alone")


def test_a_comma_before_three_digits_is_not_taken_for_a_decimal_point() -> None:
    assert [keyword.word for keyword in VALUES if 1 in proposals(keyword, "1,000")] == []
