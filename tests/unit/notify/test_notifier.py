# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Notify scripts and FIFO readers with a real helper: failures, hangs, reloads."""

from __future__ import annotations

import logging
import os
import select
import signal
import socket
from collections.abc import Iterator
from typing import TYPE_CHECKING, Callable

import pytest

from lvs_agent.notify import helper, pipe
from lvs_agent.notify.notifier import Notifier
from lvs_agent.notify.scripts import Job, Scripts
from lvs_agent.system import processes_io

if TYPE_CHECKING:
    from pathlib import Path

COPY_LINES = 'while read -r line; do echo "$line" >>"$0.lines"; done <"$1"'


class Owner:
    """A notifier with its helper, which `scripts.launch` starts."""

    def __init__(self, directory: Path) -> None:
        self.directory = directory
        self.scripts = Scripts(lambda _program: None, late=True)
        self.notifier = Notifier(self.scripts.start)
        self.scripts.on_report = self.notifier.on_report
        self.notifier.configure_subjects({"instance V": ("notify_master",)})

    def wait(self, condition: Callable[[], object]) -> None:
        for _attempt in range(3000):
            self.scripts.results()
            if condition():
                return
            select.select([self.scripts], [], [], 0.01)
        pytest.fail("the condition never became true")

    def read(self, name: str) -> list[str]:
        path = self.directory / name
        return path.read_text().splitlines() if path.exists() else []

    def notify(self, *argv: str) -> None:
        self.notifier.run("instance V", "notify_master", Job(argv, "root"))

    def configure(self, name: str, code: str = "") -> None:
        """Reload with the reader `name`, after writing `code` to it."""
        script, fifo = self.directory / name, str(self.directory / "fifo")
        if code:
            (self.directory / "draft").write_text(f'echo $$ >>"$0.pids"\n{code}\n')
            (self.directory / "draft").replace(script)
        self.notifier.configure_pipes(
            [pipe.PipeSettings(fifo, None, None, Job(("/bin/sh", str(script), fifo), "root"))]
        )

    def start_reader(self, code: str = COPY_LINES) -> int:
        self.scripts.launch()
        self.configure("old", code)
        self.deliver("old", "first")
        self.scripts.ping()
        self.wait(lambda: self.scripts.pongs)  # the report of the start came before
        return int(self.read("old.pids")[0])

    def deliver(self, reader: str, line: str) -> None:
        self.notifier.write(line)
        self.wait(lambda: line in self.read(f"{reader}.lines"))


@pytest.fixture
def owner(tmp_path: Path) -> Iterator[Owner]:
    handler = logging.FileHandler(tmp_path / "log")
    helper.log.addHandler(handler)
    owner = Owner(tmp_path)
    handler.close()  # the helper opens the file again, after closing what it inherits
    yield owner
    helper.log.removeHandler(handler)
    handler.close()
    owner.notifier.close()
    owner.scripts.close()
    os.waitpid(owner.scripts.pid, 0)


def has_exited(pid: int) -> bool:
    return processes_io.sample(pid).state in "ZX"


@pytest.mark.parametrize(
    ("argv", "failure"),
    [
        (("/bin/sh", "-c", "exit 3"), "exited with status 3"),
        (("/bin/sh", "-c", "kill -9 $$"), "was killed by signal 9"),
        (("/nowhere",), "was not started"),
    ],
)
def test_a_failure_is_logged_and_is_a_problem(owner: Owner, argv: tuple[str, ...], failure: str) -> None:
    owner.scripts.launch()
    owner.notify(*argv)
    owner.wait(owner.notifier.list_problems)
    expected = f"instance V: notify_master {argv[0]} {failure}"
    assert owner.notifier.list_problems()[0].text.startswith(expected)
    assert owner.read("log")[0].startswith(expected)


def test_a_hung_script_is_a_problem_until_it_succeeds(owner: Owner, monkeypatch) -> None:
    monkeypatch.setattr(helper, "SLOW_AFTER", 0.01)
    owner.scripts.launch()
    owner.notify("/bin/sh", "-c", f"until [ -e {owner.directory}/go ]; do sleep 0.01; done")
    owner.wait(owner.notifier.list_problems)
    (owner.directory / "go").touch()
    owner.wait(lambda: not owner.notifier.list_problems())


def test_a_script_that_is_known_to_hang_does_not_delay_the_next_one(owner: Owner, monkeypatch) -> None:
    monkeypatch.setattr(helper, "SLOW_AFTER", 0.01)
    monkeypatch.setattr(helper, "QUEUE_GRACE", 600)
    owner.scripts.launch()
    owner.notify("sleep", "600")
    owner.wait(owner.notifier.list_problems)
    owner.notify("touch", str(owner.directory / "next"))
    owner.wait((owner.directory / "next").exists)


