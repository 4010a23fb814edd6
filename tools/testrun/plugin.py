# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The pytest plugin that selects tests by their tier, leaves out those that the machine cannot run, and times them."""

from __future__ import annotations

import functools
import gc
import os
from collections import defaultdict
from collections.abc import Generator
from typing import TYPE_CHECKING

import pytest

from .needs import UNMET, list_unmet

if TYPE_CHECKING:
    from pathlib import Path

    from .tiers import Suite

LAB_MARKS = ("netns", "uml", "hosts")
"""Each is also the name of a need."""
SLOW_SECONDS = 2.0
"""A test that needs more processor time than this says so in its JUnit entry."""
NEW_OBJECTS_PER_COLLECTION = 50_000


def pytest_addoption(parser: pytest.Parser) -> None:
    """Add the options that tools/run-tests passes."""
    parser.addoption("--tiers", help="only the tests of these tiers of tests/tiers.yml, such as quick,ci")
    parser.addoption("--unmet", help="only count the tests, and report this reason for not running them")


def pytest_configure(config: pytest.Config) -> None:
    """Declare the mark here, because ansible-test ignores pyproject.toml."""
    config.addinivalue_line("markers", "needs(NEED, ...): runs only where tools/probe finds these")
    gc.set_threshold(NEW_OBJECTS_PER_COLLECTION)


def pytest_collection_finish() -> None:
    """The modules and the tests live until the end, so the garbage collector need not search them again and again."""
    gc.freeze()


def pytest_ignore_collect(collection_path: Path, config: pytest.Config) -> bool | None:
    """Do not import a file that has no test of the chosen tiers."""
    if not config.option.tiers or not collection_path.match("test_*.py"):
        return None
    tiers = _read_suite().list_tiers(os.path.relpath(collection_path, config.rootpath))
    return True if set(tiers).isdisjoint(config.option.tiers.split(",")) else None


@pytest.hookimpl(wrapper=True)
def pytest_runtest_call(item: pytest.Item) -> Generator[None, None, None]:
    """Note the processor time of a slow test with its programs. Unlike the duration, it hardly depends on the load."""
    before = sum(os.times()[:4])
    try:
        return (yield)
    finally:
        if (seconds := sum(os.times()[:4]) - before) > SLOW_SECONDS:
            item.user_properties.append(("processor_seconds", f"{seconds:.1f}"))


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


@functools.cache
def _read_suite() -> Suite:
    from .tiers import read_suite  # noqa: PLC0415 - importing PyYAML is slow in a guest

    return read_suite()


def _select_tiers(config: pytest.Config, items: list[pytest.Item]) -> None:
    from .tiers import FILE, choose_tier  # noqa: PLC0415 - as above

    suite = _read_suite()
    list_patterns = functools.cache(suite.list_patterns)
    wanted = config.option.tiers.split(",")
    tests_by_file = defaultdict(list)
    selected = []
    deselected = []
    for item in items:
        file, _, test = item.nodeid.partition("::")
        tests_by_file[file].append(test)
        if choose_tier(list_patterns(file), test) in wanted:
            selected.append(item)
        else:
            deselected.append(item)
    for file, tests in tests_by_file.items():
        if unused := suite.find_unused_patterns(file, tests):
            raise pytest.UsageError(f"{FILE}: {file} has no test {', '.join(unused)}; rename or remove the entry")
    config.hook.pytest_deselected(items=deselected)
    items[:] = selected
