# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The code of tools/run-tests.

tiers.py reads tests/tiers.yml, and jobs.py divides the chosen tests into jobs of one pytest each. pool.py runs them,
each under sandbox.py. Within pytest, plugin.py selects the tests by tier and by what the machine has.
progress.py saves the jobs that passed, under a digest of what inputs.py finds that they read.
"""

from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
OUTPUT = ROOT / ".cache" / "tests"
"""Holds the log, the JUnit file and the saved results of each job."""
