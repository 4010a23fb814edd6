# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Says what repairs failed requests, from the way in which they have failed, for `status`, `doctor` and plays; pure."""

from __future__ import annotations

from collections.abc import Collection
from typing import TYPE_CHECKING

from ..failure_kind import FailureKind, suggest_remedy
from .records import NO_MASTER, REFUSED

if TYPE_CHECKING:
    from .records import Symptom

OPEN_FIREWALL = "open this port of the VIP in the master's firewall"
_OF_METHODS = {
    "DR": "the server needs the VIP on lo, and its rp_filter must admit the clients",
    "TUN": "the server needs the VIP on its tunnel, and its rp_filter must admit the clients",
    "NAT": "the server's responses must go back through the master",
}


def choose_remedy(result: str, symptom: Symptom, methods: Collection[str], *, is_direct: bool = False) -> str:
    """Return the remedy for failed requests.

    methods: the forwarding methods of the real servers; none for a floating IP.
    is_direct: the master has asked one server, so its own firewall plays no part.
    """
    if result == NO_MASTER:
        return "no host answers for the VIP: see that a director is master, and that the network passes ARP to it"
    if symptom.kind is FailureKind.EXPIRED or symptom.status >= 500:
        return suggest_remedy(symptom.kind or FailureKind.BAD_RESPONSE, symptom.status)
    if symptom.status:
        return "restore that page, or name one that works in `probe`"
    if symptom.kind is FailureKind.SILENT and result == REFUSED:
        return "a firewall passes only the first packet: let it accept all packets to this port, also invalid ones"
    if symptom.kind is FailureKind.SILENT:
        return "the connection works, but no response comes: look whether the application hangs or is overloaded"
    if symptom.has_connected:
        return "the connection works, but the response is wrong: read the application's log"
    if symptom.kind is FailureKind.REFUSED:
        return _remedy_refusal(methods, is_direct=is_direct)
    if not methods:
        return f"{OPEN_FIREWALL}, and in any filter on the way to it"
    firewalls = "the server's firewall" if is_direct else "the firewalls of the master and the servers"
    needs = (f"with {method}, {need}" for method, need in _OF_METHODS.items() if method in methods)
    return "; ".join((f"open the port in {firewalls}", *needs))


def _remedy_refusal(methods: Collection[str], *, is_direct: bool) -> str:
    """Return the remedy for refused connections. The arguments are those of choose_remedy."""
    if not methods:
        return "start the application on the master, let it listen on the VIP, and see that no firewall rejects clients"
    place = "its own address" if set(methods) == {"NAT"} else "the VIP"
    remedy = f"start the application on the server, let it listen on {place}, and see that no firewall rejects clients"
    return remedy if is_direct else f"{remedy}; the master also refuses them while no server gets clients"
