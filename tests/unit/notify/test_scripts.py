# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Scripts run by the helper process: real programs, real statuses; and what script security lets pass."""

from __future__ import annotations

import functools
import os
import pickle
import pwd
import select
import signal
from collections.abc import Iterator
from types import SimpleNamespace
from typing import TYPE_CHECKING

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.script_security_io import insecure

from lvs_agent.notify import helper
from lvs_agent.notify import scripts as scripts_of
from lvs_agent.notify.scripts import NOT_STARTED, TIMED_OUT, Job, Scripts

if TYPE_CHECKING:
    import pathlib


@pytest.fixture
def scripts() -> Iterator[Scripts]:
    scripts = Scripts(insecure)
    yield scripts
    scripts.close()
    os.waitpid(scripts.pid, 0)


def results(scripts: Scripts, count: int) -> list[tuple[str, int]]:
    results: list[tuple[str, int]] = []
    while len(results) < count and select.select([scripts], [], [], 10)[0]:
        results += scripts.results()
    return sorted(results)


def test_statuses_come_back(scripts: Scripts) -> None:
    scripts.start(Job(("/bin/true",), ident="good"))
    scripts.start(Job(("/bin/sh", "-c", "exit 7"), ident="bad"))
    scripts.start(Job(("/bin/sh", "-c", "kill -9 $$"), ident="killed"))
    scripts.start(Job(("/nowhere/at/all",), ident="missing"))
    assert results(scripts, 4) == [("bad", 7), ("good", 0), ("killed", -9), ("missing", NOT_STARTED)]


def test_what_is_started_before_the_helper_waits_for_it() -> None:
    scripts = Scripts(insecure, late=True)
    scripts.start(Job(("/bin/true",), ident="early"))
    assert scripts.pid == 0
    scripts.launch()
    assert results(scripts, 1) == [("early", 0)]
    scripts.close()
    os.waitpid(scripts.pid, 0)


def test_a_helper_on_demand_starts_with_the_first_job() -> None:
    unused, scripts = Scripts(insecure, on_demand=True), Scripts(insecure, on_demand=True)
    unused.close()
    unused.wait()
    assert (unused.pid, scripts.pid) == (0, 0)
    scripts.start(Job(("/bin/true",), ident="first"))
    helper = scripts.pid
    scripts.launch()
    assert (results(scripts, 1), scripts.pid) == ([("first", 0)], helper)
    scripts.close()
    os.waitpid(helper, 0)


def test_a_late_script_is_ended_with_its_children(scripts: Scripts) -> None:
    scripts.start(Job(("/bin/sh", "-c", "sleep 60 & wait"), timeout=0.05, ident="late"))
    assert results(scripts, 1) == [("late", TIMED_OUT)]


def test_a_script_gets_its_arguments_the_agent_s_environment_and_no_descriptors(tmp_path, monkeypatch) -> None:
    monkeypatch.setenv("SITE", "berlin")
    for name in ("LD_PRELOAD", "LD_LIBRARY_PATH", "IFS", "NOTIFY_SOCKET"):
        monkeypatch.setenv(name, "")
    scripts = Scripts(insecure)
    out = tmp_path / "out"
    code = f'{{ echo "$@"; env; ls /proc/self/fd | wc -l; }} > {out}'
    scripts.start(Job(("/bin/sh", "-c", code, "notify", "INSTANCE", "VI_1", "MASTER", "100"), user="root", ident="x"))
    assert results(scripts, 1) == [("x", 0)]
    output = out.read_text()
    assert output.startswith("INSTANCE VI_1 MASTER 100\n")
    assert "SITE=berlin\n" in output
    assert not [line for line in output.splitlines() if line.startswith(("LD_", "IFS", "NOTIFY_SOCKET"))]
    assert output.splitlines()[-1] == "4", "0, 1, 2 and the folder that ls reads"
    scripts.close()
    scripts.wait()


