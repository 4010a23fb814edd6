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
    """What came of it, in how many seconds, for how many MB more than before."""

    said: Any
    seconds: float
    memory: float


def resident(pid: object = "self", field: str = "VmRSS") -> float:
    """MB of a process."""
    return int(re.search(rf"{field}:\s+(\d+)", Path(f"/proc/{pid}/status").read_text())[1]) / KB


def apart(call: Callable[[], Any]) -> Cost:
    """The call in a process of its own; the memory is the most that it ever had."""
    reader, writer = os.pipe()
    pid = os.fork()
    if pid == 0:
        try:
            os.close(reader)
            before, begin = resident(), time.monotonic()
            said = call()
            told = (said, time.monotonic() - begin, resident(field="VmHWM") - before)
        except BaseException as error:
            told = (f"{type(error).__name__}: {error}", 0.0, 0.0)
        os.write(writer, json.dumps(told).encode())
        os._exit(0)
    os.close(writer)
    with open(reader) as answer:
        told = json.load(answer)
    os.waitpid(pid, 0)
    return Cost(*told)


def tried(row: Row, times: int, cost: Cost) -> Any:
    """Print the row, how many times the limit was brought, s, MB, and what came of it; return the last."""
    said = str(cost.said).replace("\n", " ")[:90]
    print(f"{row.what[:48]:48} {times:2} x  {cost.seconds:7.2f} s {cost.memory:6.1f} MB  {said}")
    return cost.said


@contextlib.contextmanager
def trying(row: Row, times: int, pid: object = "self") -> Iterator[None]:
    """Print the time of the block, and the most that a running process grew by in it."""
    Path(f"/proc/{pid}/clear_refs").write_text("5")  # resets VmHWM
    before, begin = resident(pid), time.monotonic()
    yield
    tried(row, times, Cost("holds", time.monotonic() - begin, resident(pid, "VmHWM") - before))


def rest(sock: socket.socket) -> bytes:
    """All that arrives until the other side ends the connection."""
    got = b""
    with contextlib.suppress(ConnectionError):
        while part := sock.recv(65536):
            got += part
    return got
