# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The function that runs the system's programs."""

from __future__ import annotations

from pathlib import Path
from types import SimpleNamespace

from ansible_collections.lvs.cluster.plugins.module_utils.host.module import runner
from ansible_collections.lvs.cluster.plugins.module_utils.programs_io import NOT_STARTED, TIMED_OUT, run_program


def test_the_result_has_the_status_and_both_outputs():
    assert run_program(["sh", "-c", r"cat; printf '\377' >&2; exit 3"], "input") == (3, "input", "\ufffd")


def test_a_program_runs_in_the_c_locale(monkeypatch):
    monkeypatch.setenv("LC_ALL", "fr_FR.UTF-8")
    monkeypatch.setenv("LANGUAGE", "fr")
    assert run_program(["printenv", "LC_ALL", "LANGUAGE"]).stdout == "C\nC\n"


def test_the_programs_of_a_module_run_in_the_c_locale():
    def run_command(_words, **options):
        return 0, options["environ_update"]["LANGUAGE"], ""

    module = SimpleNamespace(get_bin_path=lambda name, **_options: name, run_command=run_command)
    assert runner(module)(["ufw", "status"], None) == (0, "C", "")


def test_every_module_that_runs_programs_itself_sets_the_c_locale():
    texts = {path.name: path.read_text() for path in (Path(__file__).parents[3] / "plugins/modules").glob("*.py")}
    running = [name for name, text in texts.items() if "module.run_command" in text]
    assert running
    assert [name for name in running if "module.run_command_environ_update = C_LOCALE" not in texts[name]] == []


def test_without_a_path_only_the_system_directories_are_searched(monkeypatch):
    monkeypatch.delenv("PATH")
    assert run_program(["printenv", "PATH"]).stdout == "/usr/sbin:/sbin:/usr/bin:/bin\n"


def test_a_missing_program_is_a_result(tmp_path):
    result = run_program([str(tmp_path / "absent")])
    assert result.status == NOT_STARTED
    assert "absent" in result.stderr


def test_a_program_that_hangs_is_killed():
    assert run_program(["sleep", "30"], timeout=0.01) == (TIMED_OUT, "", "no result after 0.01 s")
