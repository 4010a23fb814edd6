# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Sends the tests marked `uml` and `netns` where they belong, and lets tests import the whole hosts: see README.md."""

from __future__ import annotations

import os
import sys
from pathlib import Path
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    import pytest

sys.path[:0] = [str(Path(__file__).resolve().parent / folder) for folder in ("support", "hosts")]

import run_in_guest  # noqa: E402 - found by the line above
import unpacked_servers  # noqa: E402 - as above


def pytest_configure(config: pytest.Config) -> None:
    if "LAB" not in os.environ:
        unpacked_servers.mount()
    config.pluginmanager.register(run_in_guest.plugin(config), "lvs-lab")
