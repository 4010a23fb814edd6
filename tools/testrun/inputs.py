# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the files on which the result of a job depends. In doubt a file counts: that only costs a repeated job.

Pure tests read the whole checkout, because they check its pages and its rules. A lab file reads the product, the tools
and the tests' data. Of the tests' Python files it reads those that it names, directly or through others. It reads the
pages only if one of those files names a page or packs the checkout.
"""

from __future__ import annotations

import contextlib
import hashlib
import os
import re
import subprocess
from collections import defaultdict
from typing import TYPE_CHECKING

from . import ROOT
from .tiers import FILE, is_within

if TYPE_CHECKING:
    from .jobs import Job
    from .tiers import Suite

SETTINGS = (
    *("LVS_LAB_", "LVS_SEED", "LVS_HOURS", "LVS_DRAIN_", "CHAOS_", "LEDGER_", "LDIRECTORD_FILES"),
    *("BUSY_PROCESSES", "CASES", "RESTARTS", "ROUTED", "PYTEST_ADDOPTS"),
)
"""The variables that change what tests do begin with these."""
PAGES = re.compile(r"(docs|changelogs|\.github)/.*|[^/]*\.(md|rst)|tests/lab/README\.md")
PACKAGES = ("bench", "conformance", "parity", "scenarios")
"""The directories of tests/ that others import by name. Each counts as a whole."""
LAB_PATH = ("tests/lab/support", "tests/lab/hosts")
NAMES_MODULE = re.compile(r"""(?:from \.*|import |-m"?,? "?)(\w+)|(\w+)\.py["']""")
"""An import, also in a script that stands in a string; a module that is run; the name of a file at a string's end."""
READS_PAGES = re.compile(
    r"""["/]docs["/]|\.md["']|ansible-galaxy|build-deb|buildah|git\+|"git"|\bgit (clone|ls-files)"""
)


def _run_git(*words: str) -> str:
    return os.fsdecode(subprocess.run(["git", *words], cwd=ROOT, stdout=subprocess.PIPE, check=True).stdout)


def _read_stamps() -> dict[str, tuple[int, int]]:
    """Return the mode and the time of the last change of each file that git does not ignore."""
    stamps = {}
    for name in _run_git("ls-files", "-z", "--cached", "--others", "--exclude-standard").split("\0"):
        with contextlib.suppress(FileNotFoundError):
            status = os.lstat(f"{ROOT}/{name}")
            stamps[name] = (status.st_mode, status.st_ctime_ns)
    return {name: stamp for name, stamp in stamps.items() if os.path.isfile(f"{ROOT}/{name}")}


def _is_test_module(name: str) -> bool:
    return name.startswith("tests/") and name.endswith(".py")


class Inputs:
    """The checkout as it is now."""

    def __init__(self, suite: Suite) -> None:
        self._suite = suite
        self._stamps = _read_stamps()
        self._commit = _run_git("rev-parse", "HEAD")
        self._digests: dict[str, str] = {}
        self._names: dict[str, set[str]] = {}
        """By Python file of the tests: the words that may name other modules."""
        self._modules: dict[str, list[str]] = defaultdict(list)
        """By such a word: the file of that name, or all files of that package."""
        self._page_readers: set[str] = set()
        for name in self._stamps:
            data = (ROOT / name).read_bytes()
            self._digests[name] = hashlib.sha256(data).hexdigest()
            if _is_test_module(name):
                self._index_module(name, data.decode(errors="replace"))

    def _index_module(self, name: str, text: str) -> None:
        self._names[name] = set(map("".join, NAMES_MODULE.findall(text))) - {"conftest"}
        if READS_PAGES.search(text):
            self._page_readers.add(name)
        _tests, top, *_rest = name.split("/")
        self._modules[os.path.basename(name).removesuffix(".py")].append(name)
        if top in PACKAGES:
            self._modules[top].append(name)

    def _find_modules(self, job: Job) -> set[str]:
        """Return the job's file, its conftest.py files, and all that they lead to."""
        waiting = [name for name in self._modules["conftest"] if is_within(job.path, os.path.dirname(name))]
        waiting += [name for name in self._names if is_within(name, job.path)]
        found = set()
        while waiting:
            if (name := waiting.pop()) not in found:
                found.add(name)
                waiting += [other for word in self._names[name] for other in self._resolve(word, name)]
        return found

    def _resolve(self, word: str, user: str) -> list[str]:
        """Many directories have a cluster.py. One in the lab's path, or beside its user, hides the others."""
        files = self._modules.get(word, [])
        near = [name for name in files if os.path.dirname(name) in (os.path.dirname(user), *LAB_PATH)]
        return near if near and word not in PACKAGES else files

    def _select(self, job: Job, names: set[str]) -> tuple[list[str], bool]:
        """Return the job's inputs among these files, and whether it may install the last commit."""
        modules = self._find_modules(job) if job.is_lab else set()
        if not job.is_lab or job.part.downloads:
            return sorted(names), True
        reads_pages = not modules.isdisjoint(self._page_readers)
        unread = {name for name in names if _is_test_module(name)} - modules
        unread.add(FILE)  # only the job's own entries count
        if not reads_pages:
            unread.update(filter(PAGES.fullmatch, names))
        return sorted(names - unread), reads_pages

    def identify(self, job: Job) -> str:
        """Return a digest of the job's inputs and settings."""
        names, reads_commit = self._select(job, set(self._stamps))
        facts = (
            [(name, self._stamps[name][0], self._digests[name]) for name in names],
            self._commit if reads_commit else "",
            (job, self._suite.list_patterns(job.path)),
            sorted(item for item in os.environ.items() if item[0].startswith(SETTINGS)),
        )
        return hashlib.sha256(repr(facts).encode()).hexdigest()

    def are_untouched(self, job: Job) -> bool:
        """True if none of the job's inputs was changed, added or removed since this object was made."""
        changed = {name for name, _stamp in self._stamps.items() ^ _read_stamps().items()}
        return not self._select(job, changed)[0]
