# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""`make bench` with programs that measure nothing: what it keeps, repeats and writes."""

from __future__ import annotations

import re
import sys
from dataclasses import replace
from pathlib import Path
from types import SimpleNamespace
from xml.etree import ElementTree as ET

import pytest

ROOT = Path(__file__).parents[3]
sys.path.append(str(ROOT / "tests"))
from bench.report import __main__ as report  # noqa: E402
from bench.report import chart, figures, page, runs  # noqa: E402
from bench.report.figures import Headline, Target  # noqa: E402
from bench.report.sections import MAX_MINUTES, SECTIONS, Section  # noqa: E402

TEXT = ROOT / page.FOLDER / page.NAME
SMALL_TEXT = """# Benchmarks
<!-- headlines -->
<!-- end -->
<!-- machine -->
<!-- end -->
## The first
[a page](../../docs/scale-out.md)
<!-- one -->
<!-- end -->
## The second
<!-- two -->
<!-- end -->
"""
PROGRAM = f"""import pathlib, sys
sys.path.insert(0, {str(runs.BENCH)!r})
from report.figures import Headline, Target, show
folder, name = pathlib.Path(__file__).parent, sys.argv[1]
with open(folder / "ran", "a") as file:
    print(name, file=file)
print("round 1 done\\n| engine | ms |\\n| --- | --- |\\n| " + name + " | 3 |")
show(Headline(name + " pause", 3, 600, "ms"))
show(Target(name + " ratio", float(sys.argv[-1]), 1.5, "times"))
sys.exit((folder / (name + ".fails")).exists())
"""


@pytest.fixture
def bench(tmp_path, monkeypatch):
    """`run` returns the exit status and the sections that ran."""

    def run(*words: str) -> tuple:
        (tmp_path / "ran").write_text("")
        return report.main(list(words), tmp_path), (tmp_path / "ran").read_text().split()

    state = SimpleNamespace(run=run, load=0.0, setting=runs.Setting("a machine", "Linux", "1"))
    state.page = tmp_path / "tests" / "bench" / "results.md"
    state.page.parent.mkdir(parents=True)
    state.page.write_text(SMALL_TEXT)
    (tmp_path / "program.py").write_text(PROGRAM)
    sections = (Section("one", 60, "program.py one 1.5", "9"), Section("two", 60, "program.py two 1.5004", "9"))
    monkeypatch.setattr(report, "SECTIONS", sections)
    monkeypatch.setattr(runs, "BENCH", tmp_path)
    monkeypatch.setattr(runs, "read_setting", lambda: state.setting)
    monkeypatch.setattr(runs, "measure_load", lambda: state.load)
    return state


def test_the_page_has_tables_and_headlines_and_the_run_names_misses(bench, capsys):
    assert bench.run() == (0, ["one", "two"])
    assert re.findall(r"missed: (\w+)", capsys.readouterr().out) == ["two"]
    text = bench.page.read_text()
    for part in (
        "`program.py two 1.5004`:\n\n| engine | ms |\n| --- | --- |\n| two | 3 |\n",
        "| [one pause](#the-first) | 3 ms | 600 ms | 0.005 |",
        "| machine | a machine |",
        "[a page](../../docs/scale-out.md)",
    ):
        assert part in text
    assert "round 1" not in text
    assert "two pause" in (bench.page.parent / page.CHART).read_text()


def test_after_a_failure_only_that_section_is_repeated(bench, tmp_path):
    (tmp_path / "one.fails").touch()
    assert bench.run() == (1, ["one", "two"])
    assert bench.page.read_text() == SMALL_TEXT
    (tmp_path / "one.fails").unlink()
    assert bench.run() == (0, ["one"])
    assert "one pause" in bench.page.read_text()


def test_figures_of_a_busy_machine_are_written_only_on_request(bench):
    bench.load = 1.5
    assert bench.run("two") == (1, ["two"])
    assert bench.page.read_text() == SMALL_TEXT
    assert bench.run("--write") == (0, [])
    for part in ("other programs used 1.5 cores", "not quiet in 1 of 1", "*Not measured.*"):
        assert part in bench.page.read_text()
    bench.load = 0.0
    assert bench.run() == (0, ["one", "two"])


def test_quick_figures_are_never_published_or_mixed_in(bench):
    assert bench.run("--quick") == (0, ["one", "two"])
    bench.run("--quick", "--write")
    assert bench.run("--write") == (1, [])
    assert bench.page.read_text() == SMALL_TEXT


