# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Saves the results of the jobs that passed, so that a later run on the same sources can continue after them."""

from __future__ import annotations

import hashlib
import json
import os
import subprocess
from typing import TYPE_CHECKING

from . import OUTPUT, ROOT
from .needs import list_unmet
from .results import FLAKY, PASSED, Result, Results

if TYPE_CHECKING:
    from pathlib import Path

    from .jobs import Job

SETTINGS = (
    *("LVS_LAB_", "LVS_SEED", "LVS_HOURS", "CHAOS_", "LEDGER_", "LDIRECTORD_FILES"),
    *("BUSY_PROCESSES", "CASES", "RESTARTS", "ROUTED", "PYTEST_ADDOPTS"),
)
"""The variables that change what tests do begin with these."""


def identify_sources() -> str | None:
    """Return a digest of the commit, the uncommitted changes and the tests' settings; None without git."""
    if list_unmet(["git"]):
        return None

    def run_git(*words: str) -> bytes:
        return subprocess.run(["git", *words], cwd=ROOT, stdout=subprocess.PIPE, check=True).stdout

    digest = hashlib.sha256(run_git("rev-parse", "HEAD") + run_git("diff-index", "--patch", "--binary", "HEAD"))
    for name in run_git("ls-files", "-z", "--others", "--exclude-standard").split(b"\0"):
        path = ROOT / os.fsdecode(name)
        if path.is_file():
            digest.update(name + path.read_bytes())
    digest.update(repr(sorted(item for item in os.environ.items() if item[0].startswith(SETTINGS))).encode())
    return digest.hexdigest()


class Progress:
    """The saved results for the sources as they are when the run starts."""

    def __init__(self) -> None:
        self.sources = identify_sources()

    def load(self, job: Job) -> Results | None:
        """Return the job's results if all its tests have passed on these sources."""
        try:
            sources, results = json.loads(_locate(job).read_text())
        except (FileNotFoundError, ValueError):
            return None
        if sources != self.sources:
            return None
        return {name: Result(*fields) for name, fields in results.items()}

    def save(self, job: Job, results: Results) -> None:
        """Save the results if every test has passed, and the sources are still the same."""
        self.forget(job)
        has_passed = all(result.outcome in (PASSED, FLAKY) for result in results.values())
        if has_passed and self.sources and self.sources == identify_sources():
            _locate(job).write_text(json.dumps([self.sources, results]))

    def forget(self, job: Job) -> None:
        """Make the next run repeat the job."""
        _locate(job).unlink(missing_ok=True)


def _locate(job: Job) -> Path:
    return OUTPUT / f"{job.stem}.passed"
