# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Captures frames of one interface, with tcpdump or with the packet socket of the probe."""

from __future__ import annotations

import base64
import glob
import os
import shutil
import signal
import subprocess
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Callable

from ..programs_io import C_LOCALE
from ..segment import socket_io
from ..segment.loop import READ, Loop
from . import capture

TCPDUMP, PROBE = "tcpdump", "probe"
REQUEST_INTERVAL = 1.0
"""The time in seconds between two questions for each address."""
MEBIBYTES = 8
"""The default size of a capture."""
MAX_STORED_MIB = 16
"""The largest size in MiB of the captures on a host that are read together."""
PROGRAM_TIMEOUT = 10.0
"""The longest time in seconds until tcpdump listens, or has ended."""


class CaptureError(Exception):
    """Nothing can be captured. The message says why."""


@dataclass(frozen=True)
class Capture:
    """data: the pcap file, times by this host's clock; by: what made it; cut: whether it reached its limit."""

    data: bytes
    frames: int
    by: str
    cut: bool


def capture_frames(interface: str, addresses: Sequence[str], seconds: float, max_size: int, by: str = "") -> Capture:
    """Capture for `seconds`, at most `max_size` octets, and ask every second who has each address. Raises CaptureError.

    by: TCPDUMP or PROBE. Without it, tcpdump is used if the host has it.
    """
    by = by or (TCPDUMP if tcpdump() else PROBE)
    loop = Loop(lambda _late: None)
    try:
        segment = socket_io.Segment(interface)
    except OSError as error:
        raise CaptureError(f"{interface}: {error.strerror}") from error
    try:
        end = _end_of_time(loop, segment, addresses, seconds)
        data = _by_tcpdump(loop, interface, max_size, end) if by == TCPDUMP else _by_probe(loop, segment, max_size, end)
    finally:
        segment.close()
    trimmed, frames, cut = capture.trim(data, max_size)
    return Capture(trimmed, frames, by, cut)


def tcpdump() -> str:
    """The path of tcpdump on this host, '' without one."""
    return shutil.which("tcpdump", path=os.environ.get("PATH", "") + ":/usr/sbin:/usr/bin:/sbin") or ""


def _end_of_time(
    loop: Loop, segment: socket_io.Segment, addresses: Sequence[str], seconds: float
) -> Callable[[], None]:
    """A function to call when the capture has begun: from then on, the questions and the time run."""

    def send_requests(_now: float) -> None:
        for address in addresses:
            segment.ask(address)

    def on_start() -> None:
        start = socket_io.now()
        loop.every(start, REQUEST_INTERVAL, send_requests)
        loop.at(start + seconds, lambda _now: loop.stop("done"))

    return on_start


def _by_probe(loop: Loop, segment: socket_io.Segment, max_size: int, on_start: Callable[[], None]) -> bytes:
    captured = bytearray(capture.header())
    moment, seconds = socket_io.clocks()

    def ready(_events: int) -> None:
        for _turn in range(64):
            received = segment.receive()
            if received is None:
                return
            frame, when, _own = received
            captured.extend(capture.record(seconds + when - moment, frame))
            if len(captured) > max_size:
                loop.stop("full")
                return

    socket_io.attach(segment.socket, capture.PROGRAM)
    loop.watch(segment.socket.fileno(), READ, ready)
    on_start()
    loop.run()
    return bytes(captured)


def _by_tcpdump(loop: Loop, interface: str, max_size: int, on_start: Callable[[], None]) -> bytes:
    # Without --immediate-mode, the last frames would stay in a buffer of the kernel when tcpdump is stopped.
    words = [tcpdump() or TCPDUMP, "-i", interface, "-n", "-p", "-U", "--immediate-mode"]
    words += ["-s", str(capture.SNAP_LENGTH), "-w", "-", capture.FILTER]
    try:
        program = subprocess.Popen(  # pylint: disable=ansible-bad-function
            words,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            env={**os.environ, **C_LOCALE},
        )
    except OSError as error:
        raise CaptureError(f"tcpdump: {error.strerror}") from error
    if program.stdout is None or program.stderr is None:
        raise AssertionError("both are pipes")
    captured, error_output = bytearray(), bytearray()
    output, errors = program.stdout.fileno(), program.stderr.fileno()

    def ready(_events: int) -> None:
        part = os.read(output, 1 << 16)
        captured.extend(part)
        if not part or len(captured) > max_size:
            loop.forget(output)
            loop.stop("full" if part else "ended")

    def read_errors(_events: int) -> None:
        part = os.read(errors, 1 << 12)
        is_listening = b"listening on" in error_output
        error_output.extend(part)
        if not part:
            loop.forget(errors)
        if not is_listening and b"listening on" in error_output:
            on_start()

    with program:
        loop.watch(output, READ, ready)
        loop.watch(errors, READ, read_errors)
        loop.at(
            socket_io.now() + PROGRAM_TIMEOUT,
            lambda _now: None if b"listening on" in error_output else loop.stop("silent"),
        )
        loop.run()
        program.send_signal(signal.SIGINT)
        try:
            rest, last = program.communicate(timeout=PROGRAM_TIMEOUT)
        except subprocess.TimeoutExpired:
            program.kill()
            rest, last = program.communicate()
    if b"listening on" not in error_output:
        text = (error_output + last).decode("utf-8", "replace").strip()
        raise CaptureError(f"tcpdump: {text or 'it did not begin to listen'}")
    return bytes(captured + rest)


def read_stored(patterns: Sequence[str], since: float, left_out: list[str]) -> list[dict[str, str]]:
    """{path, data in base64} of this host's capture files that were written since then, the latest first.

    Together they are at most MAX_STORED_MIB; a text about each other one is added to `left_out`.
    """
    captures, room = [], MAX_STORED_MIB << 20
    for path in sorted({path for pattern in patterns for path in glob.glob(pattern)}, key=_modified_at, reverse=True):
        if _modified_at(path) < since or not os.path.isfile(path):
            continue
        if os.path.getsize(path) > room:
            left_out.append(f"{path}: more than {MAX_STORED_MIB} MiB of captures")
            continue
        try:
            with open(path, "rb") as file:
                data = file.read(room)
        except OSError as error:
            left_out.append(f"{path}: {error.strerror}")
            continue
        room -= len(data)
        captures.append({"path": path, "data": base64.b64encode(data).decode()})
    return captures


def _modified_at(path: str) -> float:
    try:
        return os.path.getmtime(path)
    except OSError:
        return 0.0
