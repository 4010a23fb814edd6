# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measure each section that has no result yet, and renew the tables and the chart of tests/bench/results.md.

    make bench [BENCH="OPTION... SECTION..."]

Results and logs stay in .cache/bench, so that an interrupted run continues. A result counts while the machine, the
product's files and the section's command are the same. If a section has failed or the machine was busy, the page goes to
build/bench instead and the exit status is 1; the next run repeats these sections.
"""

from __future__ import annotations

import argparse
import signal
import sys
from dataclasses import replace
from typing import TYPE_CHECKING

from . import chart, page, runs
from .figures import Target
from .sections import SECTIONS, Section

if TYPE_CHECKING:
    from pathlib import Path

PATIENCE = 4
"""A section is ended after so many times its usual duration."""


def parse_options(words: list[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser("bench.report", None, __doc__, formatter_class=argparse.RawTextHelpFormatter)
    names = [section.name for section in SECTIONS]
    parser.add_argument(
        "sections", nargs="*", help="measure only these, even if they have a result:\n" + " ".join(names)
    )
    parser.add_argument("--fresh", action="store_true", help="discard all kept results first")
    parser.add_argument("--quick", action="store_true", help="tiny sizes, to see that it works; never published")
    parser.add_argument("--write", action="store_true", help="measure nothing; write the page as it is, gaps named")
    parser.add_argument("--update", action="store_true", help="renew only the named sections of the published page")
    parser.add_argument("--stored", action="store_true", help="with --update: take fault_matrix.py's stored results")
    options = parser.parse_args(words)
    if options.update and (not options.sections or options.quick or options.fresh):
        parser.error("--update needs sections, and neither --quick nor --fresh")
    if options.stored and not options.update:
        parser.error("--stored needs --update")
    if unknown := [name for name in options.sections if name not in names]:
        parser.error(f"no section {', '.join(unknown)}; there are: {', '.join(names)}")
    if options.write and (options.fresh or options.sections):
        parser.error("--write measures nothing: leave out --fresh and the sections")
    return options


def measure(section: Section, command: str, setting: runs.Setting, folder: Path) -> runs.Result | None:
    log, kept = (folder / f"{section.name}.{suffix}" for suffix in ("log", "json"))
    print(f"{section.name}: {command} ... ", end="", flush=True)
    kept.unlink(missing_ok=True)
    try:
        result = runs.run(setting, command, PATIENCE * section.seconds + 60, log)
    except runs.SectionError as error:
        print(f"FAILED, {error}; see {log}", flush=True)
        return None
    runs.save(result, kept)
    busy = "" if result.is_quiet else f"; BUSY: other programs use {result.other_load:.1f} cores"
    print(f"{result.seconds:.0f} s{busy}", flush=True)
    return result


def write_page(text: str, folder: Path) -> None:
    folder.mkdir(parents=True, exist_ok=True)
    (folder / page.CHART).write_text(chart.draw(page.read_headlines(text)))
    (folder / page.NAME).write_text(text)
    print(f"written: {folder / page.NAME}")


def print_missed_targets(results: page.Results) -> None:
    for _name, target in page.collect(Target, results):
        if not target.is_met:
            print(f"missed: {target.what}: {target.value:.3g}, target {target.limit:g} {target.unit}")


def update_page(options: argparse.Namespace, setting: runs.Setting, folder: Path, published: Path) -> int:
    """A section that was measured on a busy machine says so."""
    results = {}
    for section in SECTIONS:
        if section.name not in options.sections:
            continue
        result = measure(section, section.command + (" --stored" if options.stored else ""), setting, folder)
        if result is None:
            return 1
        if options.stored:  # the present load says nothing about them, and their rows name the guest's stalls
            result = replace(result, command=section.command, other_load=0.0)
        results[section.name] = result
    write_page(page.renew_sections((published / page.NAME).read_text(), results), published)
    return 0


def main(words: list[str], root: Path = runs.ROOT) -> int:
    options, setting = parse_options(words), runs.read_setting()
    folder = root / ".cache" / "bench" / ("quick" if options.quick else "full")
    folder.mkdir(parents=True, exist_ok=True)
    published = root / page.FOLDER
    if options.update:
        return update_page(options, setting, folder, published)
    for path in list(folder.glob("*.json")) if options.fresh else ():
        path.unlink()
    commands = {one.name: f"{one.command} {one.quick if options.quick else ''}".strip() for one in SECTIONS}
    results = {name: runs.load(folder / f"{name}.json", setting, command) for name, command in commands.items()}

    def list_lacking() -> list[str]:
        return [name for name, result in results.items() if not (result and (result.is_quiet or options.quick))]

    names = [] if options.write else options.sections or list_lacking()
    due = [section for section in SECTIONS if section.name in names]
    duration = "" if options.quick else f", about {sum(section.seconds for section in due) / 60:.0f} minutes"
    print(f"{setting.machine}: {len(due)} of {len(SECTIONS)} sections to measure{duration}", flush=True)
    for section in due:
        results[section.name] = measure(section, commands[section.name], setting, folder)
    lacking = list_lacking()
    is_published = not options.quick and (not lacking or (options.write and any(results.values())))
    print_missed_targets(results)
    text = page.renew_sections((published / page.NAME).read_text(), results)
    write_page(page.renew_machine(text, results), published if is_published else root / "build" / "bench")
    if lacking:
        print(f"without a result{'' if options.quick else ' from a quiet machine'}: {' '.join(lacking)}")
    return int(any(name in lacking for name in names) or not any(results.values()))


if __name__ == "__main__":
    sys.path.append(str(runs.ROOT / "tests" / "lab" / "support"))
    import unpacked_servers

    unpacked_servers.mount()  # HAProxy and snmpd
    for number in (signal.SIGTERM, signal.SIGHUP):  # the running section is to end too
        signal.signal(number, signal.default_int_handler)
    try:
        sys.exit(main(sys.argv[1:]))
    except KeyboardInterrupt:
        sys.exit("\ninterrupted; the next run continues here")
