# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The changes of a pool that scripts, FIFOs, mail and SNMP report."""

from __future__ import annotations

from collections.abc import Hashable
from typing import NamedTuple, Union


class ServerUp(NamedTuple):
    """A server is up; notify_up, FIFO and mail follow."""

    server: Hashable


class ServerDown(NamedTuple):
    """A server is down; notify_down, FIFO and mail follow."""

    server: Hashable


class ServerHeld(NamedTuple):
    """A server failed but stays in the table, because of floor, fail_open or one_primary."""

    server: Hashable


class ServerFree(NamedTuple):
    """A held server is up by its checks again."""

    server: Hashable


class WeightChanged(NamedTuple):
    """A dynamic check changed the weight of a server."""

    server: Hashable
    weight: int


class QuorumUp(NamedTuple):
    """The quorum is gained: sum reached threshold. at_start: when the pool was first evaluated."""

    sum: int
    threshold: int
    at_start: bool = False


class QuorumDown(NamedTuple):
    """The quorum is lost: sum fell below threshold. at_stop: because the daemon stops."""

    sum: int
    threshold: int
    at_start: bool = False
    at_stop: bool = False


class SorryIn(NamedTuple):
    """The sorry server takes over."""


class SorryOut(NamedTuple):
    """The sorry server is not needed any more."""


class BackupIn(NamedTuple):
    """The backup servers take over; failover_up follows."""


class BackupOut(NamedTuple):
    """The backup servers give way; failover_down follows."""


Effect = Union[
    ServerUp,
    ServerDown,
    ServerHeld,
    ServerFree,
    WeightChanged,
    QuorumUp,
    QuorumDown,
    SorryIn,
    SorryOut,
    BackupIn,
    BackupOut,
]
"""One change to report, in order. The table itself follows from decision.py."""
