# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every code is explained, with an example that gives it and one that does not."""

from __future__ import annotations

import re

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.conf import cluster, explain, read
from ansible_collections.lvs.cluster.plugins.module_utils.conf.explain import advice, convert, description
from ansible_collections.lvs.cluster.plugins.module_utils.conf.rules.machine import Machine, Refusal
from ansible_collections.lvs.cluster.plugins.module_utils.paths import AGENT_STATE

from .examples import expand_placeholders
from .rule_codes import FOLDER
from .test_cluster import FACTS, directors

# words with a hyphen in the sources of the language that are no codes
_WORDS = {"receive-only", "flag-1", "flag-2", "flag-3", "sh-port", "sh-fallback", "mh-port", "mh-fallback"} | {
    "tunnel-id",
    "ttl-propagate",
    "utf-8",
    "200-299",
    "10000-20000",
}
_WORDS |= {"content-length", "content-type", "keep-alive", "proxy-connection", "transfer-encoding"}  # HTTP headers
_CODE = re.compile(r'"([a-z0-9]+(?:-[a-z0-9]+)+|unused|contradiction)"')
SOURCES = [file for file in FOLDER.rglob("*.py") if file.parent.name not in ("explain", "model")]
# plugins/test_description, convert/test_explanations and cli/test_forgiving have those
OF_YAML = set(re.findall(r"^@ (\S+)$", description.CATALOGUE + convert.CATALOGUE + advice.CATALOGUE, re.MULTILINE))
USED = {code for file in SOURCES for code in _CODE.findall(file.read_text())} - _WORDS


def test_every_code_is_explained_and_none_is_invented() -> None:
    assert set(explain.codes()) - OF_YAML == USED - OF_YAML


class FakeMachine(Machine):
    """A host of which a script's name tells what it is."""

    def __call__(self, path):
        return "nonexistent" not in path and not path.startswith(AGENT_STATE)

    def has(self, _program):
        return False

    def runs(self, script, _owner, *, secure):
        return Refusal("it may not") if "unusable" in script.argv[0] else script

    def has_interface(self, name):
        return "nonexistent" not in name

    def has_address(self, address):
        return address != "192.0.2.99"

    def setting(self, _name):
        return "0"

    def behind_link(self, path):
        return path.replace("/linked", "/real") if path.startswith("/linked") else None


def codes_of(text: str) -> set[str]:
    if text.startswith("# director "):
        return {one.code for one in cluster.check(directors(text), FACTS)}

    def opener(pattern: str, including: str, _variant: str) -> list[tuple[str, str]]:
        if pattern.startswith("/"):
            raise FileNotFoundError(2, "No such file or directory")
        if pattern == "many.conf":
            return [(f"{number}.conf", "\n") for number in range(5100)]
        return [(including, "")]

    findings = read(text, "x.conf", opener=opener, exists=FakeMachine()).findings
    return {one.code for one in findings}


@pytest.mark.parametrize("code", sorted(set(explain.codes()) - OF_YAML))
def test_the_bad_example_is_bad_and_the_good_one_is_good(code: str) -> None:
    explanation = explain.explain(code)
    assert explanation is not None
    assert len(explanation.text) > 20
    assert code in codes_of(expand_placeholders(explanation.bad))
    assert code not in codes_of(expand_placeholders(explanation.good))


def test_what_is_printed() -> None:
    shown = explain.explain("unknown-forwarding")
    assert shown is not None
    assert shown.render().startswith("unknown-forwarding\n\nThe forwarding methods are NAT, DR and TUN")
    assert "Wrong:\n\n    virtual_server 10.0.0.1 80 {\n        lvs_method dr\n" in shown.render()
    assert explain.explain("no such code") is None
