# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The small agent that tests of the parent process ask."""

from __future__ import annotations

import contextlib
import os
import signal

import pytest
from small_agent import Agent


@pytest.fixture(autouse=True)
def _no_agent_outlives_its_test():
    """Stop the agents that a failed test leaves running: they would keep pytest's output open for ever."""
    yield
    while Agent.started:
        left = Agent.started.pop()
        with contextlib.suppress(ChildProcessError):
            if os.waitpid(left.pid, os.WNOHANG) == (0, 0):
                left.end()


@pytest.fixture
def agent(tmp_path, request):
    agent = Agent(tmp_path, slow=getattr(request, "param", 0.0))
    children = [agent.child("vrrp"), agent.child("checker")]
    yield agent
    for pid in (agent.pid, *children):
        try:
            os.kill(pid, signal.SIGKILL)
        except ProcessLookupError:
            continue
    try:
        os.waitpid(agent.pid, 0)
    except ChildProcessError:
        pass
