# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""tools/run-tests, in a checkout of a few tests: what makes a run green, and what it counts."""

from __future__ import annotations

import os
import shutil
import signal
import subprocess
import sys
import time
from pathlib import Path

import pytest

TOOLS = Path(__file__).parents[2] / "tools"
FAILS_ONCE = """
import os
def test_it():
    again = os.path.exists("ran")
    open("ran", "w").close()
    assert again, "the first failure"
"""
WAITS = """
import os, time, pytest
@pytest.fixture
def resource():
    yield
    time.sleep(0.5)
    open("released", "w").close()
def test_it(resource):
    open("started", "w").close()
    time.sleep(120)
    open("finished", "w").close()
"""


def make_checkout(folder, file, text):
    (folder / "tools").mkdir()
    for name in ("run-tests", "results.py", "low-priority"):
        shutil.copy(TOOLS / name, folder / "tools")
    for environment in (".venv", ".venv39"):
        python = folder / environment / "bin" / "python"
        python.parent.mkdir(parents=True)
        python.write_text(f'#!/bin/sh\nPYTEST_PLUGINS= PYTEST_DISABLE_PLUGIN_AUTOLOAD=1 exec {sys.executable} "$@"\n')
        python.chmod(0o755)
    (folder / "pytest.ini").touch()
    good = "def test_good(): pass\n"
    files = {"unit/test_a.py": good, "scenarios/test_b.py": good, "lab/test_c.py": good, file: text}
    for name, content in files.items():
        (folder / "tests" / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / "tests" / name).write_text(content)


def run_tests(folder, file, text, parts=("unit", "unit39", "lab")):
    make_checkout(folder, file, text)
    command = [sys.executable, "tools/run-tests", *parts]
    return subprocess.run(command, cwd=folder, capture_output=True, text=True, check=False)


def test_a_lab_test_that_passes_alone_is_green_and_named(tmp_path):
    done = run_tests(tmp_path, "lab/test_d.py", FAILS_ONCE)
    assert done.returncode == 0, done.stdout + done.stderr
    assert "the first failure" in done.stdout.partition("=== flaky: tests.lab.test_d::test_it")[2]
    assert done.stdout.splitlines()[-3:] == [
        "of these, also run on Python 3.9: 2",
        "flaky, to be fixed: tests.lab.test_d::test_it",
        "4 passed, 0 failed, 0 skipped",
    ]


@pytest.mark.parametrize("thread", [0, -1], ids=["main thread", "thread of a lane"])
def test_an_interrupt_waits_for_the_teardown_and_starts_nothing_more(tmp_path, thread):
    """Any thread may get a signal. Linux prefers the one whose ID was given."""
    make_checkout(tmp_path, "unit/test_d.py", WAITS)
    with subprocess.Popen(
        [sys.executable, "tools/run-tests", "unit", "lab"],
        cwd=tmp_path,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL),  # noqa: PLW1509 - a background job ignores it
    ) as runner:
        while not (tmp_path / "started").exists():
            assert runner.poll() is None, runner.stdout.read()
            time.sleep(0.05)
        os.kill(int(os.listdir(f"/proc/{runner.pid}/task")[thread]), signal.SIGINT)
        status, is_released = runner.wait(), (tmp_path / "released").exists()
        output = runner.stdout.read()
    assert (status, is_released, output.splitlines()[-1]) == (130, True, "run-tests: interrupted")
    assert not (tmp_path / "finished").exists()
    assert "real kernels" not in output


@pytest.mark.parametrize(("word", "status"), [("vrp", 1), ("--help", 0)])
def test_the_parts_are_listed_for_a_wrong_name_and_as_help(tmp_path, word, status):
    done = run_tests(tmp_path, "unit/test_d.py", "", [word])
    assert done.returncode == status
    assert "  vrrp         several routers on a segment\n" in done.stdout + done.stderr


def test_simulations_run_at_a_low_priority(tmp_path):
    text = f"import os\ndef test_it(): assert os.nice(0) == {min(os.nice(0) + 7, 19)}"
    done = run_tests(tmp_path, "scenarios/test_d.py", text)
    assert (done.returncode, done.stdout.splitlines()[-1]) == (0, "4 passed, 0 failed, 0 skipped")


@pytest.mark.parametrize(
    ("file", "text", "last"),
    [
        ("unit/test_d.py", FAILS_ONCE, "3 passed, 1 failed, 0 skipped"),
        ("scenarios/test_d.py", "def test_it(): assert False", "3 passed, 1 failed, 0 skipped"),
        ("lab/test_d.py", "def test_it(): assert False", "3 passed, 1 failed, 0 skipped"),
        ("lab/test_d.py", "import pytest\ndef test_it(): pytest.skip()", "3 passed, 0 failed, 1 skipped"),
        ("lab/test_d.py", "import os\ndef test_it(): os._exit(0)", "2 passed, 1 failed, 0 skipped"),
    ],
    ids=["a pure test gets no second try", "in the background", "fails twice", "skipped", "pytest dies"],
)
def test_what_is_red(tmp_path, file, text, last):
    done = run_tests(tmp_path, file, text)
    assert (done.returncode, done.stdout.splitlines()[-1]) == (1, last)
