# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Applies the file's settings for the parent process itself, which plan/parent.py plans."""

from __future__ import annotations

import contextlib
import grp
import logging
import os
import pwd
import signal
import subprocess
import time
from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING, Callable

from ansible_collections.lvs.cluster.plugins.module_utils import conf
from ansible_collections.lvs.cluster.plugins.module_utils.atomic_io import replace_file
from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective
from ansible_collections.lvs.cluster.plugins.module_utils.optional_io import read_text
from ansible_collections.lvs.cluster.plugins.module_utils.paths import PID_FILE, PID_FOLDER
from ansible_collections.lvs.cluster.plugins.module_utils.text import octets

from ..plan import parent
from ..system import pid_files
from ..system.run_as import Credentials, build_environment

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model

    from ..loop import Loop
    from .options import Options

log = logging.getLogger("lvs-agent")

POLL_INTERVAL = 1.0
"""Seconds between two checks of reload_time_file."""
USUAL_PID_FILE = PID_FILE
_PID_FILES = {"vrrp": "vrrp", "checker": "checkers", "bfd": "bfd"}


def run(name: str, script: model.Script | None, limit: float, umask: int = -1) -> None:
    """Run a script and wait for it; after `limit` seconds its process group is ended. Errors are logged."""
    if script is None or not script.argv:
        return
    owner = script.user or "root"
    try:
        entry = pwd.getpwuid(int(owner)) if owner.isdigit() else pwd.getpwnam(owner)
        group = entry.pw_gid if not script.group else _group(script.group)
        credentials: Credentials = {}
        if (entry.pw_uid, group) != (os.geteuid(), os.getegid()):  # setgroups(2) needs CAP_SETGID even for root
            credentials = {"user": entry.pw_uid, "group": group, "extra_groups": os.getgrouplist(entry.pw_name, group)}
        with subprocess.Popen(
            script.argv,
            stdin=subprocess.DEVNULL,
            start_new_session=True,
            umask=umask,
            env=build_environment(credentials),
            **credentials,
        ) as process:
            status = _wait(process, limit)
    except (OSError, KeyError, ValueError, subprocess.SubprocessError) as error:
        log.error("%s %s: %s", name, script.argv[0], error)
        return
    if status:
        log.error("%s %s: %s", name, script.argv[0], f"exit status {status}" if status > 0 else "timed out")


def _group(name: str) -> int:
    name = name.lstrip(":")
    return int(name) if name.isdigit() else grp.getgrnam(name).gr_gid


def _wait(process: subprocess.Popen[bytes], limit: float) -> int:
    for number, seconds in ((0, limit), (signal.SIGTERM, 2.0), (signal.SIGKILL, 5.0)):
        if number:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(process.pid, number)
        with contextlib.suppress(subprocess.TimeoutExpired):
            return process.wait(seconds)
    return -signal.SIGKILL


@contextlib.contextmanager
def reading(planned: parent.ParentSettings) -> Iterator[None]:
    """Create reload_file for the duration of the context."""
    if planned.reload_file:
        try:
            os.close(os.open(planned.reload_file, os.O_WRONLY | os.O_CREAT | os.O_CLOEXEC, 0o644))
        except OSError as error:
            log.error("reload_file %s: %s", planned.reload_file, error.strerror)
    try:
        yield
    finally:
        pid_files.remove(planned.reload_file)


def report(planned: parent.ParentSettings, lines: Sequence[str]) -> None:
    """Write the findings about a file to the path in reload_check_config."""
    if planned.report:
        try:
            with open(planned.report, "w", encoding="utf-8", errors="backslashreplace") as file:
                file.writelines(f"{line}\n" for line in lines)
        except OSError as error:
            log.error("reload_check_config %s: %s", planned.report, error.strerror)


def save_config(document: model.Document, reloads: int) -> None:
    """Write a loaded configuration to config_save_dir. It may hold passwords, so only its owner can read the copy."""
    directory = effective.global_defs(document).config_save_dir
    if not directory:
        return
    try:
        os.makedirs(directory, mode=0o700, exist_ok=True)
        path = os.path.join(directory, f"keepalived.conf.{os.getpid()}.{reloads}")
        replace_file(path, octets(conf.write(document)), sync=False)
    except (OSError, ValueError) as error:
        log.error("config_save_dir %s: %s", directory, error)


