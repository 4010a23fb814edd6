# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""held_connections.py COUNT ADDRESS PORT FILE | held_connections.py serve ADDRESS PORT [SECONDS]

Holds COUNT connections open, a slow download on each: `serve` sends a byte on every one of them every SECONDS (0.5). FILE
has, always anew, how many are open, what happened to the others, and the longest time that one was without a byte.
"""

from __future__ import annotations

import errno
import json
import os
import resource
import select
import socket
import sys
import time

EVERY = 0.5
LIMIT = 15.0
"""Seconds without a byte after which a download counts as broken."""


def serve(address: str, port: int, every: float = EVERY) -> None:
    """One thread for all."""
    listener = socket.socket(socket.AF_INET6 if ":" in address else socket.AF_INET)
    listener.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    listener.bind((address, port))
    listener.listen(1024)
    listener.settimeout(0.02)
    downloads: list = []
    while True:
        due = time.monotonic() + every
        while time.monotonic() < due:
            try:
                downloads.append(listener.accept()[0])
            except socket.timeout:
                continue
        for one in list(downloads):
            try:
                one.setblocking(False)
                one.send(b".")
            except BlockingIOError:
                continue
            except OSError:
                downloads.remove(one)
                one.close()


def hold(count: int, address: str, port: int, path: str) -> None:
    """Until it is killed."""
    epoll, downloads, broken, longest = select.epoll(), {}, {}, 0.0

    def end(number: int, reason: str) -> None:
        downloads.pop(number)[0].close()
        broken[reason] = broken.get(reason, 0) + 1

    for _turn in range(count):
        one = socket.create_connection((address, port), 20)
        one.setblocking(False)
        downloads[one.fileno()] = [one, time.monotonic()]
        epoll.register(one.fileno(), select.EPOLLIN)
    due = 0.0
    while True:
        for number, _events in epoll.poll(0.2):
            now = time.monotonic()
            try:
                if not downloads[number][0].recv(100):
                    end(number, "ended")
                    continue
            except OSError as error:
                end(number, errno.errorcode.get(error.errno or 0, "?"))
                continue
            longest = max(longest, now - downloads[number][1])
            downloads[number][1] = now
        now = time.monotonic()
        if now < due:
            continue
        for number in [number for number, (_one, last_byte_at) in downloads.items() if now - last_byte_at > LIMIT]:
            end(number, "silent")
        with open(f"{path}.new", "w", encoding="utf-8") as file:
            json.dump({"open": len(downloads), "broken": broken, "longest": longest, "at": now}, file)
        os.replace(f"{path}.new", path)
        due = now + 0.2


if __name__ == "__main__":
    resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
    if sys.argv[1] == "serve":
        serve(sys.argv[2], int(sys.argv[3]), *map(float, sys.argv[4:]))
    else:
        hold(int(sys.argv[1]), sys.argv[2], int(sys.argv[3]), sys.argv[4])
