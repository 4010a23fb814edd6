# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Log handlers for the console, the journal (with fields) and syslog, chosen by keepalived's -l and -S and by systemd.

Text from outside (a name, a server's answer) is an argument of the record; unprintable characters in it, including line
ends, are escaped.

Logging never blocks. If the log's reader stalled, a blocked VRRP child would send no adverts while it has its
addresses. Records that cannot be written at once are dropped and counted, and the count is logged later.
"""

from __future__ import annotations

import contextlib
import logging
import os
import select
import socket
import stat
import struct
import sys
from collections.abc import Iterator
from typing import Callable

from ansible_collections.lvs.cluster.plugins.module_utils.text import octets, printable, printable_lines

from .events import Event
from .keepalived_log import TAGS, KeepalivedLines

_PRIORITY = {logging.DEBUG: 7, logging.INFO: 6, logging.WARNING: 4, logging.ERROR: 3, logging.CRITICAL: 2}
JOURNAL = "/run/systemd/journal/socket"
MAX_RECORD_LENGTH = 16384
"""The most characters of one record in the journal, because datagrams are limited."""
_DATED = "%(asctime)s %(levelname)s %(message)s"
_ATOMIC_WRITE_SIZE = select.PIPE_BUF
"""Bytes that a pipe accepts without blocking when poll(2) reports it writable."""


class _PriorityFormatter(logging.Formatter):
    """Prepends the syslog priority as `<N>` to each line (sd-daemon(3))."""

    def format(self, record: logging.LogRecord) -> str:
        """Format the record with the priority before each of its lines."""
        prefix = f"<{_PRIORITY.get(record.levelno, 6)}>"
        return "\n".join(prefix + line for line in super().format(record).splitlines())


class _SyslogFormatter(logging.Formatter):
    """Prepends the tag and the pid."""

    def format(self, record: logging.LogRecord) -> str:
        """Format the record as syslog(3) does."""
        return f"{_choose_tag(record)}[{record.process}]: {super().format(record)}"


class Dropping(logging.Handler):
    """A handler that never blocks. dropped: the records dropped since the last one that was written."""

    def __init__(self) -> None:
        super().__init__()
        self.dropped = 0

    def put(self, record: logging.LogRecord) -> None:
        """Write one record. Raises OSError if that would block."""
        raise NotImplementedError

    def format(self, record: logging.LogRecord) -> str:
        """The record's text without terminal control characters."""
        return printable_lines(super().format(record))

    def emit(self, record: logging.LogRecord) -> None:
        """Write the number of dropped records, if any, and then the record; drop it if that fails."""
        try:
            if isinstance(record.args, tuple):
                record.args = tuple(map(_escape_line_ends, record.args))
            if self.dropped:
                text = "%d log records were dropped, because the log's reader did not keep up"
                notice = logging.LogRecord("logs", logging.WARNING, "", 0, text, (self.dropped,), None)
                self.put(notice)
                self.dropped = 0
            self.put(record)
        except OSError:
            self.dropped += 1
        except Exception:  # noqa: BLE001 - as in logging's own handlers: a wrong format must not stop a director
            self.handleError(record)


def _escape_line_ends(argument: object) -> object:
    """Return a number unchanged, everything else as text without line ends."""
    return argument if isinstance(argument, (int, float)) else printable(str(argument))


class Stream(Dropping):
    """Writes lines to a descriptor that other processes share, so its O_NONBLOCK flag must not be changed.

    It keeps no duplicate open, because a detaching daemon replaces the descriptor.
    """

    def __init__(self, descriptor: int) -> None:
        super().__init__()
        self._descriptor = descriptor
        self._line_incomplete = False

    def put(self, record: logging.LogRecord) -> None:
        """Write one record and a line end."""
        data = octets(("\n" if self._line_incomplete else "") + self.format(record) + "\n")
        size = len(data)
        try:
            with _writer(self._descriptor) as write:
                while data:
                    data = data[write(data[:_ATOMIC_WRITE_SIZE]) :]
        finally:
            if len(data) < size:
                self._line_incomplete = bool(data)


@contextlib.contextmanager
def _writer(descriptor: int) -> Iterator[Callable[[bytes], int]]:
    """A write function for the descriptor that raises OSError instead of blocking."""
    mode = os.fstat(descriptor).st_mode
    if stat.S_ISSOCK(mode):
        stream = socket.socket(fileno=descriptor)
        try:
            yield lambda data: stream.send(data, socket.MSG_DONTWAIT)
        finally:
            stream.detach()
        return
    own = -1
    if stat.S_ISFIFO(mode) or stat.S_ISCHR(mode):
        # Reopen the same pipe or terminal if allowed: O_NONBLOCK then applies only to the new description.
        with contextlib.suppress(OSError):
            own = os.open(f"/proc/self/fd/{descriptor}", os.O_WRONLY | os.O_NONBLOCK | os.O_NOCTTY)
    try:
        yield lambda data: _write_ready(descriptor if own < 0 else own, data)
    finally:
        if own >= 0:
            os.close(own)


def _write_ready(descriptor: int, data: bytes) -> int:
    poll = select.poll()
    poll.register(descriptor, select.POLLOUT)
    if not poll.poll(0):
        raise BlockingIOError
    return os.write(descriptor, data)


class File(Dropping):
    """Appends to a file that is opened for each line, so that log rotation works. Follows no symbolic link."""

    def __init__(self, path: str) -> None:
        super().__init__()
        self._path = path
        mask = os.umask(0o022)
        os.umask(mask)
        self._mode = 0o644 & ~mask  # kept now, because processes that run scripts change their umask later

    def _open(self) -> int:
        flags = os.O_WRONLY | os.O_APPEND | os.O_NOFOLLOW | os.O_NONBLOCK | os.O_CLOEXEC
        try:
            return os.open(self._path, flags)
        except FileNotFoundError:
            descriptor = os.open(self._path, flags | os.O_CREAT, 0o600)
            os.fchmod(descriptor, self._mode)
            return descriptor

    def put(self, record: logging.LogRecord) -> None:
        """Write one record."""
        descriptor = self._open()
        try:
            os.write(descriptor, (self.format(record) + "\n").encode("utf-8", "backslashreplace"))
        finally:
            os.close(descriptor)


class Syslog(Dropping):
    """Sends datagrams to syslog's socket, each from a new socket, so that a restart of syslog does no harm."""

    def __init__(self, path: str, facility: int) -> None:
        super().__init__()
        self._path = path
        self._facility = facility

    def put(self, record: logging.LogRecord) -> None:
        """Send one record."""
        priority = self._facility << 3 | _PRIORITY.get(record.levelno, 6)
        data = octets(f"<{priority}>{self.format(record)}")
        with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as sender:
            sender.sendto(data, socket.MSG_DONTWAIT, self._path)


class Journal(Dropping):
    """Sends datagrams in journald's native protocol: one field per line; values with line ends are preceded by their
    length.

    Events add their own fields: see control/events.py.
    """

    def __init__(self, path: str = JOURNAL) -> None:
        super().__init__()
        self._path = path

    def put(self, record: logging.LogRecord) -> None:
        """Send one record."""
        fields = {"MESSAGE": self.format(record)[:MAX_RECORD_LENGTH], "PRIORITY": str(_PRIORITY.get(record.levelno, 6))}
        fields.update(SYSLOG_IDENTIFIER=_choose_tag(record), LVS_LOGGER=record.name, SYSLOG_PID=str(os.getpid()))
        if isinstance(record.msg, Event):
            fields.update(record.msg.journal_fields(record.args))
        data = b"".join(_field(name, text) for name, text in fields.items())
        with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as sender:
            sender.sendto(data, socket.MSG_DONTWAIT, self._path)


def _choose_tag(record: logging.LogRecord) -> str:
    return record.name if record.name in TAGS else "lvs-agent"


def _field(name: str, text: str) -> bytes:
    data = octets(text)
    if b"\n" in data:
        return name.encode() + b"\n" + struct.pack("<Q", len(data)) + data + b"\n"
    return name.encode() + b"=" + data + b"\n"


def _stderr_is_journal() -> bool:
    """Whether stderr goes to the journal: JOURNAL_STREAM then has its device and inode (systemd.exec(5))."""
    try:
        stderr_stat = os.fstat(2)
    except OSError:
        return False
    return os.environ.get("JOURNAL_STREAM") == f"{stderr_stat.st_dev}:{stderr_stat.st_ino}"


def set_up(
    *, console: bool, detail: bool, facility: int | None, file: str | None = None, as_keepalived: bool = False
) -> None:
    """Configure the root logger.

    facility: syslog's, None for neither syslog nor journal. file: one more log. as_keepalived: add keepalived's lines.
    """
    handlers: list[logging.Handler] = []
    if facility is not None or console:
        handlers.append(_default_handler(console=console, facility=facility))
    if file is not None:
        handlers.append(File(file))
        handlers[-1].setFormatter(logging.Formatter(_DATED))
    if as_keepalived:
        handlers.append(KeepalivedLines())
    for tag in TAGS:
        logging.getLogger(tag).disabled = not as_keepalived
    logging.raiseExceptions = False  # a full disk or a missing journal must not stop a director
    root = logging.getLogger()
    root.handlers = handlers or [logging.NullHandler()]
    root.setLevel(logging.DEBUG if detail else logging.INFO)


def _default_handler(*, console: bool, facility: int | None) -> logging.Handler:
    """The journal if it reads stderr, else the console if requested, else syslog."""
    handler: logging.Handler
    if facility is not None and _stderr_is_journal() and os.path.exists(JOURNAL):
        handler = Journal()
        handler.setFormatter(logging.Formatter("%(message)s"))
    elif facility is not None and os.environ.get("JOURNAL_STREAM"):
        handler = _stderr()
        handler.setFormatter(_PriorityFormatter("%(message)s"))
    elif console or facility is None or not os.path.exists("/dev/log"):
        handler = _stderr()
        handler.setFormatter(logging.Formatter(_DATED))
    else:
        handler = Syslog("/dev/log", facility)
        handler.setFormatter(_SyslogFormatter("%(message)s"))
    return handler


def _stderr() -> logging.Handler:
    return logging.NullHandler() if sys.stderr is None else Stream(2)
