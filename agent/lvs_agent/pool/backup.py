# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whether the backup servers of a pool take the place of the primary ones. Pure.

The threshold is that of keepalived's pull request 2703: a percentage of the primary servers, by their number. The
backup servers also take over when the quorum is lost, and when no primary server can take a connection, so that a
service is never left to its sorry server, or to nobody, while a backup server could serve.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple


class Readiness(NamedTuple):
    """One server. up: by its checks; one that the floor holds is not. available: not drained, and not of weight 0."""

    up: bool
    available: bool


def takes_over(
    primaries: Sequence[Readiness], backups: Sequence[Readiness], threshold: int, *, quorum_up: bool
) -> bool:
    """Whether the backup servers serve. threshold: in percent."""
    if not _can_serve(backups):
        return False
    failed = sum(not server.up for server in primaries)
    return 100 * failed >= threshold * len(primaries) or not quorum_up or not _can_serve(primaries)


def _can_serve(servers: Sequence[Readiness]) -> bool:
    return any(server.up and server.available for server in servers)
