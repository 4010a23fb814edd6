# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Settings for plays whose hosts are this machine."""

from __future__ import annotations

import sys
from pathlib import Path

import pytest

sys.path.append(str(Path(__file__).parents[1]))  # for the simulated directors
sys.path.append(str(Path(__file__).parents[1] / "unit"))  # for its sample clusters and inventories
sys.path.append(str(Path(__file__).parents[1] / "lab" / "support"))  # for pages.py, which reads the manual


@pytest.fixture(autouse=True)
def keep_modules_out_of_the_home_directory(monkeypatch, tmp_path_factory):
    """A local connection takes the home directory from /etc/passwd, and ignores HOME."""
    monkeypatch.setenv("ANSIBLE_REMOTE_TMP", str(tmp_path_factory.mktemp("modules")))
