# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The advice of docs/platforms.md for Enterprise Linux fits what the roles do."""

from __future__ import annotations

import re
from pathlib import Path

import yaml
from ansible_collections.lvs.cluster.plugins.module_utils.load_agent import service

ROOT = Path(__file__).parents[3]
PAGE = (ROOT / "docs" / "platforms.md").read_text(encoding="utf-8")


def find_installations(tasks, condition=""):
    """The package of each task that installs one, with the conditions of that task."""
    for task in tasks:
        conditions = f"{condition} {task.get('when', '')}"
        if "ansible.builtin.package" in task:
            yield task["ansible.builtin.package"]["name"], conditions
        yield from find_installations(task.get("block", ()), conditions)


def test_a_package_that_was_installed_by_hand_needs_no_package_module():
    files = [yaml.safe_load(path.read_text(encoding="utf-8")) for path in ROOT.glob("roles/*/tasks/*.yml")]
    installations = [one for tasks in files for one in find_installations(tasks)]
    advised = " ".join(re.findall(r"`dnf install ([^`]+)`", PAGE)).split()
    assert installations
    for package, conditions in installations:
        assert set(re.findall(r"[\w-]+", package)) & set(advised), package
        assert re.search(r"not \S+\.stat\.exists", conditions), package


def test_the_rule_for_fapolicyd_names_the_load_agent():
    assert f"allow perm=open all : path={service.PROGRAM}\n" in PAGE
