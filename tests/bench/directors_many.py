# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""directors_many.py: what 1, 2 and 4 directors behind routers carry, when the link of each one is the limit.

All hosts share the one processor of a guest, so tc limits the link to each director to far less than that processor carries.
Clients upload, because with DR only their packets pass a director. This shows that links add up, not how fast a director is.
"""

from __future__ import annotations

import contextlib
import os
import selectors
import socket
import subprocess
import sys
import time
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path[:0] = [str(ROOT), str(ROOT / "tests/lab/support")]

import conftest  # noqa: E402, F401 - makes the collection importable
from routed import Routed  # noqa: E402

VIP, MEGABITS, UPLOADS = "10.99.0.1", 4, 48
WARM, SECONDS = 2.0, 5.0


def carried(net: Routed, listener: socket.socket) -> float:
    """Megabits a second that arrive at the real server."""
    with selectors.DefaultSelector() as ready, contextlib.ExitStack() as opened:
        ready.register(listener, selectors.EVENT_READ)
        for number in range(UPLOADS):
            with net.clients[number % 2]:
                upload = opened.enter_context(socket.create_connection((VIP, 80), 20))
            upload.setsockopt(socket.SOL_SOCKET, socket.SO_SNDBUF, 4096)  # no queue overflows, so BGP loses nothing
            upload.setblocking(False)
            ready.register(upload, selectors.EVENT_WRITE)
        begin, total = time.monotonic() + WARM, 0
        while time.monotonic() < begin + SECONDS:
            for key, _events in ready.select(0.1):
                if key.fileobj is listener:
                    ready.register(opened.enter_context(listener.accept()[0]), selectors.EVENT_READ)
                elif key.events == selectors.EVENT_WRITE:
                    os.write(key.fd, bytes(2896))
                else:
                    size = 0
                    with contextlib.suppress(ConnectionResetError):  # a health check
                        size = len(os.read(key.fd, 65536))
                    if not size:
                        ready.unregister(key.fileobj)
                    total += size * (time.monotonic() >= begin)
        return total * 8 / (time.monotonic() - begin) / 1e6


def measure() -> None:
    """Print a row for each number of directors."""
    net, rates = Routed(0, 1, (VIP,)), []
    try:
        net.servers[0].kill()
        with net.servers[0]:
            listeners = [socket.create_server(("", port), backlog=1024) for port in (80, 81)]
        print(f"{UPLOADS} uploads, {MEGABITS} Mbit/s to each director\ndirectors  Mbit/s  against one")
        for count in (1, 2, 4):
            while len(net.directors) < count:
                host = net.add_director(len(net.directors) + 1)
                limit = f"tc qdisc add dev {host.name}-eth0 root tbf rate {MEGABITS}mbit burst 32k limit 1m"
                subprocess.run(limit.split(), check=True)
            net.spread_over(range(1, count + 1))
            rates.append(carried(net, listeners[0]))
            print(f"{count:9}  {rates[-1]:6.2f}  {rates[-1] / rates[0]:11.2f}", flush=True)
    finally:
        net.close()


def main() -> int:
    """On the machine start a guest, in the guest measure."""
    if "LAB" in os.environ:
        measure()
        return 0
    runner = str(ROOT / "tests/lab/uml/uml-run")
    return subprocess.call([runner, "-t", "240", "-m", "768M", "-C", str(ROOT), "--", sys.executable, __file__])


if __name__ == "__main__":
    sys.exit(main())
