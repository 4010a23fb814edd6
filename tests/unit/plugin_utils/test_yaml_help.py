# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A spelling that a help line proposes is accepted in the description and means what was meant, for every keyword."""

from __future__ import annotations

import re

import pytest
import yaml
from ansible_collections.lvs.cluster.plugins.module_utils.conf.kinds import items, lines, scalars
from ansible_collections.lvs.cluster.plugins.module_utils.conf.kinds.blocks import Checks
from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping.blocks import MappingReader

from plugin_utils.test_yaml_habits import KEYWORDS

VALUES = [keyword for _block, keyword in KEYWORDS if not keyword.kind.block and not isinstance(keyword.kind, Checks)]
ADDRESSES = (scalars.Address, lines.AddressesLine, items.PeerLines)
_PROPOSAL = re.compile(r"write (\[.*?\](?=;|$)|.*?(?=, | for the |$))|did you mean '(.*?)'")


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
        (lines.ForwardingLine, "dr", "DR"),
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


@pytest.mark.parametrize("wrong", ["http://a/b", "a:b/c", "192.0.2.8,192.0.2.9x", "0,5", "1,000", "a b", [1, 2]])
def test_nothing_is_proposed_that_has_the_wrong_form_too(wrong) -> None:
    for keyword in VALUES:
        for item in proposals(keyword, wrong):
            errors = {one.code for one in read(keyword, item)[1] if one.level == "error"}
            assert isinstance(item, list) or errors <= {"out-of-range"}, (keyword.word, item)


def test_a_comma_before_three_digits_is_not_taken_for_a_decimal_point() -> None:
    assert [keyword.word for keyword in VALUES if 1 in proposals(keyword, "1,000")] == []
