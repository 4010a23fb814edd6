# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""No keyword without an effect or a notice: the agent's code reads it, or its declaration says why not."""

from __future__ import annotations

import ast
from functools import cache

from ansible_collections.lvs.cluster.plugins.module_utils.conf import model, read
from ansible_collections.lvs.cluster.plugins.module_utils.conf.model.spec import BLOCK, spec
from ansible_collections.lvs.cluster.plugins.module_utils.conf.rules.ignored import ignored

from .rule_codes import FOLDER

AGENT = FOLDER.parents[2] / "agent" / "lvs_agent"
ALWAYS_ON = {"GlobalDefs.vrrp_check_unicast_src", "VrrpInstance.check_unicast_src"}
"""The agent does this without being asked (row X06 of tests/conformance), so a file that asks gets no warning."""
FOR_THE_PREFLIGHT = {"GlobalDefs.dynamic_interfaces"}
"""A play reads this, so nobody must be told to remove it."""


@cache
def read_by_the_agent(*but: str) -> frozenset[str]:
    """Every attribute that the agent's code takes from something, by name or through getattr; convert only writes."""
    names: set[str] = set()
    files = [file for file in AGENT.rglob("*.py") if file.parent.name not in ("convert", *but)]
    shared = ("model/effective.py", "syntax/expand.py", "../health/client_checks.py")
    for file in (*files, *(FOLDER / name for name in shared)):
        for node in ast.walk(ast.parse(file.read_text())):
            if isinstance(node, ast.Attribute):
                names.add(node.attr)
            elif isinstance(node, ast.Constant) and isinstance(node.value, str):
                names.add(node.value)
    return frozenset(names)


def blocks(kind: type = model.Document) -> set[type]:
    kinds, todo = set(), [kind]
    while todo:
        one = todo.pop()
        if one not in kinds:
            kinds.add(one)
            todo += [entry.kind.block for entry in spec(one).words.values() if entry.mode == BLOCK]
    return kinds


def test_every_keyword_is_read_or_says_why_not() -> None:
    silent = {
        f"{block.__name__}.{keyword.attribute}"
        for block in blocks()
        for keyword in spec(block).keywords
        if keyword.attribute not in read_by_the_agent() and not keyword.ignored
    }
    silent -= FOR_THE_PREFLIGHT
    assert silent == ALWAYS_ON, "no code of the agent reads them: say in their declaration why (ignored=...)"


def test_a_keyword_that_is_read_does_not_say_that_it_is_not() -> None:
    stale = {
        f"{block.__name__}.{keyword.attribute}"
        for block in blocks()
        for keyword in spec(block).keywords
        if keyword.attribute in read_by_the_agent("snmp_process") and keyword.ignored  # which repeats what a file says
    }
    assert stale == set(), "the agent's code reads them: take ignored=... out of their declaration"


def test_what_is_said_of_a_file() -> None:
    text = (
        "global_defs {\n  vrrp_iptables\n  tmp_config_directory /a\n  random_seed 7\n  router_id x\n}\n"
        "virtual_server 10.0.0.1 80 {\n  hashed\n  real_server 10.1.0.1 80 {\n  }\n}\n"
    )
    messages = [one.message for one in ignored(read(text, "k.conf").document, "k.conf")]
    assert [one.partition(" is ignored by lvs-agent: ")[0] for one in messages] == [
        "global_defs: vrrp_iptables",
        "global_defs: random_seed",
        "global_defs: tmp_config_directory",
        "virtual_server 10.0.0.1 80: hashed",
    ]
