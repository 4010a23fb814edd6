# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a section, notes the machine and its load, and keeps the result in a file."""

from __future__ import annotations

import contextlib
import hashlib
import json
import os
import signal
import subprocess
import sys
import time
from dataclasses import asdict, dataclass
from pathlib import Path

from . import figures

BENCH = Path(__file__).resolve().parents[1]
ROOT = BENCH.parents[1]
PRODUCT = ("agent", "plugins", "roles", "playbooks")
QUIET = 0.2
"""The most cores that other programs use on a quiet machine."""
SAMPLES = 4
"""The most seconds to wait for quiet: the kernel removes the namespaces of a section after its end."""


class SectionError(Exception):
    """A program gave no figures."""


@dataclass(frozen=True)
class Setting:
    """What all sections of a page have in common. sources: a digest of the product's files."""

    machine: str
    software: str
    sources: str


@dataclass(frozen=True)
class Result:
    """other_load: the cores in use just before or just after it, whichever is more."""

    setting: Setting
    command: str
    date: str
    seconds: float
    other_load: float
    output: str

    @property
    def is_quiet(self) -> bool:
        return self.other_load <= QUIET


def _ask(*command: str) -> str:
    done = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=True)
    return (done.stdout or done.stderr).strip()


def describe_pythons() -> str:
    """Some sections run the agent from the checkout, and so with this program's Python."""
    system, own = _ask("/usr/bin/python3", "-V"), _ask(sys.executable, "-V")
    return system if own == system else f"{own} ({system} where the agent runs as installed)"


def read_setting() -> Setting:
    lines = Path("/proc/cpuinfo").read_text().splitlines()
    model = next((line.partition(":")[2].strip() for line in lines if line.startswith("model name")), "")
    memory = os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE") / 2**30
    software = (
        f"Linux {os.uname().release}",
        describe_pythons(),
        "keepalived " + _ask("keepalived", "-v").split()[1].lstrip("v"),
        "HAProxy " + _ask("haproxy", "-v").split()[2].partition("-")[0],
    )
    digest = hashlib.sha256()
    for path in sorted(path for folder in PRODUCT for path in (ROOT / folder).rglob("*")):
        if path.is_file() and path.suffix != ".pyc":
            digest.update(path.read_bytes())
    machine = f"{model or os.uname().machine}, {os.cpu_count()} cores, {memory:.0f} GB"
    return Setting(machine, ", ".join(software), digest.hexdigest())


def _read_idle_time() -> float:
    words = Path("/proc/stat").read_text().split()
    return (int(words[4]) + int(words[5])) / os.sysconf("SC_CLK_TCK")  # idle and iowait


def measure_load() -> float:
    """The cores in use now. The load average would still show the section before."""
    for _sample in range(SAMPLES):
        begin, idle = time.monotonic(), _read_idle_time()
        time.sleep(1)
        load = max(0.0, os.cpu_count() - (_read_idle_time() - idle) / (time.monotonic() - begin))
        if load <= QUIET:
            break
    return load


def run(setting: Setting, command: str, limit: float, log: Path) -> Result:
    """Run a program of tests/bench for at most `limit` seconds. Raises SectionError."""
    program, *words = command.split()
    before, begin = measure_load(), time.monotonic()
    with log.open("wb") as file:
        process = subprocess.Popen(
            [sys.executable, str(BENCH / program), *words],
            cwd=ROOT, stdin=subprocess.DEVNULL, stdout=file, stderr=file, start_new_session=True,
        )  # fmt: skip
    try:
        status = process.wait(limit)
    except subprocess.TimeoutExpired:
        raise SectionError(f"no end within {limit:.0f} s") from None
    finally:
        _end(process)
    seconds, output = time.monotonic() - begin, log.read_text(errors="replace")
    if status or not figures.find_tables(output):
        raise SectionError(f"exit status {status}" if status else "it printed no table")
    return Result(setting, command, time.strftime("%Y-%m-%d"), seconds, max(before, measure_load()), output)


def _end(process: subprocess.Popen) -> None:
    """Let it clean up, if it still runs. Its namespaces and guests end with it."""
    for number in (signal.SIGINT, signal.SIGKILL):
        if process.poll() is None:
            os.killpg(process.pid, number)
            with contextlib.suppress(subprocess.TimeoutExpired):
                process.wait(5)


def save(result: Result, path: Path) -> None:
    new = path.with_suffix(".new")
    new.write_text(json.dumps(asdict(result), indent=1))
    new.replace(path)


def load(path: Path, setting: Setting, command: str) -> Result | None:
    """The kept result, unless it is of another machine, product or command."""
    try:
        fields = json.loads(path.read_text())
        result = Result(**{**fields, "setting": Setting(**fields["setting"])})
    except (FileNotFoundError, ValueError, TypeError, KeyError):
        return None
    return result if (result.setting, result.command) == (setting, command) else None
