# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Asks BIRD on this host for its BGP sessions, so that the status shows whether the routers hear of the addresses."""

from __future__ import annotations

import contextlib
import re
import socket
from pathlib import Path
from typing import NamedTuple

PATH = "/run/bird/bird.ctl"
DAEMONS = ("bird", "bird6", "bgpd", "ospfd", "ospf6d", "isisd", "gobgpd", "exabgp")
ANSWER_TIMEOUT = 0.3
"""Seconds to wait for BIRD, which normally answers within a millisecond."""
_STATE = re.compile(r"BGP state: +(\S+)\s+Neighbor address: +(\S+)")
_END = re.compile(r"^(?:0000|[89]\d{3}) ", re.MULTILINE)


class Routing(NamedTuple):
    """daemon: "ok", or why no routing daemon works. sessions: the state of each, by the router's address."""

    daemon: str
    sessions: dict[str, str]


def read_routing(path: str = PATH, proc: Path = Path("/proc")) -> Routing:
    """Ask BIRD for its sessions. Without its socket, any routing daemon that runs is assumed to work."""
    text = ""
    try:
        with socket.socket(socket.AF_UNIX) as control:
            control.settimeout(ANSWER_TIMEOUT)
            control.connect(path)
            control.sendall(b"show protocols all\n")
            while not _END.search(text):
                part = control.recv(65536)
                if not part:
                    break
                text += part.decode("utf-8", "replace")
    except (socket.timeout, BlockingIOError):  # the second: its queue of connections is full
        return Routing(f"BIRD does not respond at {path}", {})
    except OSError:
        return Routing("ok" if _is_daemon_running(proc) else "neither BIRD nor another routing daemon runs", {})
    return Routing("ok", parse_sessions(text))


def _is_daemon_running(proc: Path) -> bool:
    """Return whether one of DAEMONS runs in this network namespace."""
    for process in proc.glob("[0-9]*"):
        with contextlib.suppress(OSError):  # it has exited; a zombie has no net/dev
            # Each namespace has its own inode of net/dev, and unlike ns/net it needs no right to trace the process.
            is_daemon = (process / "comm").read_text(errors="replace").strip() in DAEMONS
            if is_daemon and (process / "net/dev").samefile(proc / "self/net/dev"):
                return True
    return False


def parse_sessions(text: str) -> dict[str, str]:
    """The sessions in BIRD's answer to `show protocols all`."""
    return {address: state for state, address in _STATE.findall(text)}
