# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The pytest plugin that selects tests by their tier, and leaves out those that the machine cannot run."""

from __future__ import annotations

import os
from collections import defaultdict

import pytest

from .needs import UNMET, list_unmet

LAB_MARKS = ("netns", "uml", "hosts")
"""Each is also the name of a need."""


def pytest_addoption(parser: pytest.Parser) -> None:
    """Add the options that tools/run-tests passes."""
    parser.addoption("--tiers", help="only the tests of these tiers of tests/tiers.yml, such as quick,ci")
    parser.addoption("--unmet", help="only count the tests, and report this reason for not running them")


def pytest_configure(config: pytest.Config) -> None:
    """Declare the mark here, because ansible-test ignores pyproject.toml."""
    config.addinivalue_line("markers", "needs(NEED, ...): runs only where tools/probe finds these")


@pytest.hookimpl(tryfirst=True)
def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    """Apply tiers and needs. In a guest or namespace of the lab, the outer pytest has done so."""
    if "LAB" in os.environ:
        return
    if config.option.tiers:
        _select_tiers(config, items)
    for item in items:
        unmet = [config.option.unmet] if config.option.unmet else list_unmet(_list_needs(item))
        if unmet:
            item.add_marker(pytest.mark.skip(reason=UNMET + unmet[0]))


def pytest_keyboard_interrupt(excinfo: pytest.ExceptionInfo[BaseException]) -> None:
    """`pytest.exit` with status 0 would hide the tests that come after it."""
    if isinstance(excinfo.value, pytest.exit.Exception) and excinfo.value.returncode == 0:
        raise pytest.UsageError("a test has ended the run with pytest.exit")


def _list_needs(item: pytest.Item) -> list[str]:
    needs: list[str] = []
    for mark in item.iter_markers():
        if mark.name == "needs":
            needs += mark.args
        elif mark.name in LAB_MARKS:
            needs.append(mark.name)
    return needs


def _select_tiers(config: pytest.Config, items: list[pytest.Item]) -> None:
    from .tiers import FILE, read_suite  # noqa: PLC0415 - importing PyYAML is slow in a guest

    suite = read_suite()
    wanted = config.option.tiers.split(",")
    tests_by_file = defaultdict(list)
    selected = []
    deselected = []
    for item in items:
        file, _, test = item.nodeid.partition("::")
        tests_by_file[file].append(test)
        if suite.find_tier(file, test) in wanted:
            selected.append(item)
        else:
            deselected.append(item)
    for file, tests in tests_by_file.items():
        if unused := suite.find_unused_patterns(file, tests):
            raise pytest.UsageError(f"{FILE}: {file} has no test {', '.join(unused)}; rename or remove the entry")
    config.hook.pytest_deselected(items=deselected)
    items[:] = selected
