# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The notify scripts and FIFOs of one process: starts them, follows reloads, and lists their failures.

A subject is what scripts notify of, such as "instance VI_1". Its name is also the name of its queue (queues.py).
"""

from __future__ import annotations

import itertools
from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING, Any, Callable

from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import Finding, make_finding

from .job import Job, Report
from .pipe import Pipe, PipeSettings

if TYPE_CHECKING:
    from .mail import Mail


@dataclass
class _Run:
    """The run of a script for the present state of its subject."""

    program: str
    failure: str = ""


class Notifier:
    """`start` sends a job to the helper without waiting."""

    def __init__(self, start: Callable[[Job], None]) -> None:
        self.pipes: dict[str, Pipe] = {}
        """By path."""
        self._start = start
        self._numbers = itertools.count(1)
        self._keywords: Mapping[str, Collection[str]] = {}
        self._added: set[str] = set()  # subjects that the last reload added, until their first script
        self._removed: set[str] = set()  # subjects that the last reload removed, until the helper is told
        self._latest: dict[str, dict[str, int]] = {}  # job numbers by subject and keyword
        self._runs: dict[int, _Run] = {}  # by job number

    def configure_pipes(self, pipes: Iterable[PipeSettings]) -> None:
        """Use these FIFOs and readers from now on."""
        wanted: dict[str, PipeSettings] = {}
        for settings in pipes:
            if settings.path not in wanted or wanted[settings.path].reader is None:
                wanted[settings.path] = settings
        for path in self.pipes.keys() - wanted.keys():
            self.pipes[path].stop_reader()
            self.pipes.pop(path).close()
        for path, settings in wanted.items():
            if path in self.pipes:
                self.pipes[path].configure(settings)
            else:
                self.pipes[path] = Pipe(settings, self._start_numbered)

    def configure_subjects(self, keywords: Mapping[str, Collection[str]]) -> None:
        """Take the script keywords of each subject. Notify of removed subjects before any added one."""
        self._added = keywords.keys() - self._keywords.keys()
        self._removed = self._keywords.keys() - keywords.keys()
        self._keywords = keywords
        for subject, numbers in list(self._latest.items()):
            self.forget(subject, numbers.keys() - keywords.get(subject, ()))

    def rename_subjects(self, names: Mapping[str, str]) -> None:
        """Keep the failures of renamed subjects. names: the new name by the old one."""
        moved = {new: self._latest.pop(old) for old, new in names.items() if old in self._latest}
        for subject, numbers in moved.items():
            self.forget(subject)
            self._latest[subject] = numbers

    def run(self, subject: str, keyword: str, job: Job) -> None:
        """Run a script after the earlier scripts of its subject."""
        is_added = subject in self._added
        if is_added:
            self._added.remove(subject)
            for removed in sorted(self._removed):
                self._start(Job((), queue=removed, retires=True))
            self._removed.clear()
        self.forget(subject, (keyword,))
        number = self._start_numbered(replace(job, queue=subject, keyword=keyword, after_retired=is_added))
        if subject in self._keywords:
            self._latest.setdefault(subject, {})[keyword] = number
            self._runs[number] = _Run(job.argv[0])

    def forget(self, subject: str, keywords: Iterable[str] | None = None) -> None:
        """Forget the results of a subject's scripts, by default of all, because its state has changed."""
        numbers = self._latest.get(subject, {})
        if keywords is None:
            keywords = list(numbers)
        for keyword in keywords:
            if keyword in numbers:
                del self._runs[numbers.pop(keyword)]
        if not numbers:
            self._latest.pop(subject, None)

    def write(self, line: str) -> None:
        """Write a line to all FIFOs."""
        for pipe in self.pipes.values():
            pipe.write(line)

    def send_mail(self, mail: Mail | None) -> None:
        """Have the helper send a mail, if there is one."""
        if mail is not None:
            self._start(Job((), mail=mail))

    def on_report(self, report: Report) -> None:
        """Take the helper's news about a notify script or a reader."""
        if report.number in self._runs:
            self._runs[report.number].failure = report.failure
        for pipe in self.pipes.values():
            pipe.on_report(report)

    def on_helper_replaced(self) -> None:
        """Replace the readers that the previous helper had started."""
        for pipe in self.pipes.values():
            pipe.on_helper_replaced()

    def supervise(self) -> None:
        """Keep the FIFOs and their readers working. Call this once a second."""
        for pipe in self.pipes.values():
            pipe.supervise()

    def status(self) -> list[Any]:
        """The FIFOs, ready for JSON."""
        return [{"path": path, "dropped": pipe.fifo.dropped} for path, pipe in self.pipes.items()]

    def list_problems(self) -> list[Finding]:
        """List the failed FIFOs, and the scripts that failed for the present state of their subjects."""
        problems = [problem for pipe in self.pipes.values() for problem in pipe.list_problems()]
        for subject, numbers in self._latest.items():
            for keyword, number in numbers.items():
                run = self._runs[number]
                if run.failure:
                    text = f"{subject}: {keyword} {run.program} {run.failure}; run it by hand to see why"
                    problems.append(make_finding("notify-script-failed", subject.partition(" ")[2], text))
        return problems

    def close(self) -> None:
        """Close all FIFOs."""
        for pipe in self.pipes.values():
            pipe.close()
        self.pipes.clear()

    def _start_numbered(self, job: Job) -> int:
        number = next(self._numbers)
        self._start(replace(job, number=number))
        return number
