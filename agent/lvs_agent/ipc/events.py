# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The events that processes send to the SNMP and D-Bus processes: changes of virtual routers, groups, servers. Pure.

They are plain tuples, so that any process can unpickle them without importing other packages.
"""

from __future__ import annotations

from typing import NamedTuple, Union


class InstanceMoved(NamedTuple):
    """A virtual router changed to MASTER, BACKUP, FAULT, STOP or DELETED. source: the packed address of its adverts."""

    name: str
    state: str
    source: bytes = b""
    reason: str = ""
    """Why it became MASTER: priority (the old master sent priority 0), preempted, or no response."""


class GroupMoved(NamedTuple):
    """A sync group changed its state."""

    name: str
    state: str


class AdvertRefused(NamedTuple):
    """A virtual router discarded a packet. cause: as in the status; source: packed."""

    name: str
    cause: str
    source: bytes = b""


class ServerMoved(NamedTuple):
    """A real server went up or down; with the numbers of servers up and in total in its virtual server."""

    service: str
    server: str
    up: bool
    servers_up: int
    servers: int


class QuorumMoved(NamedTuple):
    """A virtual server gained or lost its quorum, or the daemon stops."""

    service: str
    up: bool
    servers_up: int
    servers: int
    stopping: bool = False


StateEvent = Union[InstanceMoved, GroupMoved, AdvertRefused, ServerMoved, QuorumMoved]
