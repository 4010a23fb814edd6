# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the probe as a separate background process. It ends at its time limit, by a signal, or when its log is full.

The process holds a lock on its log, and the lock shows whether it still runs. After `limit` seconds it writes its last
record and ends, even if the process that started it is gone. If it hangs, the kernel's alarm ends it GRACE seconds
later.
"""

from __future__ import annotations

import fcntl
import gc
import json
import os
import platform
import signal
import time
from collections.abc import Iterator
from typing import TYPE_CHECKING, Callable, Protocol

from ..host.detach import DetachError, detach, is_locked
from ..optional_io import read_text
from ..segment import socket_io
from ..segment.listener import SegmentListener
from ..segment.loop import READ, Loop
from . import proof, records
from .datagrams import Datagrams
from .held_connections import HeldConnections
from .new_connections import NewConnections

if TYPE_CHECKING:
    from .settings import Settings

GRACE = 5
FLUSH_INTERVAL = 0.1
MAX_LOG_SIZE = 512 << 20


class ProbeError(Exception):
    """The probe could not be started or contacted. The message says why."""


class Log:
    """A log file. It is written in whole lines, so several processes of one host can write to it."""

    def __init__(self, path: str) -> None:
        self.fd = os.open(path, os.O_WRONLY | os.O_CREAT | os.O_APPEND | os.O_CLOEXEC, 0o600)
        self._lines: list[str] = []
        self.size = 0

    def __call__(self, kind: str, t: float, **rest: object) -> None:
        """Add a record. It is written to the file by the next `flush`."""
        self._lines.append(records.line(kind, t, **rest))

    def flush(self) -> None:
        """Write the collected records to the file."""
        if self._lines:
            data = "".join(self._lines).encode()
            self._lines.clear()
            self.size += os.write(self.fd, data)


class _Job(Protocol):
    def close(self) -> None:
        """End the job, and log what is still open."""


def serve(settings: Settings, ready: Callable[[], None]) -> None:
    """Run the probe until its limit, SIGTERM or SIGINT. Calls `ready` as soon as all sockets are open. Raises
    OSError."""
    log = Log(settings.log)
    fcntl.flock(log.fd, fcntl.LOCK_EX | fcntl.LOCK_NB)
    loop = Loop(lambda seconds: log("late", socket_io.now(), by=seconds))
    for number in (signal.SIGTERM, signal.SIGINT):
        signal.signal(number, lambda _number, _frame: loop.stop("signal"))
    signal.setitimer(signal.ITIMER_REAL, settings.limit + GRACE)
    try:
        # The probe needs little processor time, but without delay. A real-time class could block the rest of the host.
        os.nice(-20)
    except PermissionError:
        pass
    # Garbage collection during the measurement would delay the probe.
    gc.collect()
    gc.freeze()
    _begin(settings, log)
    jobs: list[_Job] = []

    def observe() -> None:
        if not jobs:
            jobs.extend(_jobs(loop, settings, log))

    if settings.mark_port:
        _receive_marks(loop, settings, log, observe)
    if settings.waits:
        reason = f"no director proved that it has {settings.address}"
        loop.at(socket_io.now() + proof.LIMIT, lambda _now: None if jobs else loop.stop(reason))
    else:
        observe()

    def tick(now: float) -> None:
        log.flush()
        if now >= end:
            loop.stop("limit")
        elif log.size > MAX_LOG_SIZE:
            loop.stop("the log is full")

    end = socket_io.now() + settings.limit
    loop.every(socket_io.now() + FLUSH_INTERVAL, FLUSH_INTERVAL, tick)

    def log_and_observe(kind: str, **rest: object) -> None:
        now, wall = socket_io.clocks()
        log(kind, now, w=wall, **rest)

    loop.every(socket_io.now(), 1.0, lambda _now: log_and_observe("clock"))
    log.flush()
    ready()
    try:
        loop.run()
    except Exception as error:
        log_and_observe("end", why=f"bug: {error!r}", drops=0)
        log.flush()
        raise
    for job in jobs:
        job.close()
    log_and_observe("end", why=loop.stopped, drops=sum(job.drops for job in jobs if isinstance(job, SegmentListener)))
    log.flush()


def _jobs(loop: Loop, settings: Settings, log: Log) -> Iterator[_Job]:
    """Start everything that sends packets to the address."""
    if settings.interface:
        watch = dict.fromkeys((settings.address, *settings.watch))
        yield SegmentListener(loop, settings.interface, watch, settings.arp_interval, log)
    if settings.port:
        yield NewConnections(loop, settings, log)
    if settings.port and settings.held and settings.protocol == "http":
        yield HeldConnections(loop, settings, log)
    if settings.udp_port:
        yield Datagrams(loop, settings, log)


def _begin(settings: Settings, log: Log) -> None:
    now, wall = socket_io.clocks()
    log(
        "start",
        now,
        version=records.VERSION,
        w=wall,
        pid=os.getpid(),
        boot=read_text("/proc/sys/kernel/random/boot_id"),
        host=settings.host or platform.node(),
        settings=settings.as_json(),
    )


def _receive_marks(loop: Loop, settings: Settings, log: Log, observe: Callable[[], None]) -> None:
    """Receive marks and write them into the log.

    A proof that a director sends from the virtual address is returned to it. After the second one, the requests start.
    A probe that sends already returns them too: that shows which of several directors gets its packets.
    """
    sock = socket_io.listening(settings.mark_port)

    def on_datagram(_events: int) -> None:
        for _turn in range(16):
            try:
                data, origin = sock.recvfrom(1024)
                mark = records.unpack_mark(data, settings.mark_token)
                if mark and mark[0] in (proof.PROVE, proof.PROVEN):
                    if socket_io.plain(origin[0]) == socket_io.plain(settings.address):
                        sock.sendto(data, origin)
                        if mark[0] == proof.PROVEN:
                            observe()
                    continue
            except OSError:
                return
            if mark:
                log("mark", socket_io.now(), label=mark[0], host=mark[1], w=mark[2])

    loop.watch(sock.fileno(), READ, on_datagram)


def start(settings: Settings) -> int:
    """Start the probe in the background and wait until it is ready. Returns its process ID. Raises ProbeError."""

    def work(report: Callable[[str], None]) -> None:
        try:
            serve(settings, lambda: report(str(os.getpid())))
        except BlockingIOError as error:
            raise ProbeError("a probe already writes this log") from error

    try:
        return int(detach(work))
    except DetachError as error:
        raise ProbeError(str(error)) from error


def running(path: str) -> bool:
    """Whether a probe is writing this log."""
    return is_locked(path)


def stop(path: str, limit: float = 10.0) -> bool:
    """Stop the probe that writes this log. Returns False if there was none. Raises ProbeError if it does not end."""
    if not running(path):
        return False
    with open(path, encoding="utf-8") as file:
        pid = int(json.loads(file.readline())["pid"])
    os.kill(pid, signal.SIGTERM)
    for number in (signal.SIGTERM, signal.SIGKILL):
        until = time.monotonic() + limit
        while time.monotonic() < until:
            if not running(path):
                return True
            time.sleep(0.02)
        if number == signal.SIGTERM and running(path):
            os.kill(pid, signal.SIGKILL)
    raise ProbeError(f"process {pid} does not end")


def mark(path: str, label: str, host: str) -> None:
    """Write a mark into the log of a probe on this host. Raises ProbeError if none is running."""
    if not running(path):
        raise ProbeError(f"no probe writes {path}")
    log = Log(path)
    now, wall = socket_io.clocks()
    log("mark", now, label=label, host=host, w=wall)
    log.flush()
    os.close(log.fd)


def follow(path: str, seconds: float, dark: float) -> float:
    """Wait for `seconds`, but stop if no new connection was answered for `dark` seconds (0: do not stop).

    Returns the time since the last answer if that was the reason to stop, otherwise 0.0. Raises ProbeError if no probe
    is running.
    """
    until = socket_io.now() + seconds
    answered = socket_io.now()
    rest = b""
    with open(path, "rb") as file:
        file.seek(0, os.SEEK_END)
        while socket_io.now() < until:
            if not running(path):
                raise ProbeError(f"no probe writes {path}")
            time.sleep(0.1)
            *lines, rest = (rest + file.read()).split(b"\n")
            for text in lines:
                if text.startswith(b'{"e":"new"'):
                    answered = max(answered, json.loads(text).get("a") or 0.0)
            if dark and socket_io.now() - answered > dark:
                return socket_io.now() - answered
    return 0.0
