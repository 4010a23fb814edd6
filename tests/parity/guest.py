# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Rows that need ip_vs: this same program plays them in a User Mode Linux guest and leaves there what it saw."""

from __future__ import annotations

import os
import subprocess
import sys
import tempfile
from collections.abc import Sequence
from pathlib import Path
from typing import TYPE_CHECKING

from . import ROOT, saved

if TYPE_CHECKING:
    from .play import Played
    from .row import Row

AT_ONCE = 2
"""Rows at the same time in one guest, which has one processor."""
LIMIT = 900


MODULES = ("ip_vs", "ip_vs_rr", "ip_vs_wrr", "ip_vs_wlc", "ip_vs_sh", "macvlan", "veth")


def prepare() -> None:
    """In a guest: its hosts have no way to the kernel's modules."""
    if os.environ.get("LAB") == "uml":
        subprocess.run(["modprobe", "-a", *MODULES], check=True)
    if not Path("/proc/sys/net/ipv6").is_dir():
        subprocess.run(["modprobe", "ipv6"], check=True)


def wanted(row: Row) -> bool:
    """True when the row cannot be played here."""
    return row.guest and os.environ.get("LAB") != "uml"


def play(rows: Sequence[Row], engines: Sequence[str], *, again: bool = True) -> list[Played]:
    """What was seen of these rows; what a guest does not come to before its time is over is the next one's."""
    played: list[Played] = []
    left = [row.name for row in rows]
    while left:
        results, last_words = _guest(left, engines, again=again)
        if not results:
            raise RuntimeError(f"{left} in a guest: {last_words}")
        played += results.values()
        left = [name for name in left if name not in results]
    return played


def _guest(names: Sequence[str], engines: Sequence[str], *, again: bool) -> tuple[dict[str, Played], str]:
    with tempfile.TemporaryDirectory() as out:
        command = [str(ROOT / "tests" / "lab" / "uml" / "uml-run"), "-t", str(LIMIT), "-m", "1500M", "-o", out]
        command += ["-C", str(ROOT / "tests"), "-e", "PARITY_SEEN", "--", sys.executable, "-m", "parity", *names]
        command += ["--engines", ",".join(engines), "--at-once", str(AT_ONCE), *([] if again else ["--once"])]
        environment = dict(os.environ, PARITY_SEEN="/out/seen")
        done = subprocess.run(
            command, env=environment, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False
        )
        results = saved.load(names, Path(out) / "seen")
    for each in results.values():
        saved.save(each)  # whatever becomes of the others
    return results, f"status {done.returncode}: {done.stdout[-3000:]}"
