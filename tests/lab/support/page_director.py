# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A director with the HTTP listener, and requests to it."""

from __future__ import annotations

import json
import socket
from typing import NamedTuple

from speaker import Speaker


class Answer(NamedTuple):
    """status: 0 if there is no answer."""

    status: int
    text: str


class PageDirector(Speaker):
    """An agent whose host has the director's name."""

    def __init__(self, name: str) -> None:
        super().__init__(name, "lvs-agent")

    def up(self) -> None:
        named = ("unshare", "--uts", "sh", "-c", 'hostname "$0" && exec "$@"', self.name)
        command = self.agent("run", "-n", "-l", "-f", str(self.conf))
        self.program = self.start(*named, *command, log=f"{self.folder}/log")


def fetch(address: str, path: str, source: str = "") -> Answer:
    """One request from the caller's namespace."""
    try:
        with socket.create_connection((address, 9650), 20, (source, 0)) as connection:
            connection.sendall(f"GET {path} HTTP/1.0\r\n\r\n".encode())
            data = b"".join(iter(lambda: connection.recv(1 << 20), b""))
    except OSError as error:
        return Answer(0, str(error))
    head, _gap, body = data.partition(b"\r\n\r\n")
    return Answer(int(head.split()[1]) if head else 0, body.decode())


def fetch_status(address: str) -> dict:
    """/status.json, or nothing."""
    answer = fetch(address, "/status.json")
    return json.loads(answer.text) if answer.status == 200 else {}