@pytest.mark.parametrize(
    ("change", "words", "again"),
    [
        ({}, [], []),
        ({}, ["two"], ["two"]),
        ({}, ["--fresh"], ["one", "two"]),
        ({"machine": "another"}, [], ["one", "two"]),
        ({"sources": "2"}, [], ["one", "two"]),
    ],
)
def test_what_is_measured_again(bench, change, words, again):
    bench.run()
    bench.setting = replace(bench.setting, **change)
    assert bench.run(*words) == (0, again)


def test_an_update_renews_one_section_and_keeps_the_others(bench, tmp_path):
    bench.run()
    before = bench.page.read_text()
    bench.setting = replace(bench.setting, sources="2")
    (tmp_path / "program.py").write_text(PROGRAM.replace("| 3 |", "| 6 |").replace("3, 600", "6, 1200"))
    assert bench.run("--update", "one") == (0, ["one"])
    expected = before.replace("| one | 3 |", "| one | 6 |").replace("3 ms | 600 ms", "6 ms | 1,200 ms", 1)
    assert bench.page.read_text() == expected
    assert re.findall(r">([\d,]+) ms: keepalived", (bench.page.parent / page.CHART).read_text()) == ["1,200", "600"]


def test_a_failed_update_leaves_the_page(bench, tmp_path):
    bench.run()
    before = bench.page.read_text()
    (tmp_path / "two.fails").touch()
    assert bench.run("--update", "one", "two") == (1, ["one", "two"])
    assert bench.page.read_text() == before


def test_a_program_that_hangs_is_ended(bench, tmp_path):
    (tmp_path / "hangs.py").write_text("import time; time.sleep(600)")
    with pytest.raises(runs.SectionError, match="no end"):
        runs.run(bench.setting, "hangs.py", 0.1, tmp_path / "log")


@pytest.mark.parametrize(("value", "strict", "is_met"), [(0, False, True), (0, True, False), (1, False, False)])
def test_a_target_at_its_limit(value, strict, is_met):
    assert Target("lost", value, 0, strict=strict).is_met is is_met


@pytest.mark.parametrize(("value", "text"), [(0, "0"), (0.00001234, "0.0000123"), (99.96, "100"), (8044.4, "8,044")])
def test_numbers(value, text):
    assert figures.format_number(value) == text


@pytest.mark.parametrize(
    ("ours", "theirs", "lengths"),
    [
        (1, 10, [chart.LONGEST / 10, chart.LONGEST]),
        (10, 1, [chart.LONGEST, chart.LONGEST / 10]),
        (3, 3, [chart.LONGEST, chart.LONGEST]),
        (0, 1, [chart.SHORTEST, chart.LONGEST]),
        (0, 0, [chart.SHORTEST, chart.SHORTEST]),
    ],
)
def test_each_figure_has_a_bar(ours, theirs, lengths):
    _ground, *bars = ET.fromstring(chart.draw([Headline("<a & b>", ours, theirs, "s")])).findall("{*}rect")
    assert [float(bar.get("width")) for bar in bars] == lengths


def test_the_published_chart_and_summary_agree_with_the_generator():
    assert page.renew_sections(TEXT.read_text(), {}) == TEXT.read_text()
    assert (TEXT.parent / page.CHART).read_text() == chart.draw(page.read_headlines(TEXT.read_text()))


def test_the_manual_quotes_the_present_headlines():
    """Its rows are written by hand. Those that are named as a headline must follow when that is measured again."""
    rows = re.findall(r"^\| (.*?) \| (.*?) \| (.*?) \|$", (ROOT / "docs" / "benchmarks.md").read_text(), re.MULTILINE)
    quoted = {what: [ours, theirs] for what, ours, theirs in rows}
    headlines = [one for one in page.read_headlines(TEXT.read_text()) if one.what in quoted]
    assert len(headlines) >= 6
    for what, ours, theirs, unit, _other in headlines:
        assert quoted[what] == [f"{figures.format_number(value)} {unit}" for value in (ours, theirs)], what


def test_each_section_has_its_program_and_its_place_and_all_fit_the_time():
    names = [*(section.name for section in SECTIONS), "headlines", "machine"]
    assert sorted(page.PLACE.findall(TEXT.read_text())) == sorted(names)
    assert all((runs.BENCH / section.command.split()[0]).exists() for section in SECTIONS)
    assert sum(section.seconds for section in SECTIONS) <= 60 * MAX_MINUTES
