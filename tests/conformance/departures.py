# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Where our agent departs from a row on purpose, and why. Anything else that deviates is a fault."""

from __future__ import annotations

PHYSICAL = (
    "Like keepalived, the agent uses the interface's own MAC address by default, because port security and "
    "clouds drop frames from a second one."
)

DEPARTURES: dict[str, str] = {
    "T08": PHYSICAL,
    "T18": "The checksum includes the pseudo-header, because deployed routers verify it that way. "
    "`v3_checksum_as_v2` sends the RFC's form.",
    "T19": "Files written for keepalived may list any IPv6 address first. The agent keeps their order, and warns "
    "when it loads the file.",
    "R16": "A known router's advert with another address list is logged and accepted, because operators change the list "
    "on one router at a time. VRRP version 3 does the same, as does keepalived since 2.3.3.",
    "A01": PHYSICAL,
    "A06": PHYSICAL,
    "A07": PHYSICAL,
    "A10": "The agent leaves IPv6 router advertisements to radvd, because an LVS director is not a default router.",
    "A11": "Packets to the VIP are accepted, because the director serves them with IPVS.",
    "A12": "Packets to the VIP are accepted, because the director serves them with IPVS.",
    "A14": PHYSICAL,
    "A16": PHYSICAL,
}
