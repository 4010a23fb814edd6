# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A checkout with the real test runner and a few tests."""

from __future__ import annotations

import os
import shutil
import signal
import subprocess
import sys

import pytest
import yaml

from testrun import ROOT

PARTS = {
    "unit": {"title": "pure tests", "paths": ["tests/unit"], "lane": "pure"},
    "scenarios": {"title": "simulations", "paths": ["tests/scenarios"], "lane": "background"},
    "lab": {"title": "real kernels", "paths": ["tests/lab"], "lane": "alone", "needs": ["ptrace"]},
}
PROBE = """#!/bin/sh
case $1 in
  namespaces|git) exec "${0%/*}/real-probe" "$1" ;;
  "$LACKS") echo "needs $1: it is missing"; exit 1 ;;
esac
"""
"""The lab tests of this checkout use no lab, so they run on any machine."""


class Checkout:
    def __init__(self, root):
        self.root = root
        self.temporary = root.with_name("temporary")
        self.temporary.mkdir()
        shutil.copytree(ROOT / "tools", root / "tools")
        shutil.copy(ROOT / "conftest.py", root)
        shutil.copy(ROOT / ".gitignore", root)
        (root / "tools/probe").rename(root / "tools/real-probe")
        self.write("tools/probe", PROBE)
        self.write("tools/setup", '#!/bin/sh\necho "setup: $*"\n')
        self.write(".venv/bin/python", f'#!/bin/sh\nexec {sys.executable} "$@"\n')
        self.write("tests/lab/uml/build-kernel", f"#!/bin/sh\necho {root}/.cache/built-kernel\n")
        self.write("pytest.ini", "")
        for directory in PARTS:
            self.write(f"tests/{directory}/test_good.py", "def test_good(): pass\n")
        self.declare_tiers({})

    def write(self, name, text):
        path = self.root / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
        path.chmod(0o755)

    def declare_tiers(self, tiers, **sections):
        self.write("tests/tiers.yml", yaml.safe_dump({"parts": PARTS, "tiers": tiers, **sections}, sort_keys=False))

    def commit(self):
        script = "git init -q; git add -A; git -c user.name=test -c user.email=test@example.org commit -q --allow-empty -m test"
        subprocess.run(["sh", "-ec", script], cwd=self.root, check=True)

    def start(self, *words, **variables):
        environment = {"PATH": os.environ["PATH"], "TMPDIR": str(self.temporary), "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"}
        return subprocess.Popen(
            [self.root / "tools/run-tests", *words],
            env=environment | variables,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL),  # noqa: PLW1509 - a background job ignores it
        )

    def run(self, *words, **variables):
        """Return the exit status and the last line. `output` has all lines."""
        with self.start(*words, **variables) as runner:
            self.output = runner.stdout.read()
        print(self.output)
        assert list(self.temporary.iterdir()) == []
        return runner.returncode, self.output.splitlines()[-1]


@pytest.fixture
def checkout(tmp_path):
    return Checkout(tmp_path / "checkout")
