# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""All run-time codes; pure.

To add one, declare it in the `*_codes.py` of its subject, report it with `finding.make_finding`, and run
tools/write-reference.
"""

from __future__ import annotations

from . import engine_codes, host_codes, peer_codes, primary_codes, probe_codes, service_codes, vrrp_codes
from .declaration import WARNING, Code, Source

SECTIONS = {
    "VIPs and virtual routers": vrrp_codes.CODES,
    "Services and real servers": probe_codes.CODES + service_codes.CODES + primary_codes.CODES,
    "Interfaces, kernel and firewall": host_codes.CODES,
    "Peer link, shared VIPs and BGP": peer_codes.CODES,
    "Engine, configuration and plays": engine_codes.CODES,
}
CODES = tuple(code for section in SECTIONS.values() for code in section)
BY_NAME = {name: code for code in CODES for name in (code.name, *code.aliases)}


def look_up(name: str) -> Code:
    """Return the declaration of a code, or a general one for a code that only another version of the agent has."""
    return BY_NAME.get(name) or Code(name, WARNING, Source.AGENT, "", "`lvs-agent status` has the details")
