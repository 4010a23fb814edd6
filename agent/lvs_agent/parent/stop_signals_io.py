# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Logs who stops the agent. Many tutorials let a tracked script do that, and the VIPs then leave without a cause.

Python's handlers do not learn the sender of a signal, so these signals are blocked and read from a signalfd(2).
"""

from __future__ import annotations

import contextlib
import ctypes
import logging
import os
import select
import signal
import struct
from typing import TYPE_CHECKING, Callable, NamedTuple

from ansible_collections.lvs.cluster.plugins.module_utils.text import from_octets, printable

from ..system.signal_numbers import STOPS

if TYPE_CHECKING:
    from ..loop import Loop

log = logging.getLogger("lvs-agent")

_SIGNAL_INFO = struct.Struct("=I8xII108x")  # signalfd_siginfo: number, pid, uid
_SIGSET_SIZE = 128
_FORKED_WITHOUT_EXEC = 0x40  # PF_FORKNOEXEC
_MAX_PROCESSES = 32
"""Processes that are read in the search for scripts. There can be thousands, and the stop waits."""


class StopSignals:
    """Between `open` and `close` it receives the signals in place of the loop's handlers."""

    def __init__(self, loop: Loop, stop: Callable[[], None]) -> None:
        self._loop, self._stop = loop, stop
        self._descriptor = -1

    def open(self, *, ignore_sigint: bool) -> None:
        """Begin. A process that is started meanwhile must unblock STOPS. Without a descriptor the handlers stay."""
        numbers = (signal.SIGTERM,) if ignore_sigint else STOPS
        libc, mask = ctypes.CDLL(None), ctypes.create_string_buffer(_SIGSET_SIZE)
        for number in numbers:
            libc.sigaddset(mask, int(number))
        self._descriptor = libc.signalfd(-1, mask, os.O_NONBLOCK | os.O_CLOEXEC)
        if self._descriptor >= 0:
            self._loop.watch(self._descriptor, select.EPOLLIN, self._on_signal)
            signal.pthread_sigmask(signal.SIG_BLOCK, numbers)

    def close(self) -> None:
        """Give the signals back to the handlers."""
        self._loop.forget(self._descriptor)
        self.abandon()
        signal.pthread_sigmask(signal.SIG_UNBLOCK, STOPS)

    def abandon(self) -> None:
        """Close the descriptor in a forked child, which shares the loop's epoll with its parent."""
        if self._descriptor >= 0:
            os.close(self._descriptor)
        self._descriptor = -1

    def _on_signal(self, _events: int) -> None:
        number, pid, uid = _SIGNAL_INFO.unpack(os.read(self._descriptor, _SIGNAL_INFO.size))
        try:
            sender = _describe_sender(pid, uid)
            if scripts := _list_scripts():  # the sender is systemd if one of them runs `systemctl stop`
                sender += f"; running scripts: {', '.join(scripts)}"
            log.info("%s from %s", signal.Signals(number).name, sender)
        finally:
            self._stop()


class _Process(NamedTuple):
    name: str
    """Without its arguments, which may contain secrets."""
    parent: int
    session: int
    flags: int


def _read_process(pid: int) -> _Process | None:
    try:
        with open(f"/proc/{pid}/stat", "rb") as file:
            head, _bracket, tail = file.read().rpartition(b")")
        words = tail.split()
        return _Process(printable(from_octets(head.partition(b"(")[2])), int(words[1]), int(words[3]), int(words[6]))
    except (OSError, IndexError):
        return None


def _describe_sender(pid: int, uid: int) -> str:
    if not pid:
        return "the terminal, or from outside this container"
    sender = _read_process(pid)
    if sender is None:
        return f"a process that has ended (pid {pid}, uid {uid})"
    text = f"{sender.name} (pid {pid}, uid {uid})"
    parent = _read_process(sender.parent)
    return f"{text}, started by {parent.name}" if parent else text


def _list_scripts() -> list[str]:
    """Name the programs that the agent's processes have started in sessions of their own."""
    names, pending = set(), _list_children(os.getpid())
    for _count in range(_MAX_PROCESSES):
        if not pending:
            break
        pid = pending.pop(0)
        process = _read_process(pid)
        if process and process.flags & _FORKED_WITHOUT_EXEC:
            pending += _list_children(pid)
        elif process and process.session == pid:
            names.add(process.name)
    return sorted(names)


def _list_children(pid: int) -> list[int]:
    with contextlib.suppress(OSError), open(f"/proc/{pid}/task/{pid}/children", "rb") as file:
        return [int(word) for word in file.read().split()]
    return []