@pytest.mark.parametrize("owner_exits", [False, True], ids=["running agent", "restart"])
def test_a_slow_script_is_not_terminated_for_another_one_of_its_event(owner: Owner, monkeypatch, owner_exits) -> None:
    monkeypatch.setattr(helper, "_SOON" if owner_exits else "QUEUE_GRACE", 0.01)
    owner.scripts.launch()
    go = owner.directory / "go"
    owner.notify("timeout", "60", "sh", "-c", f"until [ -e {go} ]; do sleep 0.01; done; echo done >{go}")
    owner.notifier.run("instance V", "notify", Job(("touch", str(go)), "root", same_event=True))
    if owner_exits:
        with socket.fromfd(owner.scripts.fileno(), socket.AF_UNIX, socket.SOCK_SEQPACKET) as line:
            line.shutdown(socket.SHUT_WR)
        owner.scripts.results = list
    owner.wait(lambda: owner.read("go"))


def test_a_later_event_still_terminates_a_slow_script(owner: Owner, monkeypatch) -> None:
    monkeypatch.setattr(helper, "QUEUE_GRACE", 0.01)
    owner.scripts.launch()
    owner.notify("sleep", "600")
    owner.notifier.run("instance V", "notify", Job(("touch", str(owner.directory / "same")), "root", same_event=True))
    owner.wait((owner.directory / "same").exists)
    owner.notify("touch", str(owner.directory / "next"))
    owner.wait((owner.directory / "next").exists)


def test_a_script_that_survives_sigkill_does_not_block_its_queue(owner: Owner, monkeypatch) -> None:
    monkeypatch.setattr(helper, "QUEUE_GRACE", 0.01)
    monkeypatch.setattr(helper, "TERM_GRACE", 0.01)
    monkeypatch.setattr(helper, "signal_group", lambda _group, _number: True)
    owner.scripts.launch()
    go = owner.directory / "go"
    owner.notify("timeout", "60", "sh", "-c", f"until [ -e {go} ]; do sleep 0.01; done; echo done >{go}")
    owner.notify("touch", str(go))
    owner.wait(lambda: owner.read("go"))


@pytest.mark.parametrize("name", ["new", "old"], ids=["replaced", "edited"])
def test_after_a_reload_the_new_reader_gets_every_line(owner: Owner, name: str) -> None:
    pid = owner.start_reader()
    owner.configure(name, COPY_LINES)
    owner.deliver(name, "second")
    assert has_exited(pid)
    assert not owner.notifier.list_problems()


def test_a_reader_runs_as_long_as_it_is_configured(owner: Owner) -> None:
    pid = owner.start_reader(f"{COPY_LINES}; sleep 60")
    owner.configure("old")
    owner.deliver("old", "second")
    assert owner.read("old.pids") == [str(pid)]
    owner.notifier.configure_pipes([])
    owner.wait(lambda: has_exited(pid))


@pytest.mark.parametrize("by_reload", [False, True])
def test_a_dead_reader_is_reported_and_restarted(owner: Owner, by_reload: bool) -> None:
    os.kill(owner.start_reader(), signal.SIGKILL)
    owner.wait(owner.notifier.list_problems)
    if by_reload:
        owner.configure("old")
    else:
        owner.notifier.supervise()
    owner.deliver("old", "second")
    for _second in range(pipe.STABLE_AFTER):
        owner.notifier.supervise()
    assert not owner.notifier.list_problems()


def test_a_reader_that_exits_cleanly_is_restarted_for_unread_lines(owner: Owner) -> None:
    owner.start_reader('head -n 1 "$1" >>"$0.lines"')
    owner.notifier.write("second")
    owner.wait(lambda: owner.notifier.supervise() or "second" in owner.read("old.lines"))


def test_a_reader_in_the_background_is_not_doubled(owner: Owner) -> None:
    pid = owner.start_reader(f"{COPY_LINES} &")
    owner.wait(lambda: has_exited(pid))
    for number in range(4):
        owner.deliver("old", str(number))
        owner.notifier.supervise()
    assert owner.read("old.pids") == [str(pid)]


def test_the_reader_of_a_dead_helper_is_replaced(owner: Owner) -> None:
    pid = owner.start_reader()
    os.kill(owner.scripts.pid, signal.SIGKILL)
    os.waitpid(owner.scripts.pid, 0)
    owner.scripts.revive()
    owner.notifier.on_helper_replaced()
    owner.wait(lambda: has_exited(pid))
    owner.deliver("old", "second")


def test_a_deleted_fifo_is_restored(owner: Owner) -> None:
    owner.start_reader()
    (owner.directory / "fifo").unlink()
    owner.notifier.supervise()
    owner.deliver("old", "second")
    assert (owner.directory / "fifo").is_fifo()
