# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Waiting for the end of a process where Python or the kernel has no pidfd_open, as on Enterprise Linux 8."""

from __future__ import annotations

import errno
import os
import subprocess

import pytest

from lvs_agent.system import processes_io


def refuse(_pid: int) -> int:
    raise OSError(errno.ENOSYS, "Function not implemented")


@pytest.mark.parametrize("lacking", ["python", "kernel"])
def test_it_waits_without_pidfd_open(lacking: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(os, "pidfd_open", refuse, raising=False)
    if lacking == "python":
        monkeypatch.delattr(os, "pidfd_open")
    with subprocess.Popen(["sh", "-c", "cat; sleep 0.1"], stdin=subprocess.PIPE) as process:
        processes_io.wait_for_end(process.pid, 0.01)
        assert process.poll() is None
        process.stdin.close()
        processes_io.wait_for_end(process.pid, 60)
        assert process.poll() == 0
