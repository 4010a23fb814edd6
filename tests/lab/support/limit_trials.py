# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the trials of docs/limits.md share: the name of a row, and the time and memory that a trial costs."""

from __future__ import annotations

import contextlib
import json
import os
import re
import time
from collections.abc import Iterator
from pathlib import Path
from typing import TYPE_CHECKING, Any, Callable, NamedTuple

import pytest

if TYPE_CHECKING:
    import socket

KB, MIB = 1000, 1 << 20
edge_and_beyond = pytest.mark.parametrize("times", [1, 10])


class Row(NamedTuple):
    """A row of the page: words of its heading, and its first cell.

    Write both as literals: tests/unit/docs/test_limits_tried.py reads them, and holds that no row is left out.
    """

    section: str
    what: str


class Cost(NamedTuple):
    """The result of a trial, its duration in seconds, and its additional memory in MB."""

    result: Any
    seconds: float
    memory: float


def resident(pid: object = "self", field: str = "VmRSS") -> float:
    """MB of a process."""
    return int(re.search(rf"{field}:\s+(\d+)", Path(f"/proc/{pid}/status").read_text())[1]) / KB


def apart(call: Callable[[], Any]) -> Cost:
    """Run the call in a process of its own; the memory is its peak."""
    reader, writer = os.pipe()
    pid = os.fork()
    if pid == 0:
        try:
            os.close(reader)
            before, begin = resident(), time.monotonic()
            result = call()
            report = (result, time.monotonic() - begin, resident(field="VmHWM") - before)
        except BaseException as error:
            report = (f"{type(error).__name__}: {error}", 0.0, 0.0)
        os.write(writer, json.dumps(report).encode())
        os._exit(0)
    os.close(writer)
    with open(reader) as answer:
        report = json.load(answer)
    os.waitpid(pid, 0)
    return Cost(*report)


def tried(row: Row, times: int, cost: Cost) -> Any:
    """Print the row, the multiple of the limit, seconds, MB and the result; return the result."""
    summary = str(cost.result).replace("\n", " ")[:90]
    print(f"{row.what[:48]:48} {times:2} x  {cost.seconds:7.2f} s {cost.memory:6.1f} MB  {summary}")
    return cost.result


@contextlib.contextmanager
def trying(row: Row, times: int, pid: object = "self") -> Iterator[None]:
    """Print the duration of the block, and the peak growth of a running process in it."""
    Path(f"/proc/{pid}/clear_refs").write_text("5")  # resets VmHWM
    before, begin = resident(pid), time.monotonic()
    yield
    tried(row, times, Cost("holds", time.monotonic() - begin, resident(pid, "VmHWM") - before))


def rest(sock: socket.socket) -> bytes:
    """All that arrives until the other side ends the connection."""
    received = b""
    with contextlib.suppress(ConnectionError):
        while part := sock.recv(65536):
            received += part
    return received
