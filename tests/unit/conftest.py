# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Unit tests run on the machine itself: none of them may start a director or change the packet filter there."""

from __future__ import annotations

import contextlib
import socket
import sys
import zipimport
from pathlib import Path

import hypothesis
import pytest

from lvs_agent.parent import start
from lvs_agent.peers import takeover_filter_io
from lvs_agent.system import nftables_io

sys.path.append(str(Path(__file__).parents[1]))  # for the simulator's loop, also when a single file is run
sys.path.append(str(Path(__file__).parents[1] / "lab" / "support"))  # for pages.py, which reads the manual

# ansible-test imports tests as packages, takes the wheels below the collection for folders, and ignores pyproject.toml.
if __name__.startswith("ansible_collections."):
    sys.path += sorted({str(test.parent) for test in Path(__file__).parent.rglob("test_*.py")})
    sys.path_hooks.insert(0, zipimport.zipimporter)
    sys.path_importer_cache.clear()
    hypothesis.settings.load_profile("ci")


@pytest.fixture(autouse=True)
def no_director_on_this_machine(monkeypatch) -> None:
    """`run` with a file that is accepted fails here, where it would take the file's addresses."""

    def serve(*_options: object) -> None:
        raise AssertionError("this test would run a director on this machine: use a mark of tests/lab")

    monkeypatch.setattr(start, "Parent", serve)


@pytest.fixture(autouse=True)
def no_packet_filter_on_this_machine(monkeypatch) -> None:
    """Fails a test in which the agent would run nft or iptables."""

    def run_program(words, _text=""):
        raise AssertionError(f"this test would run {words[0]} on this machine: use a mark of tests/lab")

    for module in (takeover_filter_io, nftables_io):
        monkeypatch.setattr(module, "run_program", run_program)


@pytest.fixture
def reserve_port():
    """Returns TCP ports that refuse clients until the test listens on them, and that no other socket is given."""
    with contextlib.ExitStack() as sockets:

        def reserve():
            sock = sockets.enter_context(socket.socket())
            sock.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
            sock.bind(("127.0.0.1", 0))
            return sock.getsockname()[1]

        yield reserve
