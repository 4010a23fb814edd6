# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Two directors that are linked over the loopback interface."""

from __future__ import annotations

import io
import socket
from collections.abc import Iterator
from dataclasses import replace
from typing import Any, Callable
from unittest import mock

import pytest
from linked_pair import KEY, Kernel, line

from lvs_agent.ipc import direct_io
from lvs_agent.loop import Loop
from lvs_agent.peers.takeover_filter import TakeoverFilter
from lvs_agent.peers.takeover_filter_io import Rules
from lvs_agent.peers_process import exchange, transfer_io
from lvs_agent.peers_process.directors import Directors, Host
from lvs_agent.plan.peers import Plan


@pytest.fixture
def pair(monkeypatch: pytest.MonkeyPatch, reserve_port) -> Iterator[Callable[..., Any]]:
    loop, directors, kernels, line_ends = Loop(), [], {}, direct_io.open_line()

    def make(connections: int, loses: int = 0, keys: tuple[bytes, bytes] = (KEY, KEY)) -> tuple[Any, ...]:
        ports = [reserve_port(), reserve_port()]
        for number, lines in enumerate(([line(n) for n in range(connections)], [])):
            outbox: list[object] = []
            plan = Plan(
                (("127.0.0.1", ports[1 - number]),),
                ports[number],
                keys[number],
                "same",
                checked=False,
                quiet=TakeoverFilter(),
            )
            host = replace(
                Host.open(loop, ""),
                rules=mock.Mock(return_value=mock.Mock(spec=Rules, **{"is_lost.return_value": False})),
            )
            one = Directors(loop, outbox.append, line_ends[number], host, plan)
            kernels[id(one.host.exchange)] = kernel = Kernel(lines, loses if number else 0)
            directors.append((one, outbox, kernel, plan))
        return (loop, *directors)

    def ipvs(**_options: object) -> Any:
        return current[0]

    current: list[Any] = []

    def inside(one: exchange.Exchange) -> Any:
        current[:] = [kernels[id(one)]]
        return kernels[id(one)]

    monkeypatch.setattr(exchange.Exchange, "_inside", inside)
    monkeypatch.setattr(exchange.Exchange, "connections", lambda one: kernels[id(one)].connections())
    monkeypatch.setattr(exchange.Exchange, "unbuffered", lambda one: io.BytesIO(one.connections().read().encode()))
    monkeypatch.setattr(exchange, "Ipvs", ipvs)
    monkeypatch.setattr(exchange, "is_deaf", lambda _daemon: False)
    monkeypatch.setattr(
        transfer_io,
        "open_local_sender",
        lambda _daemon: (socket.socket(socket.AF_INET, socket.SOCK_DGRAM), current[0].sock.getsockname()),
    )
    yield make
    for one, _outbox, kernel, _plan in directors:
        one.close()
        kernel.sock.close()
    for end in line_ends:
        end.close()
    loop.close()
