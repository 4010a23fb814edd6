# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the manual shows is right as it stands there: descriptions, names of plays, the agent's commands.

On hosts: tests/lab/plays/test_pages.py, and the quick start in tests/lab/site/test_site_play.py.
"""

from __future__ import annotations

import re
from pathlib import Path

import pages
import pytest
import yaml
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import check, inner_clients, render
from plugin_utils.inventories import inventory, inventory_of_pages

from lvs_agent.cli.commands import COMMANDS

ROOT = Path(__file__).parents[3]
PAGES = sorted([ROOT / "README.md", *(ROOT / "docs").rglob("*.md")])
DESCRIBED = [
    pytest.param(block.text, id=f"{path.stem}-{number}")
    for path in PAGES
    for number, block in enumerate(pages.blocks(path))
    if block.language == "yaml" and re.search(r"^lvs_cluster:", block.text, re.MULTILINE)
]
TYPED = sorted({line for path in PAGES for line in pages.commands(path)})


@pytest.mark.parametrize("text", DESCRIBED)
def test_a_cluster_that_is_shown_has_no_mistake(text):
    variables = yaml.safe_load(re.sub(r"\{\{ vault_\w+ \}\}", "k" * 32, text))["lvs_cluster"]
    outcome = check.check_all(inventory_of_pages(variables))
    assert outcome.errors == []
    assert [text for text in outcome.cluster_warnings if inner_clients.CODE in text] == []


def test_the_long_form_that_is_shown_is_what_the_short_form_chooses():
    (text,) = (block.text for block in pages.blocks("configuration#the-long-form") if "lvs_cluster:" in block.text)
    short = {"vip": "192.0.2.80/24", "name": "WEB", "services": [{"type": "http", "real_servers": "web"}]}
    shown, chosen = (
        render.of_host(each, "d1", inventory_of_pages(each), "lvs_cluster").text
        for each in (yaml.safe_load(text)["lvs_cluster"], {**short, "interface": "eth0"})
    )
    assert shown == chosen


@pytest.mark.parametrize(
    "path", [path for path in PAGES if path.name != "configuration.md"], ids=lambda path: path.stem
)
def test_other_pages_show_the_short_form(path):
    texts = [block.text for block in pages.blocks(path) if block.language == "yaml"]
    assert [text for text in texts if re.search("^  (vrrp_instances|virtual_servers):", text, re.MULTILINE)] == []


def test_the_recipe_for_ipv6_gets_no_warning():
    (text,) = (block.text for block in pages.blocks("services#ipv6") if "2001:db8::80" in block.text)
    outcome = check.check_all(inventory(yaml.safe_load(text)["lvs_cluster"]))
    assert [*outcome.cluster_warnings, *(one for each in outcome.warnings.values() for one in each)] == []


@pytest.mark.parametrize("line", [line for line in TYPED if "lvs.cluster." in line])
def test_plays_and_modules_that_are_typed_are_there(line):
    for name in re.findall(r"lvs\.cluster\.(\w+)", line):
        folder = "playbooks" if line.removeprefix("lab exec ").startswith("ansible-playbook") else "plugins/modules"
        assert list((ROOT / folder).glob(f"{name}.*")) or (ROOT / "roles" / name).is_dir()


@pytest.mark.parametrize("line", [line for line in TYPED if line.startswith("lvs-agent ")])
def test_commands_of_the_agent_are_there(line):
    assert line.split()[1].rstrip(",") in COMMANDS


def test_there_is_something_to_read():
    assert len(DESCRIBED) > 6
    assert len(TYPED) > 30
