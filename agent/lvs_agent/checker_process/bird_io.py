# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Asks BIRD on this host for its BGP sessions, so that the status shows whether the routers hear of the addresses."""

from __future__ import annotations

import re
import socket

PATH = "/run/bird/bird.ctl"
ANSWER_TIMEOUT = 0.3
"""Seconds to wait for BIRD, which normally answers within a millisecond."""
_STATE = re.compile(r"BGP state: +(\S+)\s+Neighbor address: +(\S+)")
_END = re.compile(r"^(?:0000|[89]\d{3}) ", re.MULTILINE)


def sessions(path: str = PATH) -> dict[str, str]:
    """The state of the session with each router, by its address. Empty if no BIRD answers."""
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
    except OSError:
        return {}
    return parse_sessions(text)


def parse_sessions(text: str) -> dict[str, str]:
    """The sessions in BIRD's answer to `show protocols all`."""
    return {address: state for state, address in _STATE.findall(text)}
