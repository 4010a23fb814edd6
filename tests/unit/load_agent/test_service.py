# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""lvs-load-agent on a host: what its service is started with, when it is started anew, and that nothing of it stays."""

from __future__ import annotations

import shlex

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.host import diff, firewalls
from ansible_collections.lvs.cluster.plugins.module_utils.host.settings import (
    Kind,
    Record,
    Setting,
    list_needed_settings,
    plan,
    predict_state,
    with_owner,
)
from ansible_collections.lvs.cluster.plugins.module_utils.load_agent import deploy_io, program_io, service
from ansible_collections.lvs.cluster.plugins.module_utils.load_agent.program_io import Figure

OPTIONS = {"port": 3333, "allow": ["192.0.2.2", "192.0.2.1", "192.0.2.2"], "floor": 10, "figures": []}
FILE = Setting(Kind.FILE, f"/etc/systemd/system/{service.UNIT}")
UNIT = Setting(Kind.UNIT, service.UNIT)


def want(source="pass\n", **options):
    return service.desired_settings(service.arguments({**OPTIONS, **options}), source, "/usr/bin/python3", systemd=True)


def started(settings):
    """The words that systemd starts."""
    (line,) = [line for line in settings[FILE].splitlines() if line.startswith("ExecStart=")]
    return shlex.split(line[len("ExecStart=") :].replace("%%", "%").replace("$$", "$"))


def run(record, facts, target):
    """The steps of a run, and the record and the facts after it."""
    changed = with_owner(record, service.OWNER, target)
    planned = plan(record, changed, {one: facts.get(one) for one in list_needed_settings(record, changed)})
    return (planned, *predict_state(planned, facts))


def test_the_service_is_started_with_what_was_asked_for():
    command = "/usr/local/bin/busy --of 'all workers' 100% $HOME"
    figures = [
        {"name": "command", "run": command, "importance": 0.5, "port": None},
        {"name": "connections", "port": 80, "most": 2000000.0},
    ]
    words = started(want(figures=figures))
    assert words[:5] == ["/usr/bin/python3", "-ISB", "-X", "utf8", service.PROGRAM]
    chosen = program_io.settings(words[5:])
    assert [str(one) for one in chosen.allow] == ["192.0.2.1/32", "192.0.2.2/32"]
    assert chosen.figures == (
        Figure("command", importance=0.5, run=command),
        Figure("connections", port=80, most=2000000),
    )


@pytest.mark.parametrize(
    ("character", "escaped"),
    [("\r", r"\x0d"), ("\n", r"\n"), ("\x1b", r"\x1b"), ("\x7f", r"\x7f"), ("\uffff", r"\xef\xbf\xbf"), ("é", "é")],
)
def test_a_control_character_stays_in_its_argument(character, escaped):
    unit = want(figures=[{"name": "command", "run": f"busy '{character}User=root'"}])[FILE]
    assert f""" "run=busy '{escaped}User=root'"\n""" in unit


def test_a_command_with_a_nul_character_is_refused():
    with pytest.raises(program_io.SettingsError, match="NUL"):
        program_io.settings(service.arguments({**OPTIONS, "figures": [{"name": "command", "run": "busy \0"}]}))


def test_a_command_prints_its_number_without_a_decimal_comma(monkeypatch):
    monkeypatch.setenv("LC_NUMERIC", "fr_FR.UTF-8")
    assert program_io.first_line(["printenv", "LC_NUMERIC"]).strip() == b"C"


def test_the_diff_has_the_options_and_not_the_program():
    first, _record, _facts = run(Record(), {}, want(source="import this\n"))
    shown = str(diff.list_diffs(first))
    assert "--port 3333" in shown
    assert "import this" not in shown
    assert "ProtectClock" not in shown


def test_a_second_run_changes_nothing_and_leaving_takes_all():
    first, record, facts = run(Record(), {}, want())
    assert first.steps[-1] == (UNIT, None, "active")
    again, record, facts = run(record, facts, want())
    assert again.steps == ()
    _last, record, facts = run(record, facts, None)
    assert not record
    assert not any(facts.values())


@pytest.mark.parametrize("other", [want(source="other\n"), want(port=3334)])
def test_another_program_or_setting_starts_it_anew(other):
    _first, record, facts = run(Record(), {}, want())
    changed, record, facts = run(record, facts, other)
    assert changed.steps[-1] == (UNIT, "active", "active")
    assert ["systemctl", "restart", service.UNIT] in firewalls.plan_commands(UNIT, "active")
    assert "host" not in [shown.get("after_header") for shown in diff.list_diffs(changed)]
    assert run(record, facts, other)[0].steps == ()


def test_the_program_that_is_sent_is_the_one_that_was_tested():
    settings = deploy_io.desired_settings(OPTIONS)
    with open(program_io.__file__, encoding="utf-8") as file:
        assert settings[Setting(Kind.FILE, service.PROGRAM)] == file.read()
    with pytest.raises(ValueError, match="nobody would be answered"):
        deploy_io.desired_settings({**OPTIONS, "allow": []})


def test_the_module_knows_the_figures_of_the_program():
    figure = service.OPTIONS["figures"]["options"]
    assert figure["name"]["choices"] == list(program_io.FIGURES)
    assert set(figure) == {
        "name",
        "importance",
        "threshold",
        *(word for own in program_io.FIGURES.values() for word in own),
    }
