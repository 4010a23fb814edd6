# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What became of the connections of floating IPs that have left a host, by its agent's status; pure."""

from __future__ import annotations

from typing import TYPE_CHECKING

from ..text import format_count

if TYPE_CHECKING:
    from ..status_types import Moves, Status


def read_moves(status: Status | None) -> Moves:
    """Return what the status says of connections after moves of VIPs. Without a peer link, all of it is empty."""
    peers = status.get("peers") if status else None
    return (peers.get("moves") if peers else None) or {"finishing": {}, "reset": {}, "passing": {}, "obstacle": ""}


def count_takeovers(status: Status | None) -> dict[str, int]:
    """Return how often the agent has become the master of each VIP. The status of an old agent may lack keys."""
    vrrp = status.get("vrrp") if status else None
    return {
        address.partition("/")[0]: instance.get("counters", {}).get("became_master", 0)
        for instance in (vrrp["instances"].values() if vrrp else ())
        for address in (*instance.get("virtual_ipaddress", ()), *instance.get("virtual_ipaddress_excluded", ()))
    }


def list_unfinished(status: Status | None) -> list[str]:
    """Return a sentence for each VIP whose connections the host still finishes."""
    sentences = []
    for vip, row in read_moves(status)["finishing"].items():
        count = "the connections" if row["connections"] is None else format_count(row["connections"], "connection")
        sentences.append(f"it finishes {count} of {vip}, for at most {row['seconds_left']:.0f} s more")
    return sentences


def list_resets(status: Status | None) -> list[str]:
    """Return a sentence for each VIP whose connections were reset when it last left the host."""
    return [
        f"it has reset {format_count(row['connections'], 'connection')} of {vip}, because {row['reason']}"
        for vip, row in read_moves(status)["reset"].items()
    ]
