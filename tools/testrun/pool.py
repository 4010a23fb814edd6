# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs jobs as processes, as many at a time as their lanes allow."""

from __future__ import annotations

import contextlib
import os
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Sequence
from pathlib import Path

from . import OUTPUT, ROOT
from .jobs import Job, choose_next
from .needs import list_unmet
from .results import FAILED, MACHINE, Result, Results, is_green, read_results, summarize
from .tiers import TIERS

POLL_SECONDS = 0.05
GUEST_KERNEL = "LVS_LAB_GUEST_KERNEL"
MOST_PROCESSORS = 8
"""More jobs than for these would be limited by memory and by the slowest job."""


class RunningJob:
    """A job's process, its temporary directory and its output files."""

    def __init__(self, job: Job, suffix: str) -> None:
        self.job = job
        self.name = f"{job.stem}{suffix}"
        self.log = OUTPUT / f"{self.name}-{os.getpid()}.log"  # another run may have the same job
        self.junit = self.log.with_suffix(".xml")
        self.differences = self.log.with_suffix(".differences")
        self.junit.unlink(missing_ok=True)
        self.differences.write_text("the machine was not compared, because the sandbox died")
        self.temporary = tempfile.TemporaryDirectory(prefix="lvs-")
        self.is_isolated = not list_unmet(["namespaces"])
        self.started = time.monotonic()
        self.cpu_seconds = 0.0
        with open(self.log, "wb") as log:
            # Linux may divide CPU time by sessions first. In one session, all jobs would get less than one guest.
            self.process = subprocess.Popen(
                [*self._make_sandbox_command(), *self._make_pytest_command()],
                cwd=ROOT / "tools",
                env=dict(os.environ, **{GUEST_KERNEL: job.kernel}),
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
                start_new_session=True,
            )

    def _make_sandbox_command(self) -> list[str]:
        command = [sys.executable, "-m", "testrun.sandbox"]
        if self.is_isolated:
            command += ["--isolate", "files" if self.job.part.downloads else "network"]
        command += [self.temporary.name, str(self.differences)]
        if self.job.lane == "background" and self.job.tiers != TIERS[:1]:  # `make test` would wait for it in the end
            command.append(str(ROOT / "tools" / "low-priority"))
        return command

    def _make_pytest_command(self) -> list[str]:
        python = str(ROOT / self.job.environment / "bin" / "python")
        options = ["-q", f"--junitxml={self.junit}", "-o", "junit_family=xunit1", f"--tiers={','.join(self.job.tiers)}"]
        options += [f"--ignore={path}" for path in self.job.excluded]
        if self.is_isolated:  # tests find their processes by a path, which must not be the same in another job's /tmp
            options.append(f"--basetemp=/tmp/{Path(self.temporary.name).name}")
        if self.job.is_lab:  # without the profile of hypothesis, whose import would take a third of pytest's start
            options += ["-o", "addopts=-ra --strict-markers -p no:cacheprovider -p no:xdist"]
        if self.job.part.prints_measurements:
            options.append("-raP")
        if unmet := list_unmet(self.job.needs):
            python = sys.executable  # the job's own environment may be what is missing
            options.append(f"--unmet={unmet[0]}")
        return [python, "-m", "pytest", *options, self.job.path]

    def has_exited(self) -> bool:
        """Reap the process if it has exited. Only then is its CPU time added to that of our children."""
        before = os.times()
        status = self.process.poll()
        after = os.times()
        self.cpu_seconds += after.children_user + after.children_system - before.children_user - before.children_system
        return status is not None

    def finish(self) -> Results:
        """Read the results after the process has exited, and print how the job went."""
        results = read_results(self.junit, self.process.returncode)
        if differences := self.differences.read_text():
            results[MACHINE] = Result(FAILED, differences)
        if self.job.part.prints_measurements or not is_green(results):
            print(self.log.read_text(errors="replace"), differences, sep="")
        cpu = "" if self.job.is_lab else f"; {self.cpu_seconds:.0f} s of CPU"  # a killed guest is not counted
        print(f"{time.monotonic() - self.started:4.0f} s  {self.job.title}: {summarize(results.values())}{cpu}")
        return results

    def close(self) -> None:
        """Remove the temporary directory, and give the output files their final names."""
        self.temporary.cleanup()
        self.differences.unlink(missing_ok=True)
        for path in (self.log, self.junit):
            if path.exists():
                path.replace(OUTPUT / f"{self.name}{path.suffix}")


def run_jobs(jobs: Sequence[Job], record: Callable[[Job, Results], None], suffix: str = "") -> None:
    """Run the jobs, and call `record` as each one finishes. suffix: for the names of the output files.

    After an interrupt or an error, wait until the running jobs have stopped their guests.
    """
    waiting = list(jobs)
    running: list[RunningJob] = []
    processors = min(len(os.sched_getaffinity(0)), MOST_PROCESSORS)
    try:
        while waiting or running:
            while job := choose_next(waiting, [run.job for run in running], processors):
                waiting.remove(job)
                running.append(RunningJob(job, suffix))
            while not (exited := [run for run in running if run.has_exited()]):
                time.sleep(POLL_SECONDS)
            for run in exited:
                record(run.job, run.finish())
                run.close()
                running.remove(run)
    finally:
        for run in running:
            run.process.send_signal(signal.SIGINT)
        for run in running:
            _wait_for_exit(run)
            run.close()


def _wait_for_exit(run: RunningJob) -> None:
    """A further interrupt makes the sandbox kill the job, but does not prevent the cleanup."""
    while run.process.poll() is None:
        try:
            with contextlib.suppress(OSError):  # the terminal or the pipe may be gone
                print(f"waiting for {run.job.title}; another interrupt kills it")
            run.process.wait()
        except KeyboardInterrupt:
            run.process.send_signal(signal.SIGINT)
