# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The unicast peers of a converted virtual router. Pure."""

from __future__ import annotations

PEERS = "directors"
"""The value of `unicast_peer` for which the roles insert the other directors."""


class Peers(str):  # noqa: SLOT000 - it has an attribute
    """PEERS in a description. A keepalived.conf has no inventory, so it gets the addresses that the old files name."""

    nodes: dict[str, str]
    """By address, the node that has it, or '' if that is not known."""

    @classmethod
    def at(cls, nodes: dict[str, str]) -> Peers:
        """The peers at these addresses."""
        peers = cls(PEERS)
        peers.nodes = nodes
        return peers

    def of(self, node: str) -> list[str]:
        """The addresses of the other directors."""
        return [address for address, owner in self.nodes.items() if not owner or owner != node] or list(self.nodes)
