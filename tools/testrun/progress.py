# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Saves the results of the jobs that passed, so that a later run repeats only those whose inputs have changed."""

from __future__ import annotations

import json
from typing import TYPE_CHECKING

from . import OUTPUT
from .inputs import Inputs
from .needs import list_unmet
from .results import FLAKY, PASSED, Result, Results

if TYPE_CHECKING:
    from pathlib import Path

    from .jobs import Job
    from .tiers import Suite


class Progress:
    """The saved results for the inputs as they are when the run starts. Without git nothing is saved."""

    def __init__(self, suite: Suite) -> None:
        self.inputs = None if list_unmet(["git"]) else Inputs(suite)

    def load(self, job: Job) -> Results | None:
        """Return the job's results if all its tests have passed on these inputs."""
        try:
            digest, results = json.loads(_locate(job).read_text())
        except (FileNotFoundError, ValueError):
            return None
        if self.inputs is None or digest != self.inputs.identify(job):
            return None
        return {name: Result(*fields) for name, fields in results.items()}

    def save(self, job: Job, results: Results) -> None:
        """Save the results if every test has passed, and nobody has edited the job's inputs during the run."""
        self.forget(job)
        has_passed = all(result.outcome in (PASSED, FLAKY) for result in results.values())
        if has_passed and self.inputs and self.inputs.are_untouched(job):
            _locate(job).write_text(json.dumps([self.inputs.identify(job), results]))

    def forget(self, job: Job) -> None:
        """Make the next run repeat the job."""
        _locate(job).unlink(missing_ok=True)


def _locate(job: Job) -> Path:
    return OUTPUT / f"{job.stem}.passed"
