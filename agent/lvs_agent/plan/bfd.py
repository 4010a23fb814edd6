# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Translates the document to BFD sessions, and chooses the process that runs them. Pure.

Only one process can use UDP port 3784. If VRRP tracks sessions it is the VRRP process, so that it gets their states
without delay; otherwise, for BFD_CHECKs only, a separate process.
"""

from __future__ import annotations

from collections.abc import Set as AbstractSet
from dataclasses import dataclass
from ipaddress import ip_address

from ansible_collections.lvs.cluster.plugins.module_utils.conf import model

from ..bfd.session import Config

_TTL, _KEEPALIVED_HOP_LIMIT = 255, 64


@dataclass(frozen=True)
class BfdPeer:
    """One bfd_instance. `max_hops`: routers that packets may have passed, -1: any number. `ttl`: None if not set."""

    neighbour: str
    config: Config
    source: str | None = None
    ttl: int | None = None
    max_hops: int = 0
    multihop: bool = False

    @property
    def sent_ttl(self) -> int:
        """The TTL of our packets."""
        return self.ttl or _TTL

    @property
    def min_ttl(self) -> int:
        """The smallest TTL to accept (RFC 5881 5); keepalived sends IPv6 with a hop limit of 64."""
        sent = self.ttl or (_KEEPALIVED_HOP_LIMIT if ":" in self.neighbour else _TTL)
        return 0 if self.max_hops < 0 else sent - self.max_hops


def list_tracked_sessions(document: model.Document) -> frozenset[str]:
    """The sessions that VRRP tracks."""
    lines = [line for block in document.vrrp_instances for line in block.track_bfd]
    lines += (line for block in document.vrrp_sync_groups for line in block.track_bfd)
    return frozenset(line.name for line in lines)


def list_checked_sessions(document: model.Document) -> frozenset[str]:
    """The sessions that BFD_CHECKs use."""
    if not document.bfd_instances:
        return frozenset()
    servers = (server for block in document.virtual_servers for server in block.all_servers)
    checks = (check for server in servers for check in server.checks)
    return frozenset(check.name for check in checks if isinstance(check, model.BfdCheck) and check.name is not None)


def needs_own_process(document: model.Document, *, vrrp: bool, checkers: bool) -> bool:
    """Whether a separate BFD process is needed. vrrp, checkers: whether these processes run."""
    return checkers and bool(list_checked_sessions(document)) and not (vrrp and bool(list_tracked_sessions(document)))


def bfd_sessions(document: model.Document, names: AbstractSet[str]) -> dict[str, BfdPeer]:
    """The sessions of these names."""
    return {each.name: _peer(each) for each in document.bfd_instances if each.name in names}


def _peer(block: model.BfdInstance) -> BfdPeer:
    usual = Config()
    return BfdPeer(
        neighbour=str(ip_address(block.neighbor_ip or "")),
        config=Config(
            min_tx=block.min_tx or usual.min_tx,
            min_rx=block.min_rx or usual.min_rx,
            idle_tx=block.idle_tx or usual.idle_tx,
            multiplier=block.multiplier or usual.multiplier,
            passive=bool(block.passive),
        ),
        source=block.source_ip,
        ttl=block.ttl,
        max_hops=block.max_hops or 0,
        multihop=bool(block.multihop),
    )
