# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Announces virtual addresses: writes the routes that a routing daemon passes on to the routers (announce_table).

An address is announced once every check has a result, and only while its virtual servers can serve. Before the agent
stops, it takes the announcements back and serves on until the routers send no more packets.
"""

from __future__ import annotations

import logging
import os
import time
from collections.abc import Iterable
from typing import TYPE_CHECKING, Any, Callable

from ..control import events
from ..link.netlink_io import Netlink, batch
from ..link.routes_io import Routes
from ..plan import announced
from ..plan.parent import ANNOUNCE_DELAY
from ..system.namespaces_io import inside
from . import bird_io, drain_file

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model

    from ..plan.checks import Service
    from ..pool import state
    from ..status_types import Announced

log = logging.getLogger("checker")

QUIET = 1.0
"""Seconds without a packet after which the flows have moved to other directors."""
LOOK = 0.1
"""Seconds between two looks at the packets."""
WORDS = {0: "withdrawn", announced.PREFERRED: "announced", announced.LAST_RESORT: "last resort"}


class Announcements:
    """The announcements of one document."""

    def __init__(self) -> None:
        self.table: int | None = None
        self.delay = ANNOUNCE_DELAY
        self.withdrawn = False
        """Whether an operator has withdrawn this director."""
        self.begun = False
        """Whether every check has had a result; until then only what an earlier process announced stays announced."""
        self.refused = ""
        """What the kernel refused at the last change; '' if nothing."""
        self._path = ""
        self._namespace: str | None = None
        self._changes: Netlink | None = None
        self._routes: Routes | None = None
        self._metrics: dict[str, int] = {}
        """The wanted metric of each virtual address, without regard to `withdrawn`."""

    def open(self, drains: str) -> None:
        """Read whether this director is withdrawn. drains: the journal of drains, beside which that is kept."""
        self._path = os.path.join(os.path.dirname(drains), "withdrawn.json")
        try:
            self.withdrawn = bool(drain_file.read(self._path))
        except (OSError, ValueError) as error:
            log.error("%s is not used: %s", self._path, error)

    def configure(self, glob: model.GlobalDefs, namespace: str | None) -> None:
        """Use these settings. Without announce_table the routes of earlier settings are removed."""
        if self.table is not None and glob.announce_table is None:
            self._apply(frozenset())
        self.table = glob.announce_table
        self.delay = ANNOUNCE_DELAY if glob.announce_delay is None else glob.announce_delay
        if namespace != self._namespace:
            self._close()
        self._namespace = namespace

    def update(
        self, services: Iterable[tuple[Service, state.State]], *, reach: bool, settled: bool, repair: bool = False
    ) -> None:
        """Bring the routes in line with the pools. reach: IPVS can be accessed; else nothing is served or announced.
        settled: every check has a result. repair: read the kernel's routes even if nothing is to change.
        """
        if self.table is None:
            return
        metrics, before = announced.metrics(services), (self._metrics, self.begun)
        self._metrics, self.begun = metrics if reach else dict.fromkeys(metrics, 0), self.begun or settled
        if repair or before != (self._metrics, self.begun):
            self._sync()

    def _sync(self) -> None:
        if self.table is None:
            return
        wanted = {address: 0 if self.withdrawn else metric for address, metric in self._metrics.items()}
        if not self.begun:
            known = {entry.address for entry in self._read() if entry.table == self.table}
            wanted = {address: metric if address in known else 0 for address, metric in wanted.items()}
        self._apply(announced.entries(self.table, wanted))

    def _read(self) -> list[announced.Entry]:
        """Our routes in the kernel."""
        try:
            if self._routes is None or self._changes is None:
                with inside(self._namespace):
                    self._routes, self._changes = Routes(), Netlink()
            found = self._routes.read(announced.PROTOCOL)
        except OSError as error:
            self._tell(f"the routes cannot be read: {error}")
            self._close()
            return []
        return [
            announced.Entry(each.address, each.table, 0 if each.kind == announced.LOCAL else each.metric)
            for each in found
        ]

    def _apply(self, want: frozenset[announced.Entry]) -> None:
        """Add and remove routes until the kernel has these."""
        have = self._read()
        if self._changes is None:
            return
        add, remove = announced.steps(have, want)
        lo = {"lo": 1}
        failures = [
            *self._changes.apply(batch(tuple(announced.routes(add)), lo)),
            *self._changes.apply(batch(tuple(announced.routes(remove[::-1])), lo, remove=True)),
        ]
        self._tell("; ".join(map(str, failures)))
        now = {entry.address: entry.metric for entry in want if entry.metric}
        for entry in (*add, *remove):
            if entry.metric and (entry in add or entry.address not in now):
                log.info(events.ANNOUNCED, entry.address, WORDS[now.get(entry.address, 0)])

    def _tell(self, trouble: str) -> None:
        if trouble and trouble != self.refused:
            log.error("announcements: %s", trouble)
        self.refused = trouble

    def ask(self, kind: str) -> dict[str, Any]:
        """Withdraw this director or announce it again, as an operator asked, and return the answer."""
        if self.table is None:
            return {"ok": False, "error": "nothing is announced here: the file has no announce_table"}
        if kind != "announced":
            withdrawn = kind == "withdraw"
            try:
                drain_file.write(self._path, [{"since": time.time()}] if withdrawn else [])
            except OSError as error:
                return {"ok": False, "error": f"{self._path} cannot be written: {error.strerror}"}
            if withdrawn != self.withdrawn:
                log.info("this director is %s, as asked", "withdrawn" if withdrawn else "announced again")
            self.withdrawn = withdrawn
            self._sync()
        return {"ok": True}

    def leave(self, packets: Callable[[], int]) -> None:
        """Withdraw all addresses, and return when no packets come any more, at the latest after `delay` seconds.
        packets: how many have come so far.
        """
        if self.table is None:
            return
        there = [entry for entry in self._read() if entry.table == self.table]
        self._apply(announced.entries(self.table, dict.fromkeys(self._metrics, 0)))
        begin = moved = time.monotonic()
        count = packets()
        while there and (now := time.monotonic()) < min(begin + self.delay, moved + QUIET):
            time.sleep(LOOK)
            if packets() != count:
                count, moved = packets(), now
        if there:
            log.info("withdrawn; served on for %.1f s", time.monotonic() - begin)

    def close(self) -> None:
        """Remove all our routes."""
        if self.table is not None:
            self._apply(frozenset())
        self._close()

    def _close(self) -> None:
        for each in (self._changes, self._routes):
            if each is not None:
                each.close()
        self._changes = self._routes = None

    def status(self) -> Announced | None:
        """Ready for JSON; None without announce_table."""
        if self.table is None:
            return None
        here = {entry.address: entry.metric for entry in self._read() if entry.table == self.table}
        return {
            "table": self.table,
            "withdrawn": self.withdrawn,
            "refused": self.refused,
            "routers": bird_io.sessions(),
            "addresses": {address: WORDS.get(here.get(address, 0), "announced") for address in sorted(self._metrics)},
        }


def release() -> None:
    """Remove the routes that a killed agent left."""
    left = Announcements()
    left.table = 0
    left.close()
