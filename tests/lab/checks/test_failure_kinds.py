# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Each way in which a real server fails gives its kind, on which all later decisions rest."""

from __future__ import annotations

import contextlib
import socket
import subprocess
import threading

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils import conf
from ansible_collections.lvs.cluster.plugins.module_utils.failure_kind import FailureKind

from lvs_agent.prove.run_once import run_checks_once

pytestmark = pytest.mark.netns(limit=60)

HERE, SWITCHED_OFF, WITHOUT_ROUTE = "127.0.0.1", "10.9.0.2", "10.8.0.2"
CLOSED, HANGING, UNAVAILABLE = 7001, 7002, 7003
PAGE = "url {\npath /\n}"


def respond_with_503(listener):
    with contextlib.suppress(OSError), listener.accept()[0] as connection:
        connection.recv(999)
        connection.sendall(b"HTTP/1.0 503 Later\r\n\r\n")


@pytest.fixture(scope="module", autouse=True)
def servers():
    commands = (
        "link set lo up",
        "link add eth8 up type veth peer name eth9",
        "link set eth9 up",
        "addr add 10.9.0.1/24 dev eth8",
    )
    subprocess.run(["ip", "-batch", "-"], input="\n".join(commands), text=True, check=True)
    with socket.create_server((HERE, HANGING)), socket.create_server((HERE, UNAVAILABLE)) as listener:  # noqa: SIM117
        with socket.socket(type=socket.SOCK_DGRAM) as deaf:
            deaf.bind((HERE, HANGING))
            threading.Thread(target=respond_with_503, args=(listener,), daemon=True).start()
            yield


@pytest.mark.parametrize(
    ("keyword", "lines", "address", "port", "kind", "status"),
    [
        ("TCP_CHECK", "", HERE, CLOSED, FailureKind.REFUSED, 0),
        ("TCP_CHECK", "", WITHOUT_ROUTE, 80, FailureKind.UNREACHABLE, 0),
        ("HTTP_GET", PAGE, SWITCHED_OFF, 80, FailureKind.UNREACHABLE, 0),
        ("HTTP_GET", PAGE, HERE, HANGING, FailureKind.SILENT, 0),
        ("HTTP_GET", PAGE, HERE, UNAVAILABLE, FailureKind.BAD_RESPONSE, 503),
        ("DNS_CHECK", "", HERE, CLOSED, FailureKind.REFUSED, 0),
        ("DNS_CHECK", "", HERE, HANGING, FailureKind.SILENT, 0),
        ("PING_CHECK", "", SWITCHED_OFF, 80, FailureKind.UNREACHABLE, 0),
    ],
)
def test_a_failure_has_its_kind(keyword, lines, address, port, kind, status):
    check = f"{keyword} {{\nconnect_timeout 1\n{lines}\n}}"
    text = f"virtual_server 10.0.0.1 {port} {{\nprotocol TCP\nreal_server {address} {port} {{\n{check}\n}}\n}}\n"
    (outcome,) = run_checks_once(conf.read(text, "x.conf").document).values()
    assert (outcome.ok, outcome.kind, outcome.status) == (False, kind, status)
