# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""`python -m parity [ROW...]`, from tests/, as root: README.md."""

from __future__ import annotations

import argparse
import os
import sys
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor, as_completed
from pathlib import Path

from . import ROOT, guest, page, saved
from .engine import ENGINES
from .play import Played, play, verdict
from .rows import FILES, ROWS

LIMIT = 3600  # s for everything
GUESTS = 2


def private(module: str = "parity") -> None:
    """Become the same program in namespaces of its own; does not return."""
    sys.path.append(str(ROOT / "tests" / "lab" / "support"))
    from run_in_guest import PRIVATE

    command = ["setpriv", "--pdeathsig", "KILL", "timeout", "-s", "KILL", str(LIMIT)]
    command += ["setpriv", "--pdeathsig", "KILL", "unshare", "--net", "--mount", "--pid", "--fork"]
    command += ["--kill-child=KILL", "--mount-proc", "--propagation", "private"]
    command += ["sh", "-c", PRIVATE, "sh", sys.executable, "-m", module, *sys.argv[1:]]
    os.environ.update(LAB="netns")
    os.chdir(ROOT / "tests")
    os.execvp(command[0], command)


def print_result(played: Played, *, everything: bool) -> bool:
    """Print what became of a row; True when it is as the row says."""
    row = ROWS[played.row]
    problems = verdict(row, played)
    lines = [f"{'WRONG' if problems else 'ok   '} {row.name}: {row.what}", *filter(None, [problems])]
    if everything:
        lines += [
            f"  {ENGINES[name].title} | {step!r} | {snapshot}"
            for name, snapshots in played.seen.items()
            for step, snapshot in zip(row.play, snapshots)
        ]
        lines += played.logs.values()
    print("\n".join(lines), flush=True)
    return not problems


def main(arguments: Sequence[str]) -> int:
    """The program; 0 when every row is as it says."""
    parser = argparse.ArgumentParser(prog="parity", description="what happens to a director, on keepalived and ours")
    parser.add_argument("rows", nargs="*", metavar="ROW", help="names of rows, or of files of them; all unless given")
    parser.add_argument("--engines", default=",".join(ENGINES), help="which of them play")
    parser.add_argument("--at-once", type=int, default=8, help="rows at the same time")
    parser.add_argument("--once", action="store_true", help="what surprises is not looked at again")
    parser.add_argument("--seen", action="store_true", help="print all that was seen, and the agent's log")
    parser.add_argument("--page", type=Path, help="write the page there, of all rows as they were seen last")
    options = parser.parse_args(arguments)
    names = [name for word in options.rows or FILES for name in FILES.get(word, (word,))]
    if unknown := [name for name in names if name not in ROWS]:
        parser.error(f"no such row: {' '.join(unknown)}")
    if "LAB" not in os.environ:
        private()
    guest.prepare()
    engines = tuple(options.engines.split(","))
    rows = [ROWS[name] for name in names]
    far = [row for row in rows if guest.wanted(row)]
    again = not options.once
    right = True
    with ThreadPoolExecutor(options.at_once) as pool, ThreadPoolExecutor(GUESTS) as guests:
        jobs = [guests.submit(guest.play, far[at::GUESTS], engines, again=again) for at in range(min(GUESTS, len(far)))]
        jobs += [pool.submit(lambda row: [play(row, engines, again=again)], row) for row in rows if row not in far]
        for job in as_completed(jobs):
            for played in job.result():
                saved.save(played)
                right &= print_result(played, everything=options.seen)
    if options.page:
        options.page.write_text(page.render(saved.load(ROWS)))
    return int(not right)


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
