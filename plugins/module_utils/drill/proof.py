# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks that a director of this cluster answers for an address, before the probe sends any request to it. Pure.

On the segment of the address, the proof is the MAC address of the director that has the address now. Behind a router,
the director sends a datagram from the address, the probe returns it, and the director confirms that it arrived
(probe.py, prover.py). The labels of these datagrams are PROVE and PROVEN.

Where all directors serve the address, all of them try. Those that get their datagram back get the probe's requests too.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from typing import TYPE_CHECKING

from ..segment.findings import holds
from ..segment.frames import SHARED_MAC

if TYPE_CHECKING:
    from ..segment.view import SightingRow, View

PROVE, PROVEN = "prove", "proven"
LIMIT = 120.0
"""The time in seconds that a probe behind a router waits for the proof."""


def macs(address: str, view: View, *, shared: bool = False) -> list[str]:
    """The MAC addresses with which a host answers for an address that it has. view: the result of observe.observe
    there.

    These are the address of its interface, and those of the virtual routers (RFC 9568, 7.3) whose adverts contain the
    address. shared: the directors answer with the MAC address of active_active, which also ends with the VRID.
    """
    if not holds(view, address):
        return []
    family = 2 if ":" in address else 1
    prefix = SHARED_MAC if shared else f"00:00:5e:00:{family:02x}"
    vrids = [row["vrid"] for row in view["adverts"] if row["sent"] and address in row["addresses"]]
    return [str(view["mac"]).lower(), *(f"{prefix}:{vrid:02x}" for vrid in dict.fromkeys(vrids))]


def uses_router(route: Mapping[str, str]) -> bool:
    """Whether this route uses a router."""
    return bool(route.get("via"))


def refusal(
    address: str, route: Mapping[str, str], sightings: Sequence[SightingRow], directors: Collection[str]
) -> str:
    """Why nothing may be sent to an address on this host's own segment. '' if only a director answers for it.

    route: the route to it as {"via", "dev"}, empty if there is none. sightings: the sightings in this host's view.
    """
    if not route:
        return f"this host has no route to {address}: probe from a client of the service"
    if route["dev"] == "lo":
        return f"this host has {address} itself: probe from a client of the service"
    answer = sorted(
        {str(row["mac"]).lower() for row in sightings if row["address"] == address and row["how"] == "reply"}
    )
    strangers = [mac for mac in answer if mac not in {one.lower() for one in directors}]
    names = ", ".join(directors)
    if strangers:
        return (
            f"{', '.join(strangers)} answers for {address} on {route['dev']},"
            f" but is not a director of this cluster ({names})"
        )
    if not answer:
        return f"nobody answers for {address} on {route['dev']}: it is not the segment of this cluster's directors"
    return ""
