# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find in a capture the requests that were open on a host when its floating IP moved away.

No engine can save them: the connection is on a host that no longer has the address. Every other request must be answered.
"""

from __future__ import annotations

import itertools
import math
import re
import subprocess
from dataclasses import dataclass

FROM_SERVER = re.compile(
    r"(?P<time>[\d.]+) (?P<mac>\S+) > .* > [\d.]+\.(?P<port>\d+): Flags \[(?P<flags>\S+)\], (?P<rest>.*)"
)
LONGEST_OPEN = 0.5  # seconds: a request that waits longer while its host accepts others is a fault of that host


@dataclass
class Connection:
    """One that a host has accepted."""

    mac: str
    port: int
    accepted: float
    sequence: str
    answered: float = math.inf


def start_capture(cluster, address, path):
    """Record what the client exchanges with the address, until the returned process is terminated."""
    options = ["-i", "lan", "-s", "128", "--immediate-mode", "-Z", "root", "-w", str(path)]
    process = subprocess.Popen(cluster.inside(["tcpdump", *options, f"host {address}"]), stderr=subprocess.PIPE)
    assert b"listening" in process.stderr.readline()
    return process


def read_capture(path, expression):
    """The packets that match, one on each line."""
    command = ["tcpdump", "-tt", "-n", "-e", "-r", str(path), expression]
    return subprocess.run(command, capture_output=True, text=True, check=True).stdout.splitlines()


def list_connections(lines):
    """The connections in the order of their acceptance, from the packets that the servers sent."""
    connections, by_port = [], {}
    for line in lines:
        packet = FROM_SERVER.match(line)
        port = int(packet["port"])
        if packet["flags"] == "S.":
            sequence = packet["rest"].partition(",")[0]
            if port not in by_port or by_port[port].sequence != sequence:  # not sent again
                by_port[port] = Connection(packet["mac"], port, float(packet["time"]), sequence)
                connections.append(by_port[port])
        elif port in by_port and "length 0" not in packet["rest"]:
            by_port[port].answered = min(by_port[port].answered, float(packet["time"]))
    return connections


def find_open_at_move(connections):
    """Those that a host accepted last of all before another took over, and had not answered by then."""
    found = []
    terms = [list(term) for _mac, term in itertools.groupby(connections, key=lambda connection: connection.mac)]
    for term, following in zip(terms, terms[1:]):
        moved = following[0].accepted
        for connection in reversed(term):
            if connection.answered < moved or term[-1].accepted - connection.accepted > LONGEST_OPEN:
                break
            found.append(connection)
    return found