def usual_pid_files(options: Options) -> Options:
    """The options with keepalived's default pid files, which exporters and scripts read, unless others were given or
    another running process uses them.
    """
    if options.pid_file or _in_use(USUAL_PID_FILE):
        return options
    usual = {name: f"/run/keepalived_{file}.pid" for name, file in _PID_FILES.items()}
    explicit = {name: path for name, path in options.child_pid_files.items() if path}
    return replace(options, pid_file=USUAL_PID_FILE, child_pid_files={**usual, **explicit})


def _in_use(path: str) -> bool:
    """Whether the pid file belongs to another running process."""
    pid = read_text(path)
    return pid.isdecimal() and pid != str(os.getpid()) and os.path.exists(f"/proc/{pid}")


def with_pid_files(planned: parent.ParentSettings, options: Options) -> Options:
    """The options with the pid files by use_pid_dir and instance, unless others were given."""
    if planned.pid_name is None:
        return options
    with contextlib.suppress(OSError):  # logged when they are written
        os.makedirs(PID_FOLDER, mode=0o755, exist_ok=True)
    defaults = {name: f"{PID_FOLDER}/{planned.pid_name}{file}.pid" for name, file in _PID_FILES.items()}
    explicit = {name: path for name, path in options.child_pid_files.items() if path}
    pid_file = options.pid_file or f"{PID_FOLDER}/{planned.pid_name}keepalived.pid"
    return replace(options, pid_file=pid_file, child_pid_files={**defaults, **explicit})


class Timetable:
    """Reloads at the time in reload_time_file."""

    def __init__(self, loop: Loop, reload: Callable[[], object]) -> None:
        self._loop, self._reload = loop, reload
        self._plan = parent.ParentSettings()
        self._file_version: tuple[int, int, int] | None = None
        self._due: parent.Due | None = None
        self._polled_at = 0.0

    def configure(self, planned: parent.ParentSettings) -> None:
        """Use this plan from now on."""
        if planned.timetable != self._plan.timetable:
            self._polled_at = time.time()
            self._due = self._file_version = None
        self._plan = planned
        self._check_timetable(0.0)

    def _check_timetable(self, _now: float) -> None:
        if not self._plan.timetable:
            self._loop.cancel("timetable")
            return
        now = time.time()
        written_at = now
        try:
            stat = os.stat(self._plan.timetable)
            version = (stat.st_ino, stat.st_mtime_ns, stat.st_size)
            # A file that was moved here keeps its modification time, but came after the last poll.
            written_at = min(now, max(self._polled_at, stat.st_mtime))
        except OSError:
            version = None
        self._polled_at = now
        if version != self._file_version:
            self._file_version = version
            replaced = self._due
            self._read(written_at)
            if version is not None and replaced is not None and replaced.at <= written_at:
                self._reload()  # it was due before the file got its next time
        if self._due is not None and now >= self._due.at:
            self._run_scheduled_reload(self._due)
        self._loop.wake("timetable", self._loop.now() + POLL_INTERVAL, self._check_timetable)

    def _read(self, written_at: float) -> None:
        """Read the file's time. It counts if it was in the future at `written_at`, even if it has passed since."""
        before, self._due = self._due, None
        if self._file_version is not None:
            try:
                with open(self._plan.timetable, encoding="ascii", errors="replace") as file:
                    due = parent.due(file.readline(64), written_at)
            except OSError as error:
                due = error.strerror or str(error)
            if isinstance(due, str):
                log.error("reload_time_file %s: %s", self._plan.timetable, due)
            else:
                self._due = due
                log.info("reload at %s", time.strftime("%Y-%m-%d %H:%M:%S", time.localtime(due.at)))
        if before is not None and self._due is None:
            log.info("no reload at %s", time.strftime("%Y-%m-%d %H:%M:%S", time.localtime(before.at)))

    def _run_scheduled_reload(self, due: parent.Due) -> None:
        if due.dated or not self._plan.repeat:
            pid_files.remove(self._plan.timetable)
        self._due = self._file_version = None
        self._reload()
