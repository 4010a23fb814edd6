# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tells a tracked port that serves only the check from one that fails its clients; pure.

The short form guesses that clients use a tracked port such as 80. If that port is not open on the VIP and nothing else
is, no client can be served. If another port is, the site may well work, with a private health page.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from ..network import PEER_PORT
from . import ruleset

_HOST_PORTS = frozenset((22, 111, 5355, 9100, PEER_PORT))
"""Those that serve the host and not the VIP: ssh, rpcbind, systemd's LLMNR, the node exporter, and the peer link."""


def find_other_port(
    vip: str, guessed: int, listeners: Iterable[tuple[str, int]], firewall: Sequence[ruleset.Table] | None
) -> int:
    """Return a TCP port that is open on the VIP although the guessed one is not, or 0."""
    family = 6 if ":" in vip else 4
    reached = {vip, "::", "0.0.0.0" if family == 4 else "::"}
    ports = {
        port
        for address, port in listeners
        if address in reached
        and not ruleset.find_dropping_table(firewall or (), "input", ruleset.Packet(family, "tcp", vip, port))
    }
    return 0 if guessed in ports else min(ports - _HOST_PORTS, default=0)
