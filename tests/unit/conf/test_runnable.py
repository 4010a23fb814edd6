# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which scripts a host runs, by its files and users; each row as keepalived 2.2.7 has it, but for texts without #!."""

from __future__ import annotations

import os
import pwd
import tempfile
from pathlib import Path

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.conf import files_io, model, read
from ansible_collections.lvs.cluster.plugins.module_utils.conf.rules import machine
from ansible_collections.lvs.cluster.plugins.module_utils.conf.rules.machine import Machine, Refusal
from ansible_collections.lvs.cluster.plugins.module_utils.conf.rules.scripts import list_tracked_scripts

ROOT = model.UserGroup("root")
NOBODY = model.UserGroup("nobody")


@pytest.fixture
def folder(tmp_path, monkeypatch):
    """Scripts of all kinds, in a folder that is on PATH."""
    for name, text, mode in (
        ("ok", "#!/bin/sh\n", 0o755),
        ("modeless", "#!/bin/sh\n", 0o644),
        ("mine", "#!/bin/sh\n", 0o700),
        ("bare", "exit 0\n", 0o755),
        ("lost", "#!/no/such/shell\n", 0o755),
        ("dos", "#!/bin/sh\r\n", 0o755),
        ("open", "#!/bin/sh\n", 0o777),
    ):
        (tmp_path / name).write_text(text)
        (tmp_path / name).chmod(mode)
    (tmp_path / "folder").mkdir()
    monkeypatch.setenv("PATH", f"/nowhere:{tmp_path}")
    return tmp_path


def asked(path, owner=ROOT, *, secure=False):
    result = Machine().runs(model.Script((str(path), "-x")), owner, secure=secure)
    return result.reason if isinstance(result, Refusal) else result.argv


@pytest.mark.parametrize(
    ("name", "reason"),
    [
        ("gone", "{} does not exist"),
        ("modeless", "user root may not run {}"),
        ("folder", "{} is not a regular file"),
        ("bare", "{} has no #! line"),
        ("dos", "{} has Windows line ends (CRLF), so its interpreter is not found"),
        ("lost", "{} needs the interpreter /no/such/shell, which does not exist"),
    ],
)
def test_what_cannot_be_run_is_refused(folder, name, reason):
    assert asked(folder / name) == reason.format(folder / name)


def test_a_bare_command_is_found_on_path(folder):
    assert asked("ok") == (f"{folder}/ok", "-x")
    assert asked("modeless") == f"user root may not run {folder}/modeless"
    assert asked("[[") == "[[ is not on PATH"
    assert asked(str(folder / "ok")[1:]) == (f"{folder}/ok", "-x"), "a relative path starts at /"


def test_a_path_behind_a_less_than_sign_is_only_opened():
    assert asked("</etc/passwd") == ("/bin/sh", "-c", 'exec < "$0"', "/etc/passwd", "-x")


def test_users_who_do_not_exist_run_nothing(folder, monkeypatch):
    assert asked(folder / "ok", model.UserGroup("nosuchuser")) == "there is no user nosuchuser"
    assert asked(folder / "ok", model.UserGroup("root", "nosuchgroup")) == "there is no group nosuchgroup"
    monkeypatch.setattr(machine, "DEFAULT_USER", "nosuchuser")
    assert asked(folder / "ok", None) == (f"{folder}/ok", "-x"), "root, where nothing forbids it"
    assert asked(folder / "ok", None, secure=True).startswith("enable_script_security forbids root")


@pytest.mark.needs("root")
def test_another_user_needs_the_right():
    with tempfile.TemporaryDirectory(dir="/tmp") as directory:  # pytest's own directories are closed to others
        script = Path(directory, "script")
        script.write_text("#!/bin/sh\n")
        refusal = f"user nobody may not run {script}"
        for directory_mode, mode, expected in (
            (0o755, 0o755, (str(script), "-x")),
            (0o755, 0o700, refusal),
            (0o700, 0o755, refusal),
        ):
            os.chmod(directory, directory_mode)
            script.chmod(mode)
            assert asked(script, NOBODY) == expected


@pytest.mark.needs("root")
def test_root_runs_nothing_that_others_may_write(folder):
    assert asked(folder / "open") == (f"{folder}/open", "-x")
    assert "is writable by all users" in asked(folder / "open", secure=True)


def test_check_tells_each_reason_once(folder):
    text = "global_defs {\n script_user nosuchuser\n}\n"
    for name in ("a", "b"):
        text += f"vrrp_script {name} {{\n script {folder}/ok\n}}\n"
    text += "vrrp_script c {\n script [[\n user root\n}\nvrrp_script d {\n script " + f"{folder}/bare\n user root\n}}\n"
    (folder / "k.conf").write_text(text)
    wanted = ("missing-script", "unusable-script")
    findings = [each for each in files_io.read_file(str(folder / "k.conf")).findings if each.code in wanted]
    assert [(each.line, each.code) for each in findings] == [
        (5, "unusable-script"),
        (11, "missing-script"),
        (15, "unusable-script"),
    ]
    assert findings[0].message == f"{folder}/ok is not run: there is no user nosuchuser"
    assert not [each for each in read(text, "k.conf").findings if each.code in wanted], "a controller has other files"


def test_there_is_a_user_for_the_tests():
    assert pwd.getpwnam("nobody").pw_uid


def test_a_script_user_who_is_not_here_is_told_without_any_script(tmp_path):
    (tmp_path / "k.conf").write_text("global_defs {\n script_user nosuchuser\n}\n")
    (finding,) = files_io.read_file(str(tmp_path / "k.conf")).findings
    assert (finding.code, finding.line) == ("unusable-script", 2)


def test_a_pattern_that_fits_no_file_yet_is_told(tmp_path):
    (tmp_path / "k.conf").write_text("include conf.d/*.conf\n")
    (finding,) = files_io.read_file(str(tmp_path / "k.conf")).findings
    assert (finding.level, finding.code, finding.line, finding.tolerated) == ("warning", "include-not-read", 1, False)


@pytest.mark.parametrize(
    ("word", "here", "codes"),
    [
        ("no_accept", False, ["no-packet-filter"]),
        ("no_accept", True, []),
        ("accept", False, []),
        ("strict_mode", False, ["no-packet-filter"]),
    ],
)
def test_an_instance_that_needs_nft_is_told_where_there_is_none(tmp_path, monkeypatch, word, here, codes):
    monkeypatch.setattr(Machine, "has", lambda _machine, program: here or program != "nft")
    text = f"vrrp_instance V {{\n interface eth0\n virtual_router_id 1\n {word}\n virtual_ipaddress {{\n 10.0.0.1\n }}\n}}\n"
    (tmp_path / "k.conf").write_text(text)
    assert [each.code for each in files_io.read_file(str(tmp_path / "k.conf")).findings] == codes


def test_only_scripts_that_something_tracks_count_as_tracked():
    blocks = "".join(f"vrrp_script {name} {{\nscript /{name}\n}}\n" for name in ("used", "unused"))
    instance = "interface lo\nvirtual_router_id 1\nnotify /notify\nvirtual_ipaddress {\n192.0.2.1\n}"
    document = read(f"{blocks}vrrp_instance V {{\n{instance}\ntrack_script {{\nused\n}}\n}}\n", "file").document
    assert [script.argv for _block, script in list_tracked_scripts(document)] == [("/used",)]
