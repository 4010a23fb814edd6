# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Announces virtual addresses: writes the routes that a routing daemon passes on to the routers (announce_table).

An address is announced once every check has a result, and only while its virtual servers can serve. Before the agent
stops, it withdraws the announcements and keeps serving until the routers send no more packets.
"""

from __future__ import annotations

import contextlib
import logging
import os
import time
from collections.abc import Iterable
from typing import TYPE_CHECKING, Callable

from ansible_collections.lvs.cluster.plugins.module_utils.state_file_io import StateFile, parse_rows

from ..control import events
from ..link.netlink_io import Netlink, batch
from ..link.routes_io import Routes
from ..plan import announced
from ..plan.parent import ANNOUNCE_DELAY
from ..pool.idle import IdleWatch, Packets
from ..system.namespaces_io import inside
from . import bird_io

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
    from ansible_collections.lvs.cluster.plugins.module_utils.status_types import Announced

    from ..plan.checks import Service
    from ..pool import state

log = logging.getLogger("checker")

POLL_INTERVAL = 0.1
"""Seconds between two readings of the packet counter."""
STATE_NAMES = {0: "withdrawn", announced.PREFERRED: "announced", announced.LAST_RESORT: "last resort"}


def _open_file(folder: str) -> StateFile[list[float]]:
    return StateFile(os.path.join(folder, "withdrawn.json"), lambda rows: parse_rows(lambda row: row["since"], rows))


class Announcements:
    """The announcements of one document."""

    def __init__(self) -> None:
        self.table: int | None = None
        self.delay = ANNOUNCE_DELAY
        self.withdrawn = False
        """Whether an operator has withdrawn this director."""
        self.checks_settled = False
        """Whether every check has had a result; until then only what an earlier process announced stays announced."""
        self.refused = ""
        """What the kernel refused at the last change; '' if nothing."""
        self.file = _open_file("")
        self._namespace: str | None = None
        self._changes: Netlink | None = None
        self._routes: Routes | None = None
        self._metrics: dict[str, int] = {}
        """The wanted metric of each virtual address, without regard to `withdrawn`."""

    def open(self, folder: str) -> None:
        """Read from this directory whether the director is withdrawn."""
        self.file = _open_file(folder)
        self.withdrawn = bool(self.file.read())
        if self.file.damage:
            log.error("%s", self.file.describe_damage())
            with contextlib.suppress(OSError):  # the damage stays a problem
                self.file.write([{"since": time.time()}] if self.withdrawn else [])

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
        self, services: Iterable[tuple[Service, state.State]], *, reachable: bool, settled: bool, repair: bool = False
    ) -> None:
        """Bring the routes in line with the pools. reachable: IPVS can be accessed; else nothing is served or
        announced. settled: every check has a result. repair: read the kernel's routes even if nothing is to change.
        """
        if self.table is None:
            return
        metrics, before = announced.metrics(services), (self._metrics, self.checks_settled)
        self._metrics, self.checks_settled = (
            metrics if reachable else dict.fromkeys(metrics, 0),
            self.checks_settled or settled,
        )
        if repair or before != (self._metrics, self.checks_settled):
            self._sync()

    def list_protocols(self) -> list[int]:
        """Return the protocol number of the routes, if there can be any."""
        return [] if self.table is None else [announced.PROTOCOL]

    def _sync(self) -> None:
        if self.table is None:
            return
        metrics = {address: 0 if self.withdrawn else metric for address, metric in self._metrics.items()}
        if not self.checks_settled:
            present = {entry.address for entry in self._read() if entry.table == self.table}
            metrics = {address: metric if address in present else 0 for address, metric in metrics.items()}
        self._apply(announced.entries(self.table, metrics))

    def _read(self) -> list[announced.Entry]:
        """Our routes in the kernel."""
        try:
            if self._routes is None or self._changes is None:
                with inside(self._namespace):
                    self._routes, self._changes = Routes(), Netlink()
            routes = self._routes.read(announced.PROTOCOL)
        except OSError as error:
            self._record_error(f"the routes cannot be read: {error}")
            self._close()
            return []
        return [
            announced.Entry(each.address, each.table, 0 if each.kind == announced.LOCAL else each.metric)
            for each in routes
        ]

    def _apply(self, desired: frozenset[announced.Entry]) -> None:
        """Add and remove routes until the kernel has these."""
        current = self._read()
        if self._changes is None:
            return
        add, remove = announced.steps(current, desired)
        lo = {"lo": 1}
        failures = [
            *self._changes.apply(batch(tuple(announced.routes(add)), lo)),
            *self._changes.apply(batch(tuple(announced.routes(remove[::-1])), lo, remove=True)),
        ]
        self._record_error("; ".join(map(str, failures)))
        metrics = {entry.address: entry.metric for entry in desired if entry.metric}
        for entry in (*add, *remove):
            if entry.metric and (entry in add or entry.address not in metrics):
                log.info(events.ANNOUNCED, entry.address, STATE_NAMES[metrics.get(entry.address, 0)])

    def _record_error(self, error: str) -> None:
        if error and error != self.refused:
            log.error("announcements: %s", error)
        self.refused = error

    def handle_request(self, kind: str) -> dict[str, object]:
        """Withdraw this director or announce it again, as an operator asked, and return the answer."""
        if self.table is None:
            return {"ok": False, "error": "nothing is announced here: the file has no announce_table"}
        if kind != "announced":
            withdrawn = kind == "withdraw"
            try:
                self.file.write([{"since": time.time()}] if withdrawn else [])
            except OSError:
                return {"ok": False, "error": self.file.write_error}
            if withdrawn != self.withdrawn:
                log.info("this director is %s, as asked", "withdrawn" if withdrawn else "announced again")
            self.withdrawn = withdrawn
            self._sync()
        return {"ok": True}

    def withdraw_and_wait(self, packets: Callable[[], Packets]) -> None:
        """Withdraw all addresses, and return when no packets come any more, at the latest after `delay` seconds.
        packets: how many have come so far.
        """
        if self.table is None:
            return
        present = [entry for entry in self._read() if entry.table == self.table]
        self._apply(announced.entries(self.table, dict.fromkeys(self._metrics, 0)))
        started_at = time.monotonic()
        watch = IdleWatch(packets(), started_at)
        while present and time.monotonic() < started_at + self.delay:
            time.sleep(POLL_INTERVAL)
            if watch.is_idle(packets(), time.monotonic()):
                break
        if present:
            log.info("routes withdrawn; kept serving for %.1f s afterwards", time.monotonic() - started_at)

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
        metrics = {entry.address: entry.metric for entry in self._read() if entry.table == self.table}
        routing = bird_io.Routing("its network namespace cannot be entered", {})
        with contextlib.suppress(OSError), inside(self._namespace):
            routing = bird_io.read_routing()
        return {
            "table": self.table,
            "withdrawn": self.withdrawn,
            "refused": self.refused,
            "daemon": routing.daemon,
            "routers": routing.sessions,
            "addresses": {
                address: STATE_NAMES.get(metrics.get(address, 0), "announced") for address in sorted(self._metrics)
            },
        }


def release() -> None:
    """Remove the routes that a killed agent left."""
    announcements = Announcements()
    announcements.table = 0
    announcements.close()