def test_a_script_ignores_no_signal(scripts: Scripts) -> None:
    scripts.start(Job(("/bin/sh", "-c", "kill -TERM $$"), ident="told"))
    scripts.start(Job(("/bin/sh", "-c", "trap 'exit 9' HUP; kill -HUP $$; exit 1"), ident="trapped"))
    assert results(scripts, 2) == [("told", -signal.SIGTERM), ("trapped", 9)]


def test_the_helper_outlives_the_signals_that_end_its_owner(scripts: Scripts) -> None:
    scripts.start(Job(("/bin/true",), ident="before"))
    assert results(scripts, 1) == [("before", 0)]
    for number in (signal.SIGTERM, signal.SIGINT, signal.SIGHUP, signal.SIGUSR1, signal.SIGUSR2):
        # One at a time: the frames of five overflow the signal stack that the fork inherits from pytest's faulthandler.
        os.kill(scripts.pid, number)
        scripts.start(Job(("/bin/true",), ident=number.name))
        assert results(scripts, 1) == [(number.name, 0)]


@pytest.mark.needs("root")
def test_a_script_runs_as_its_user(scripts: Scripts) -> None:
    is_nobody = ("/bin/sh", "-c", f'test "$(id -u)" = {pwd.getpwnam("nobody").pw_uid}')
    scripts.start(Job(is_nobody, user="nobody", ident="nobody"))
    scripts.start(Job(is_nobody, user="root", ident="root"))
    scripts.start(Job(("/bin/true",), user="no-such-user", ident="unknown"))
    assert results(scripts, 3) == [("nobody", 0), ("root", 1), ("unknown", NOT_STARTED)]


def test_what_was_asked_for_is_started_although_the_owner_leaves_at_once(tmp_path: pathlib.Path) -> None:
    scripts = Scripts(insecure)
    for number in range(20):
        scripts.start(Job(("/bin/touch", str(tmp_path / str(number))), user="root"))
    scripts.close()
    assert os.waitpid(scripts.pid, 0)[1] == 0
    for _ in range(200):
        if len(list(tmp_path.iterdir())) == 20:
            break
        select.select([], [], [], 0.02)
    assert len(list(tmp_path.iterdir())) == 20


def test_an_unread_result_costs_no_job(tmp_path: pathlib.Path) -> None:
    scripts = Scripts(insecure)
    os.kill(scripts.pid, signal.SIGSTOP)
    os.waitpid(scripts.pid, os.WUNTRACED)
    scripts.start(Job(("/nowhere/at/all",), ident="told at once"))
    scripts.start(Job(("/bin/true",), ident="told later"))
    os.kill(scripts.pid, signal.SIGCONT)
    assert select.select([scripts], [], [], 10)[0]
    os.kill(scripts.pid, signal.SIGSTOP)
    os.waitpid(scripts.pid, os.WUNTRACED)
    scripts.start(Job(("/bin/touch", str(tmp_path / "last")), user="root"))
    scripts.close()
    os.kill(scripts.pid, signal.SIGCONT)
    assert os.waitpid(scripts.pid, 0)[1] == 0
    assert any((tmp_path / "last").exists() or select.select([], [], [], 0.02)[0] for _ in range(200))


def test_a_dead_helper_is_noticed_and_replaced(scripts: Scripts) -> None:
    os.kill(scripts.pid, signal.SIGKILL)
    os.waitpid(scripts.pid, 0)
    select.select([scripts], [], [], 5)
    with pytest.raises(EOFError):
        scripts.results()
    scripts.start(Job(("/bin/true",), ident="waits"))
    scripts.revive()
    scripts.flush()
    assert results(scripts, 1) == [("waits", 0)]


@pytest.mark.parametrize(
    ("folder_mode", "file_mode", "owner", "reason"),
    [
        (0o755, 0o755, (0, 0), ""),
        (0o755, 0o757, (0, 0), "is writable by all users"),
        (0o777, 0o755, (0, 0), "is writable by all users"),
        (0o1777, 0o755, (0, 0), ""),
        (0o755, 0o775, (0, 0), ""),
        (0o755, 0o775, (0, 7), "is writable by group 7"),
        (0o755, 0o755, (9, 0), "belongs to user 9"),
    ],
)
@pytest.mark.needs("root")
def test_script_security(tmp_path, folder_mode: int, file_mode: int, owner: tuple, reason: str) -> None:
    script = tmp_path / "script"
    script.write_text("#!/bin/sh\n")
    script.chmod(file_mode)
    os.chown(script, *owner)
    tmp_path.chmod(folder_mode)
    refusal = insecure(str(script))
    assert reason in (refusal or "") if reason else refusal is None, refusal


