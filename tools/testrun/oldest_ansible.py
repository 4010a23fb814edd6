# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lets a test run a play with the oldest supported ansible-core, which `tools/setup venv216` installs."""

from __future__ import annotations

import sys

import pytest

from . import ROOT

OLDEST_PROGRAMS = ROOT / ".venv216/bin"
"""It has ansible-runner too."""
needs_oldest_ansible = pytest.mark.needs("ansible2.16")
"""The mark of each test that asks for it. The tier of such a test is ci or all."""


def build_playbook_command(*, oldest: bool = False) -> list[str]:
    """Return the words that start ansible-playbook: the oldest supported one, or that of the tests' environment."""
    python = OLDEST_PROGRAMS / "python" if oldest else sys.executable
    return [str(python), "-m", "ansible", "playbook"]
