# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The part of a real server's plan that depends neither on its address nor on its weight. Pure.

It is computed once for consecutive servers with the same settings, which are most servers of a long file.
"""

from __future__ import annotations

import itertools
from collections.abc import Iterator, Sequence
from typing import TYPE_CHECKING, Any

from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective

from .services import forwarding

if TYPE_CHECKING:
    from ..checks.scheduler import Schedule


class LeavingServer(model.RealServer):
    """A server that drains because it has left DNS or the file. It has checks, but no place in the pool."""


class JoiningServer(model.RealServer):
    """A server from DNS that has never passed its checks."""

    def settings(self) -> dict[str, object]:
        """As for any server, but never equal to those of one that has passed."""
        return {**super().settings(), "joining": True}


class SharedSettings:
    """destination: keyword arguments for ipvs.table.Destination. schedules: filled by checkers.checks_of."""

    def __init__(
        self, first: model.VirtualServer, block: model.VirtualServer, server: model.RealServer, *, backup: bool
    ) -> None:
        """first: the first virtual_server block of the service. block: the one that contains the server."""
        self.backup = backup
        self.joining = isinstance(server, JoiningServer)
        self.port = effective.real_server_port(first, server)
        self.destination: dict[str, Any] = {
            "upper": server.uthreshold or 0,
            # without uthreshold it has no effect, and the kernel would refuse the server
            "lower": (server.lthreshold or 0) if server.uthreshold else 0,
            **forwarding(effective.forwarding(block, server)),
        }
        self.inhibit = effective.inhibit_on_failure(block, server)
        parts = (part for check in server.checks for part in (check, *getattr(check, "hosts", ())))
        self.data_path = any(getattr(part, "data_path", None) for part in parts)
        self.schedules: dict[int, Schedule] = {}


def with_shared(
    blocks: Sequence[model.VirtualServer],
) -> Iterator[tuple[model.VirtualServer, model.RealServer, SharedSettings]]:
    """The real servers of all blocks for one service, then their backup servers, each with its block."""
    for backup, block in itertools.product((False, True), blocks):
        previous = None
        servers = block.backup_real_servers if backup else block.real_servers
        for server in servers:
            settings = server.settings()
            if settings != previous:
                previous, shared = settings, SharedSettings(blocks[0], block, server, backup=backup)
            yield block, server, shared