@pytest.mark.needs("root")
def test_script_security_looks_behind_symbolic_links(tmp_path: pathlib.Path) -> None:
    target = tmp_path / "target"
    target.write_text("#!/bin/sh\n")
    target.chmod(0o757)
    link = tmp_path / "link"
    link.symlink_to(target)
    assert "is writable by all users" in (insecure(str(link)) or "")
    assert insecure("/bin/true") is None, "a merged /usr is no reason to refuse (keepalived 2.3.0 does)"
    assert "No such file" in (insecure(str(tmp_path / "gone")) or "")


@pytest.mark.needs("root")
def test_an_insecure_script_is_not_run_as_root(scripts: Scripts, tmp_path: pathlib.Path) -> None:
    script = tmp_path / "script"
    script.write_text("#!/bin/sh\n")
    script.chmod(0o777)
    scripts.start(Job((str(script),), user="root", ident="refused", secure=True))
    scripts.start(Job((str(script),), user="root", ident="run"))
    assert results(scripts, 2) == [("refused", NOT_STARTED), ("run", 0)]


@pytest.mark.needs("root")
def test_without_a_user_for_scripts_none_is_run_as_root_where_that_is_secured(scripts: Scripts) -> None:
    with pytest.raises(KeyError):
        pwd.getpwnam("keepalived_script")  # a host that has this user cannot show it
    scripts.start(Job(("/bin/true",), ident="refused", secure=True))
    scripts.start(Job(("/bin/true",), ident="run"))
    assert results(scripts, 2) == [("refused", NOT_STARTED), ("run", 0)]


def lines(path: pathlib.Path, count: int) -> list[str]:
    for _ in range(500):
        if path.exists() and len(path.read_text().splitlines()) >= count:
            break
        select.select([], [], [], 0.02)
    return path.read_text().splitlines()


def test_scripts_of_one_queue_run_one_after_the_other(scripts: Scripts, tmp_path: pathlib.Path) -> None:
    log_file = tmp_path / "told"
    for number, seconds in enumerate((0.2, 0.05, 0.01)):
        code = f"echo begin {number} >> {log_file}; sleep {seconds}; echo end {number} >> {log_file}"
        scripts.start(Job(("/bin/sh", "-c", code), user="root", queue="VI_1"))
    scripts.start(Job(("/nowhere/at/all",), user="root", queue="VI_1"))
    scripts.start(Job(("/bin/sh", "-c", f"echo last >> {log_file}"), user="root", queue="VI_1"))
    assert lines(log_file, 7) == ["begin 0", "end 0", "begin 1", "end 1", "begin 2", "end 2", "last"]


def test_of_a_flood_the_latest_are_run(tmp_path: pathlib.Path, monkeypatch) -> None:
    monkeypatch.setattr(helper, "MAX_WAITING", 10)
    scripts = Scripts(insecure)
    log_file, go = tmp_path / "told", tmp_path / "go"
    first = f"echo begun >> {log_file}; while [ ! -e {go} ]; do sleep 0.01; done"
    scripts.start(Job(("/bin/sh", "-c", first), user="root", queue="VI_1"))
    lines(log_file, 1)
    for number in range(30):
        scripts.start(Job(("/bin/sh", "-c", f"echo {number} >> {log_file}"), user="root", queue="VI_1"))
    scripts.start(Job(("/bin/sh", "-c", f"echo other >> {log_file}"), user="root", queue="VI_2"))
    lines(log_file, 2)
    go.touch()
    assert lines(log_file, 12) == ["begun", "other", *map(str, range(20, 30))]
    scripts.close()
    scripts.wait()


