# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""In a description, the help of a rule is YAML, and each key that it proposes is accepted and ends the finding.

The cases are the examples of `lvs-agent explain`. A rule that proposes a key and has no case fails the last test.
"""

from __future__ import annotations

import ast
import copy
import re
from functools import cache

import pytest
import yaml
from ansible_collections.lvs.cluster.plugins.module_utils.conf import cluster, explain, mapping, model, read
from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping.help_texts import convert_rule_help
from ansible_collections.lvs.cluster.plugins.module_utils.conf.model.spec import homes

from .rule_codes import FOLDER
from .test_cluster import FACTS, directors
from .test_explain import OF_YAML, FakeMachine

ROUTER = "vrrp_instance V {\ninterface eth0\nvirtual_router_id 51\nvirtual_ipaddress {\n10.0.0.1\n}\n%s\n}\n"
SERVER = "real_server 10.0.0.%d 80 {\nweight %d\nTCP_CHECK {\n}\n}\n"
SERVICE = "virtual_server %s {\nprotocol TCP\nlvs_method DR\n%s\n" + SERVER % (11, 1) + SERVER % (12, 3) + "}\n"
MORE = [
    "virtual_server 10.0.0.1 80 {\n" + SERVER % (11, 1) + "}\n",
    "global_defs {\nvrrp_version 3\n}\n" + ROUTER % f"auth_hmac {{\nkey 1 {'k' * 32}\n}}",
    ROUTER % "@lvs_agent active_active 2" + SERVICE.replace("DR", "NAT") % ("10.0.0.1 80", "lvs_sched wrr"),
    SERVICE % ("10.0.0.1 80", "lvs_sched rr"),
    SERVICE % ("10.0.0.1 80", "lvs_sched wrr\nsorry_server 10.0.0.11 80\nsorry_server_inhibit"),
    "virtual_server_group G {\n10.0.0.1\n}\n" + SERVICE % ("group G", "lvs_sched wrr"),
]
PLACEHOLDERS = {"ADDRESS": "10.0.0.9", "32 to 64 characters": "k" * 32, "KEY": "k" * 32}
_PROPOSAL = re.compile(r"(?<![\w/])([a-z]\w+): (\[.*?\]|[\w.]+(?: [A-Z]\w*)?(?!\w|: ))")
RULES = [file for name in ("rules", "cluster") for file in (FOLDER / name).glob("*.py")]


def findings(descriptions: dict) -> list:
    """(director, finding) for the descriptions of one or more directors."""
    renderings = {name: mapping.described(one) for name, one in descriptions.items()}
    findings = [(name, finding) for name, one in renderings.items() for finding in one.findings]
    if any(one.text is None for one in renderings.values()):
        return findings
    readings = {name: read(one.text, name, exists=FakeMachine()) for name, one in renderings.items()}
    of_rules = [finding for reading in readings.values() for finding in reading.findings]
    if len(renderings) > 1:
        files = [cluster.Director(name, readings[name].document, name, one.text) for name, one in renderings.items()]
        of_rules += cluster.check(files, FACTS)
    return findings + [(finding.file, renderings[finding.file].origins.moved(finding)) for finding in of_rules]


@cache
def cases() -> list:
    """(descriptions, director, finding) for each help text that an example gets."""
    by_help = {}
    for text in [*(explain.explain(code).bad for code in sorted(set(explain.codes()) - OF_YAML)), *MORE]:
        documents = {one.name: one.document for one in directors(text)} or {"d1": read(text, "d1").document}
        descriptions = {name: mapping.to_mapping(document) for name, document in documents.items()}
        for name, finding in findings(descriptions):
            by_help.setdefault(finding.help, (descriptions, name, finding))
    return list(by_help.values())


def alternatives(help_text: str) -> list[dict]:
    """The keys and values of each remedy that the help text has."""
    for placeholder, value in PLACEHOLDERS.items():
        help_text = help_text.replace(placeholder, value)
    proposals = (_PROPOSAL.findall(part) for part in help_text.replace("in global_defs: ", "").split(", or "))
    keys = (
        {key: yaml.safe_load(value) for key, value in pairs if {key, key.replace("_", "-")} & set(homes())}
        for pairs in proposals
    )
    return list(filter(None, keys))


def follow(description: dict, path: str, key: str, value: object) -> None:
    """Set the key in the nearest block that has such a key: on the path, in a sync group, or in global_defs."""
    blocks = [description]
    for step in re.findall(r"\w+", path):
        try:
            blocks.append(blocks[-1][int(step) if step.isdigit() else step])
        except (KeyError, TypeError):
            break
    others = [*description.get("vrrp_sync_groups", ()), description.setdefault("global_defs", {})]
    for block in (one for one in [*reversed(blocks), *others] if isinstance(one, dict)):
        before = dict(block)
        block[key] = value
        if mapping.from_mapping(description)[0] is not None:
            return
        block.clear()
        block.update(before)
    pytest.fail(f"no block accepts {key}: {value}")


def test_no_help_has_the_syntax_of_the_file() -> None:
    values = "|".join(["[0-9]+", "[A-Z]{2,}", *model.SCHEDULERS])
    for _descriptions, _name, finding in cases():
        assert not re.search(rf"@lvs_agent|[{{}}]|\b(?!preferred_lft)[a-z]+_\w+ (?:{values})\b", finding.help), finding


def test_each_proposal_is_accepted_and_ends_the_finding() -> None:
    for descriptions, name, finding in cases():
        errors = {one.code for _name, one in findings(descriptions) if one.level == "error"}
        for keys in alternatives(finding.help):
            mended = copy.deepcopy(descriptions)
            for key, value in keys.items():
                follow(mended[name], finding.path, key, value)
            left = findings(mended)
            assert (name, finding) not in left, keys
            assert {one.code for _name, one in left if one.level == "error"} <= errors, (finding, keys)


def help_texts(node: ast.AST, *, within: bool = False):
    """The help texts in a rule's source, with 0 for each inserted value."""
    if within and isinstance(node, ast.JoinedStr):
        yield "".join(part.value if isinstance(part, ast.Constant) else "0" for part in node.values)
    elif within and isinstance(node, ast.Constant):
        yield str(node.value)
    else:
        named = getattr(node, "arg", "") or (ast.unparse(node.targets[0]) if isinstance(node, ast.Assign) else "")
        last = node.args[4:] if isinstance(node, ast.Call) else ()
        for child in ast.iter_child_nodes(node):
            yield from help_texts(child, within=within or "help" in named or child in last)


def test_every_rule_that_proposes_a_key_has_a_case() -> None:
    texts = {text for file in RULES for text in help_texts(ast.parse(file.read_text()))}
    shown = [finding.help for _descriptions, _name, finding in cases()]
    proposing = [convert_rule_help(text) for text in texts if convert_rule_help(text) != text]
    assert len(proposing) > 20
    assert [
        text for text in proposing if not any(re.fullmatch(re.escape(text).replace("0", ".+"), one) for one in shown)
    ] == []
