# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Steps of a play that run from the agent's folder: the real archive, program and shell, in a temporary folder."""

from __future__ import annotations

import ast
import gzip
import hashlib
import importlib.util
import io
import os
import subprocess
import sys
import zipfile
from types import SimpleNamespace
from unittest.mock import Mock

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.engine import layout, unpack_io
from ansible_collections.lvs.cluster.plugins.module_utils.steps import (
    commit_io,
    look_ahead_io,
    look_io,
    preflight_io,
    probe_io,
)
from ansible_collections.lvs.cluster.plugins.module_utils.steps.task import RESULT, STARTED
from ansible_collections.lvs.cluster.plugins.plugin_utils import steps
from ansible_collections.lvs.cluster.plugins.plugin_utils.agent import archive

ECHO = """
def run(task):
    task.warn("a warning")
    return {"options": task.options, "check_mode": task.check_mode}
"""
ECHO_STEP = SimpleNamespace(
    __name__="steps.echo_io", OPTIONS={"text": {"type": "str"}, "path": {"type": "path"}, "watch": {"type": "int"}}
)


class Action:
    """An action plugin whose host is this machine."""

    def __init__(self, *, pipelining=True):
        self._task = SimpleNamespace(check_mode=True, environment=None)
        self._is_pipelining_enabled = lambda _style: pipelining
        self.commands = []

    def _low_level_execute_command(self, command, in_data):
        self.commands.append(command)
        done = subprocess.run(["sh", "-c", command], input=in_data, capture_output=True, check=True)
        return {"stdout": done.stdout.decode(), "stderr": done.stderr.decode()}


@pytest.fixture(scope="module")
def installed(tmp_path_factory):
    top, built = tmp_path_factory.mktemp("agent"), archive.build()
    (top / "archive").write_bytes(built.compress())
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(layout, "TOP", str(top))
        patch.setattr(layout, "SYSTEM_PYTHON", os.path.realpath(sys.executable))
        patch.setattr(unpack_io, "_sync_file_system", lambda _folder: None)
        unpack_io.unpack(str(top / "archive"), built.digest)
        folder = top / built.digest
        (folder / archive.LANGUAGE / "steps/echo_io.py").write_text(ECHO)
        (folder / archive.LANGUAGE / "steps/crash_io.py").write_text("def run(task):\n    raise KeyError('why')\n")
        (folder / archive.LANGUAGE / "steps/damaged_io.py").write_text("from .task import missing\n")
        yield folder


def run(installed, args, name="echo", action=None, version=None):
    step = SimpleNamespace(**{**vars(ECHO_STEP), "__name__": f"steps.{name}_io"})
    return steps.run_installed(action or Action(), step, version or installed.name, args, {"extra": 1})


def test_the_archive_unpacks_itself_unless_it_is_damaged(tmp_path, monkeypatch):
    """Only with the part of the archive that does it, which is told to use a temporary folder."""
    monkeypatch.setattr(layout, "SYSTEM_PYTHON", sys.executable)
    data = io.BytesIO()
    with zipfile.ZipFile(io.BytesIO(archive.build().data)) as whole, zipfile.ZipFile(data, "w") as part:
        for name in whole.namelist():
            if name == "__main__.py" or (name.startswith("ansible_collections/") and "/conf/" not in name):
                part.writestr(name, whole.read(name).replace(f'"{layout.TOP}"'.encode(), f'"{tmp_path}"'.encode()))
        assert str(tmp_path) in part.read(f"{archive.LANGUAGE}/engine/layout.py").decode()
    compressed, digest = gzip.compress(data.getvalue()), hashlib.sha256(data.getvalue()).hexdigest()[:16]
    assert not steps.unpack_piped(Action(), compressed, "0123abcd")
    assert not steps.unpack_piped(Action(), compressed[:-9], digest)
    assert not steps.unpack_piped(Action(pipelining=False), compressed, digest)
    assert not list(tmp_path.iterdir())
    assert steps.unpack_piped(Action(), compressed, digest)
    assert (tmp_path / digest / layout.STEP_PROGRAM).exists()


def test_options_arrive_validated_and_never_in_the_command(installed):
    action, text = Action(), f"'$(x)' \u00e4\udcff\n{STARTED}\n"
    assert run(installed, {"text": text, "watch": "3"}, action=action) == {
        "options": {"text": text, "watch": 3, "path": None, "extra": 1},
        "check_mode": True,
        "warnings": ["a warning"],
    }
    assert "$(x)" not in action.commands[0]


@pytest.mark.parametrize(
    "case",
    [
        {"version": "0123abcd", "args": {"text": "x" * 1_000_000}},
        {"version": "; true", "args": {}},
        {"name": "damaged", "args": {}},
        {"action": Action(pipelining=False), "args": {}},
        {"args": {"watch": "soon"}},
        {"args": {"path": "~/keepalived.conf"}},
    ],
    ids=["another version", "no version", "damaged", "no pipelining", "invalid option", "path to expand"],
)
def test_the_module_is_run_instead(installed, case):
    assert run(installed, **case) is None


def test_a_step_that_has_started_is_not_run_again(installed):
    result = run(installed, {}, "crash")
    assert result["failed"]
    assert result["msg"] == "the step crash has failed: KeyError: 'why'"


@pytest.mark.parametrize("method", ["_is_pipelining_enabled", "_low_level_execute_command"])
@pytest.mark.parametrize("error", [AssertionError("should never be called"), AttributeError("gone"), TypeError()])
def test_the_module_is_run_if_a_private_method_fails(installed, method, error):
    action = Action()
    setattr(action, method, Mock(side_effect=error))
    assert run(installed, {}, action=action) is None


@pytest.mark.parametrize("noise", ["", "Welcome", 'sudo: {"unable": 1} {\r\n'])
@pytest.mark.parametrize("newline", ["\n", "\r\n"])
def test_the_result_is_found_among_other_output(noise, newline):
    output = f'{noise}{newline}{STARTED}{newline}{noise}{{"{RESULT}": {{"changed": true}}}}{newline}{noise}'
    assert steps.parse_output(output, noise) == {"changed": True}


def test_a_step_that_was_killed_has_failed():
    assert "Killed" in steps.parse_output(f'{STARTED}\r\n{{"{RESULT}": {{"a": {{}}, ', "Killed")["msg"]


@pytest.mark.parametrize("step", [commit_io, look_ahead_io, look_io, preflight_io, probe_io])
def test_each_step_is_imported_without_ansible(installed, step):
    code = f"import sys; sys.path.insert(0, sys.argv[1]); import {step.__name__}"
    done = subprocess.run([sys.executable, "-ISBc", code, installed], capture_output=True, text=True, check=False)
    assert (done.returncode, done.stderr) == (0, "")


def test_the_archive_has_what_functions_import_later(installed):
    missing = []
    for path in (installed / archive.LANGUAGE).rglob("*.py"):
        package = ".".join(path.parent.relative_to(installed).parts)
        functions = [node for node in ast.walk(ast.parse(path.read_text())) if isinstance(node, ast.FunctionDef)]
        for node in (node for one in functions for node in ast.walk(one) if isinstance(node, ast.ImportFrom)):
            name = importlib.util.resolve_name("." * node.level + (node.module or ""), package)
            target = installed / name.replace(".", "/")
            if name.startswith("ansible") and not (target.is_dir() or target.with_suffix(".py").is_file()):
                missing.append(f"{path.name}: {name}")
    assert missing == []