def test_a_helper_that_is_behind_gets_the_latest(monkeypatch) -> None:
    monkeypatch.setattr(scripts_of, "MAX_WAITING", 10)
    scripts = Scripts(insecure, late=True)
    scripts._helper_socket.close()  # nobody takes anything
    scripts.start(Job(("/bin/true",), ident="awaited"))
    for number in range(30):
        scripts.start(Job((str(number),)))
    waiting = [pickle.loads(data) for data, _awaited in scripts._waiting]
    assert [job.ident or job.argv[0] for job in waiting] == ["awaited", *map(str, range(21, 30))]
    scripts._socket.close()


def test_words_that_are_too_long_hold_nobody_up(scripts: Scripts) -> None:
    scripts.start(Job(("/bin/true", *(f"{number:01000}" for number in range(300))), ident="long"))
    scripts.start(Job(("/bin/true",), ident="next"))
    assert results(scripts, 2) == [("long", NOT_STARTED), ("next", 0)]


def test_nothing_is_left_when_the_owner_has_left(tmp_path: pathlib.Path, monkeypatch) -> None:
    monkeypatch.setattr(helper, "STOP_GRACE", 0.6)
    monkeypatch.setattr(helper, "_SOON", 0.1)
    scripts = Scripts(insecure)
    log_file = tmp_path / "told"
    never = f"echo $$ >> {log_file}; exec sleep 4321"
    scripts.start(Job(("/bin/sh", "-c", never), user="root", queue="VI_1"))
    scripts.start(Job(("/bin/sh", "-c", never), user="root", queue="VI_1"))
    scripts.start(Job(("/bin/sh", "-c", never), ident="tracked"))
    scripts.start(Job(("/bin/sh", "-c", never), keep=True))
    scripts.start(Job(("/bin/sh", "-c", f"trap '' TERM; {never}"), user="root", queue="VI_2"))
    lines(log_file, 4)  # all but the second of VI_1 have started
    scripts.close()
    scripts.wait()
    assert os.waitpid(scripts.pid, 0)[1] == 0
    pids = lines(log_file, 4)
    assert 4 <= len(pids) <= 5, "who is asked for and ended at once may not have said its number"
    assert not [pid for pid in pids if os.path.exists(f"/proc/{pid}")]


def test_thousands_of_scripts_take_thousands_of_steps(monkeypatch) -> None:
    """Each end is looked at once, whatever else runs."""
    looked = []
    ends = [SimpleNamespace(si_pid=pid) for pid in range(1, 1001)]
    monkeypatch.setattr(os, "waitid", lambda *_words: ends.pop(0) if ends else None)
    instance = object.__new__(helper.Helper)  # its signals are not this process's
    instance._running, instance._outputs = {}, helper.Outputs(select.poll())
    process = SimpleNamespace(wait=lambda: looked.append(1) or 0, poll=lambda: looked.append(1))
    for pid in range(1, 3001):
        instance._running[pid] = helper._Running(Job(("x",)), process, float("inf"))
    instance._reap()
    assert (len(looked), len(instance._running)) == (1000, 2000)


def test_a_cancelled_script_is_ended_and_no_other(scripts: Scripts) -> None:
    scripts.start(Job(("/bin/sleep", "60"), ident="unwanted"))
    scripts.start(Job(("/bin/sleep", "0.1"), ident="wanted"))
    scripts.start(Job((), cancels="unwanted"))
    scripts.start(Job((), cancels="unknown"))
    assert results(scripts, 2) == [("unwanted", TIMED_OUT), ("wanted", 0)]


@pytest.mark.parametrize(
    ("call", "status", "output"),
    [
        (str, 0, ""),
        (functools.partial(str, "no route"), 1, "no route"),
        (functools.partial(os.close, -1), 1, "OSError(9, 'Bad file descriptor')"),
        (signal.pause, TIMED_OUT, ""),
    ],
)
def test_a_call_is_run_like_a_script(scripts: Scripts, call, status, output) -> None:
    timeout = 0.05 if status == TIMED_OUT else 0.0
    scripts.start(Job(("call",), timeout=timeout, ident="x", capture=True, call=call))
    assert (results(scripts, 1), scripts.outputs) == ([("x", status)], {"x": output})
