# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The output of tracked scripts: its end is kept as text, and writing works as it does with /dev/null."""

from __future__ import annotations

import os
import select

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.script_security_io import insecure

from lvs_agent.notify import output
from lvs_agent.notify.scripts import NOT_STARTED, TIMED_OUT, Job, Scripts


@pytest.fixture
def scripts():
    scripts = Scripts(insecure)
    yield scripts
    scripts.close()
    scripts.wait()


def run(scripts, code, **options):
    """(status, output) of a shell command."""
    scripts.start(Job(("/bin/sh", "-c", code), **{"user": "root", "ident": "S", "capture": True, **options}))
    assert select.select([scripts], [], [], 60)[0]
    ((ident, status),) = scripts.results()
    return status, scripts.outputs[ident]


@pytest.mark.parametrize(
    ("code", "options", "expected"),
    [
        ("true", {}, (0, "")),
        ("echo one; echo two >&2; exit 3", {}, (3, "one\ntwo")),
        ("echo one", {"capture": False}, (0, "")),
        ("echo one >/dev/stderr", {"user": "nobody"}, (0, "one")),
        (r"printf '\033[2J\377\0 \303\244'", {}, (0, r"\x1b[2J\xff\x00 ä")),
        ("yes ä | head -n 100000 | tr -d '\\n'; printf x", {}, (0, "..." + "ä" * 127 + "x")),
        ("echo waiting; sleep 600", {"timeout": 2}, (TIMED_OUT, "waiting")),
        pytest.param(
            "true",
            {"user": "no-such-user"},
            (NOT_STARTED, "\"getpwnam(): name not found: 'no-such-user'\""),
            marks=pytest.mark.needs("root"),
        ),
    ],
)
def test_the_end_of_the_output_is_kept_as_text(scripts, code, options, expected):
    assert run(scripts, code, **options) == expected


def test_a_flood_changes_no_result_and_the_next_run_gets_dev_null(scripts):
    assert run(scripts, "head -c 20000000 /dev/zero") == (0, output.FLOODED)
    assert run(scripts, "test /dev/stdout -ef /dev/null") == (0, output.FLOODED)
    assert run(scripts, "echo fine", ident="other") == (0, "fine")


def test_a_process_that_is_left_delays_nothing_and_can_write_after_the_helper_has_ended(tmp_path):
    go, done = tmp_path / "go", tmp_path / "done"
    for path in (go, done):
        os.mkfifo(path)
    gate, answer = os.open(go, os.O_RDWR), os.open(done, os.O_RDWR)
    scripts = Scripts(insecure)
    try:
        code = f"exec 3<{go}; (read x <&3; head -c 2000000 /dev/zero; echo $? >{done}) & echo started"
        assert run(scripts, code) == (0, "started")
    finally:
        scripts.close()
        scripts.wait()
        os.close(gate)
    assert select.select([answer], [], [], 60)[0]
    assert os.read(answer, 10) == b"0\n"
    os.close(answer)


def test_a_script_that_leaves_a_process_in_each_run_gets_dev_null_until_one_ends(scripts, tmp_path):
    os.mkfifo(tmp_path / "go")
    gate = os.open(tmp_path / "go", os.O_RDWR)
    try:
        texts = [run(scripts, f"exec 3<{tmp_path}/go; read x <&3 & echo up")[1] for _run in range(6)]
    finally:
        os.close(gate)
    assert texts == ["up"] * output.MAX_DRAINS + [output.HELD] * 2
    assert any(run(scripts, "echo up") == (0, "up") for _run in range(2000))
