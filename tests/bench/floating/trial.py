# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""One fault on a new site, and what is counted."""

from __future__ import annotations

import contextlib
import functools
import itertools
import multiprocessing
import os
import random
import time
from collections import Counter
from collections.abc import Iterator, Sequence
from concurrent.futures import ProcessPoolExecutor
from pathlib import Path
from typing import NamedTuple

from netns import private_state

from .clients import SESSION_TIME, Clients
from .faults import FAULTS
from .files import AGENT
from .site import Site

NICENESS = -10
"""Of all that a trial runs, so that other work on the machine does not make clients fail."""
LONGEST_PERIOD = 2.0
"""Seconds between two runs of keepalived's script. A fault begins at a random moment of them."""


class Result(NamedTuple):
    """total and lost: by workload. The two times are in seconds. problems: the codes in `status` at the end."""

    total: Counter[str]
    lost: Counter[str]
    moves: int
    without_holder: float
    with_two_holders: float
    problems: frozenset[str]
    log: str


def run_trials(trials: Sequence[tuple[str, str]], agent: tuple[str, ...], jobs: int) -> Iterator[Result]:
    """Yield the result of each (fault, engine). agent: its command. jobs: how many run at the same time.

    Each has a process of its own. In one process, their clients would wait so long for the interpreter that they fail.
    """
    faults, engines = zip(*trials)
    with private_state(), ProcessPoolExecutor(jobs, multiprocessing.get_context("fork"), _raise_priority) as pool:
        yield from pool.map(functools.partial(_run_trial, agent), faults, engines, itertools.count())


def _raise_priority() -> None:
    """Where the kernel shares the processors among sessions, a niceness counts only inside of one."""
    os.setsid()
    os.setpriority(os.PRIO_PROCESS, 0, NICENESS)
    with contextlib.suppress(OSError):
        Path("/proc/self/autogroup").write_text(str(NICENESS))


def _run_trial(agent: tuple[str, ...], name: str, engine: str, number: int) -> Result:
    fault = FAULTS[name]
    with Site(engine, fault.application, number) as site:
        site.start(agent, preempts=fault.preempts)
        fault.prepare(site)
        with Clients(site.client, fault.application) as clients:
            time.sleep(SESSION_TIME - LONGEST_PERIOD / 2 + random.uniform(0, LONGEST_PERIOD))
            first, began = len(site.samples) - 1, time.monotonic()
            fault.cause(site)
            time.sleep(max(0.0, began + fault.seconds - time.monotonic()))
            samples = site.samples[first:]
            running = [node for node in site.nodes if engine == AGENT and node.engine.poll() is None]
            problems = frozenset(code for node in running for code in node.list_problems())
        sole = [holders for _time, holders in samples if len(holders) == 1]
        moves = sum(before != after for before, after in zip(sole, sole[1:]))
        seconds: Counter[int] = Counter()
        for (start, holders), (end, _holders) in zip(samples, samples[1:]):
            seconds[len(holders)] += end - start
        return Result(clients.total, clients.lost, moves, seconds[0], seconds[2], problems, site.read_logs())
