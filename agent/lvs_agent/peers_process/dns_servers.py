# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the servers from DNS in the packet filters of a switch. It reads the list that the checker stores."""

from __future__ import annotations

from typing import TYPE_CHECKING, Callable

from ..checker_process import dns_journal
from ..plan import checks as plan_checks
from ..plan import dns_pools as plan_pools
from ..plan import peers as plan_peers

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model

    from ..loop import Loop
    from ..peers.takeover_filter import TakeoverFilter

READ_INTERVAL = 2.0


class StoredServers:
    """`changed` gets the filter with the present servers."""

    def __init__(self, loop: Loop, changed: Callable[[TakeoverFilter], None]) -> None:
        self._loop, self._changed = loop, changed
        self._folder = ""
        self._document: model.Document | None = None
        self._stored: dict[str, dns_journal.StoredPool] = {}

    def open(self, folder: str) -> None:
        """Read the list in this directory from now on."""
        self._folder = folder
        self._read(self._loop.now())

    def configure(self, document: model.Document) -> None:
        """Take a document whose filter has just been planned without servers from DNS."""
        self._document = document if any(block.dns_pool for block in document.virtual_servers) else None
        self._stored = {}
        self._read(self._loop.now())

    def _read(self, now: float) -> None:
        if self._document is None or not self._folder:
            return
        self._loop.wake(self, now + READ_INTERVAL, self._read)
        stored = dns_journal.read_pools(self._folder)
        if stored == self._stored:
            return
        self._stored = stored
        members = dns_journal.continue_pools(self._document, stored, 0.0)
        # Draining servers have connections too.
        serving = {name: tuple(member._replace(draining=None) for member in pool) for name, pool in members.items()}
        document = plan_pools.expand(self._document, serving)
        self._changed(plan_peers.plan_filter(document, plan_checks.plan(document, with_checks=False)))
