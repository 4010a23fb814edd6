# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every command of docs/tutorial.md, in its order: `make plays`. Tests follow one another; `-s` shows the output."""

from __future__ import annotations

import os
import re
import subprocess
import tempfile
from pathlib import Path

import pages
import pytest
from netns import wait

pytestmark = pytest.mark.hosts
READ_ONLY = ("lvs-agent status", "lvs-agent doctor")
"""The page tells the reader to wait for the results of these commands, so the test repeats them."""
EXPECTED = {
    # (step, part of a command): (exit status, pattern in its output). Every other command must succeed.
    (1, "lab-up"): (0, "4 hosts up"),
    (2, "cluster.site"): (0, "the cluster serves"),
    (2, "curl"): (0, r"\A(r[12]\b.*\n){6}\Z"),
    (2, "status"): (0, "MASTER  for"),
    (3, "curl"): (0, r"\Ar[12]"),
    (3, "d2 lvs-agent status"): (0, r"(?s)\n! .*MASTER  for"),
    (3, "d1 lvs-agent status"): (0, "MASTER  for"),
    (4, "cluster.site"): (2, r"d2 +: .* failed=1"),
    (4, "curl"): (0, r"\Ar[12]"),
    (5, "lvs-agent drain"): (0, r"192\.168\.140\.137"),
    (5, "curl"): (0, r"\A(r2\b.*\n){6}\Z"),
    (6, "cluster.site"): (0, "the cluster serves"),
    (6, "cluster.rollback"): (0, "the cluster serves"),
    (7, "doctor"): (1, "server-down"),
    (7, "cluster.verify"): (0, "the cluster serves"),
}


def list_commands():
    """Return each command with the number of its step. A file of the page becomes a command that writes it."""
    commands = []
    for step, section in enumerate(pages.read("tutorial").split("\n## ")):
        for _indent, _fence, language, body in pages.FENCE.findall(section):
            if language == "yaml":
                name = body.split()[1]
                commands.append((step, f"cat >{name} <<'END'\n{body}END"))
            elif not language:
                commands += [(step, line) for line in body.splitlines()]
    return commands


COMMANDS = list_commands()


class Shell:
    """The reader's shell. Its lab has a folder of its own, so that one in the checkout goes on running."""

    def __init__(self, folder):
        self.folder = folder
        self.settings = []
        self.results = {}
        self.environment = {name: value for name, value in os.environ.items() if not name.startswith("ANSIBLE")}
        self.environment["LVS_LAB"] = str(folder)

    def type(self, command):
        # The test runner has done the set-up, and leaves the test no network for it.
        line = command.replace("make ", "make -o setup ").replace(".cache/lab", str(self.folder))
        result = subprocess.run(
            ["bash", "-ec", "\n".join([*self.settings, line])], cwd=pages.ROOT, env=self.environment, timeout=900,
            stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False,
        )  # fmt: skip
        if line.startswith(("export ", "cd ")):
            self.settings.append(line)
        self.results.setdefault(command, []).append(result.stdout)
        return result


@pytest.fixture(scope="module")
def shell():
    with tempfile.TemporaryDirectory() as folder:
        shell = Shell(Path(folder, "lab"))
        yield shell
        shell.type(f"{pages.ROOT}/tests/lab/hosts/lab down")


def find_expected(step, command):
    for (number, part), expected in EXPECTED.items():
        if number == step and part in command:
            return expected
    return 0, ""


@pytest.mark.parametrize(("step", "part"), EXPECTED)
def test_the_page_has_the_command(step, part):
    assert any(number == step and part in command for number, command in COMMANDS)


@pytest.mark.parametrize(("step", "command"), COMMANDS, ids=lambda value: str(value).splitlines()[0])
def test_a_command_does_what_the_page_says(shell, step, command):
    status, pattern = find_expected(step, command)
    if command.endswith(READ_ONLY):
        wait(lambda: re.search(pattern, shell.type(command).stdout), 20, 1)
    result = shell.type(command)
    print(f"\n$ {command}\n{result.stdout}")
    assert result.returncode == status
    assert re.search(pattern, result.stdout)


def test_the_rollback_ends_the_sticky_sessions(shell):
    before, after = shell.results["lab shell d1 lvs-agent ipvs"]
    assert "persistent 600" in before
    assert "persistent" not in after
