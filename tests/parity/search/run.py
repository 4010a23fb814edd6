# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plays a case on both engines at the same time, up to the first difference that is not intended."""

from __future__ import annotations

import re
import socket
import threading
import time
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from dataclasses import dataclass, field
from typing import TYPE_CHECKING

from ..engine import AGENT, ENGINES, Engine
from ..look import NOT_A_STATE, Snapshot
from ..row import Row
from ..stage import CONF, STATES, Stage
from . import intended, table_cases, vrrp_cases, wire
from .compare import PASSING, Comparison, parse_notices

if TYPE_CHECKING:
    from .case import Case, Step

PATIENCE = 5.0
"""Seconds more without a change in which engines that differ may still agree. A second attempt waits twice as long."""
LIMIT = 60.0
"""Seconds after which a step is compared even if it does not settle."""
POLL = 0.5
INITIAL = re.compile("RS .* UP|VS .* DOWN")
"""The states that a reader of the FIFO assumes before the first notice."""
_STARTS = threading.Semaphore(5)
"""The start is most of a case's CPU time. With few starts at once, a busy machine has fewer cases under way."""


def generate(seed: int) -> Case:
    """Return the case of a seed. Every twentieth is about the IPVS table; it costs ten times the CPU."""
    return table_cases.generate(seed) if seed % 20 == 9 else vrrp_cases.Generator(seed).generate()


@dataclass
class Result:
    """What became of a case."""

    seed: int
    steps: int = 0
    """How many steps were played."""
    fault: str = ""
    """The events and the difference after them; empty if the case is clean."""
    intended: list[str] = field(default_factory=list)
    unconfirmed: str = ""
    """The fault of a first attempt, if the second was clean."""
    logs: str = ""


class Side:
    """One engine with its hosts, which `stack` removes."""

    def __init__(self, case: Case, engine: Engine, stack: ExitStack) -> None:
        row = Row(str(case.seed), "", "", files=case.files)
        self.stage = Stage(row, engine, ("ipvs",) if case.guest else ("addresses", "routes", "rules", "links"))
        stack.callback(self.stage.close)
        self._adverts = wire.Adverts(self.stage.lan)
        stack.enter_context(self._adverts.socket)
        if case.guest:  # the real servers: the kernel completes the handshakes of the checks
            server = stack.enter_context(wire.open_socket(self.stage.lan, socket.AF_INET, socket.SOCK_STREAM))
            server.bind(("", 80))
            server.listen(4096)

    def perform(self, step: Step) -> None:
        """Write the file of a step, and run its commands."""
        self.stage.director.write(CONF, STATES + step.conf)
        self.stage.step(step.commands)

    def read_pulse(self) -> tuple[object, ...]:
        """Return something cheap that changes whenever anything changes."""
        director = self.stage.director
        notices = [NOT_A_STATE.sub("", director.read(name)) for name in ("states", "calls")]
        return notices, self.stage.watch.pulse()[2:], self._adverts.read()

    def observe(self) -> Snapshot:
        """Return the ledger's aspects, the adverts, and as `final` the last notice of each subject."""
        snapshot = self.stage.snapshot()
        snapshot["adverts"] = self._adverts.read()
        snapshot["links"] = [re.sub(r"@if\d+", "", line) for line in snapshot.get("links", [])]
        # Which VIP the kernel promotes depends on which instance was a moment earlier.
        snapshot["addresses"] = sorted(line.replace(" secondary", "") for line in snapshot.get("addresses", []))
        by_subject = sorted(parse_notices(snapshot.get("states", [])), key=lambda notice: notice[0])
        snapshot["states"] = [" ".join(notice) for notice in by_subject]
        # keepalived runs scripts side by side, so only its FIFO has an order.
        snapshot["calls"] = sorted(" ".join(notice) for notice in parse_notices(snapshot.get("calls", [])))
        final = dict(parse_notices(NOT_A_STATE.sub("", self.stage.director.read("states")).splitlines()))
        lines = (" ".join(notice) for notice in final.items())
        snapshot["final"] = sorted(line for line in lines if not INITIAL.fullmatch(line))
        return snapshot


def _settle(
    sides: Sequence[Side], steps: Sequence[Step], patience: float, ignored: Sequence[str] = ()
) -> tuple[Comparison, list[str]]:
    """Wait until nothing changes and the engines agree, or no longer will. Return what differs, and what is intended."""
    begin = changed = time.monotonic()
    pulses, compared = None, None
    while True:
        time.sleep(POLL)
        now = time.monotonic()
        fresh = [side.read_pulse() for side in sides]
        if fresh != pulses:
            pulses, changed = fresh, now
        is_over = now - begin > LIMIT or now - changed > steps[-1].quiet + patience
        if is_over or (now - changed >= steps[-1].quiet and compared != changed):
            compared = changed
            seen = Comparison(steps, *(side.observe() for side in sides))
            seen.drop(ignored)
            names = intended.remove_intended(seen)
            if is_over or not seen.list_differences():
                return seen, names


def _restart_keepalived(sides: Sequence[Side], steps: Sequence[Step], patience: float) -> Comparison:
    """Restart keepalived, and return what then differs in the state of the hosts."""
    start = steps[0].commands.splitlines()[-1]
    sides[0].stage.step(f"stop; {start}")
    seen, _names = _settle(sides, steps, patience, sorted(PASSING))
    return seen


def _play_once(case: Case, agent: Engine, patience: float) -> Result:
    result = Result(case.seed)
    with ExitStack() as stack, ThreadPoolExecutor(2) as pool:
        with _STARTS:
            sides = [Side(case, engine, stack) for engine in (ENGINES["debian12"], agent)]
            list(pool.map(Side.perform, sides, [case.steps[0]] * 2))
        for step in case.steps:
            if result.steps:
                list(pool.map(Side.perform, sides, [step] * 2))
            result.steps += 1
            steps = case.steps[: result.steps]
            events = [played.title for played in steps]
            seen, names = _settle(sides, steps, patience)
            result.intended += names
            if name := intended.find_keepalived_fault(seen):
                result.intended.append(name)
                result.logs += f"keepalived was restarted after {step.title}:\n{seen.describe()}\n"
                events.append(f"keepalived is restarted ({name})")
                seen = _restart_keepalived(sides, steps, patience)
            if seen.list_differences() or (step is not case.steps[-1] and seen.agent.get("status")):
                result.fault = "".join(f"  {event}\n" for event in events)
                result.fault += seen.describe() or "    both engines have exited"
                break
        result.logs += "\n".join([step.conf, *(side.stage.log() for side in sides)])
    return result


def play(case: Case, agent: Engine = ENGINES[AGENT], *, again: bool = True) -> Result:
    """Play a case. A busy machine can cause a difference, so with `again` a fault has to show in two attempts."""
    first = _play_once(case, agent, PATIENCE)
    if not (first.fault and again):
        return first
    second = _play_once(case, agent, 2 * PATIENCE)
    if not second.fault:
        second.unconfirmed = first.fault
    return second
