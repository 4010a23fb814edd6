# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""routed_flows.py serve | routed_flows.py COUNT ADDRESS...

Flows that live only while a firewall between their ends knows them. The client opens COUNT of each kind to each address:
downloads, idle TCP connections, and UDP flows on which only the server goes on sending. It prints a line when all are open.
For each line on its input, it then prints how many of each kind are broken, and the longest pause since the last line.
"""

from __future__ import annotations

import contextlib
import json
import select
import socket
import sys
import time

PORTS = {"downloads": 7001, "idle": 7002, "udp": 7003}
EVERY = 0.05
"""Seconds between two packets of a download or a UDP flow."""
LIMIT = 20.0
"""Seconds after a question in which a flow must show that it lives."""


def listen(kind):
    server = socket.socket(socket.AF_INET6, socket.SOCK_DGRAM if kind == "udp" else socket.SOCK_STREAM)
    server.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    server.bind(("::", PORTS[kind]))
    if kind != "udp":
        server.listen(1024)
    return server


def serve():
    downloads, idle, udp = map(listen, PORTS)
    streams, echoes, receivers, due = [], [], set(), 0.0
    while True:
        for ready in select.select([downloads, idle, udp, *echoes], [], [], max(0.0, due - time.monotonic()))[0]:
            if ready is udp:
                receivers.add(udp.recvfrom(100)[1])
            elif ready in (downloads, idle):
                (streams if ready is downloads else echoes).append(ready.accept()[0])
            elif not (receive(ready) and send(ready)):
                echoes.remove(ready)
        if time.monotonic() >= due:
            due = time.monotonic() + EVERY
            streams = list(filter(send, streams))
            for receiver in receivers:
                with contextlib.suppress(OSError):
                    udp.sendto(b".", receiver)


def send(connection):
    """Return whether it is still open."""
    try:
        connection.send(b"." * 100, socket.MSG_DONTWAIT)
    except OSError as error:
        return isinstance(error, BlockingIOError)
    return True


def receive(connection):
    with contextlib.suppress(OSError):
        return connection.recv(65536)
    return b""


def connect(kind, address):
    family = socket.AF_INET6 if ":" in address else socket.AF_INET
    flow = socket.socket(family, socket.SOCK_DGRAM if kind == "udp" else socket.SOCK_STREAM)
    flow.settimeout(LIMIT)
    flow.connect((address, PORTS[kind]))
    if kind != "downloads":
        send(flow)
    flow.recv(100)
    return flow


def hold(count, addresses):
    kinds = {connect(kind, address): kind for kind in PORTS for address in addresses for _each in range(count)}
    heard, longest, asked_at = dict.fromkeys(kinds, time.monotonic()), 0.0, None
    print("open", flush=True)
    while True:
        for ready in select.select([*heard, sys.stdin], [], [], EVERY)[0]:
            now = time.monotonic()
            if ready is sys.stdin:
                if not sys.stdin.readline():
                    return
                asked_at = now + 2 * EVERY  # earlier packets may have waited in a buffer
            elif not receive(ready):
                del heard[ready]
            else:
                longest = max(longest, 0.0 if kinds[ready] == "idle" else now - heard[ready])
                heard[ready] = now
        if asked_at is None or time.monotonic() < asked_at:
            continue
        silent = [flow for flow, heard_at in heard.items() if heard_at < asked_at]
        if silent and time.monotonic() < asked_at + LIMIT:
            for flow in silent:
                if kinds[flow] == "idle":
                    send(flow)
            continue
        heard = {flow: heard_at for flow, heard_at in heard.items() if flow not in silent}
        broken = {kind: sum(flow not in heard for flow in kinds if kinds[flow] == kind) for kind in PORTS}
        print(json.dumps({"broken": broken, "longest": round(longest, 2)}), flush=True)
        kinds, longest, asked_at = {flow: kinds[flow] for flow in heard}, 0.0, None


if __name__ == "__main__":
    if sys.argv[1] == "serve":
        serve()
    else:
        hold(int(sys.argv[1]), sys.argv[2:])
