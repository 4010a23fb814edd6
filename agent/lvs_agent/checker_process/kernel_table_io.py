# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads and writes the kernel's IPVS table for the checker. Errors are logged and kept for the status, never raised."""

from __future__ import annotations

import contextlib
import errno
import logging
from collections.abc import Container, Iterable, Iterator, Sequence
from socket import IPPROTO_UDP
from typing import TYPE_CHECKING, Callable

from ..control import events
from ..ipvs import connections
from ..ipvs.diff import Verb, diff, diff_hash_weights, with_hash_weights
from ..ipvs.netlink_io import CONNECTIONS
from ..ipvs.order import diff_order
from ..ipvs.sysctls_io import read_switch
from ..ipvs.table import Destination
from ..system.namespaces_io import inside

if TYPE_CHECKING:
    from ..ipvs.diff import Change
    from ..ipvs.failure import RefusedChange
    from ..ipvs.netlink_io import Ipvs
    from ..ipvs.stats import ServiceStats
    from ..ipvs.table import Entry, ServiceKey, Table
    from .stranded import Removals

log = logging.getLogger("checker")

RETRY_DELAY = 2.0
"""Seconds from a first error to the attempt that decides whether the director is impaired."""
RECONCILE_INTERVAL = 10.0
"""Seconds between two comparisons with the kernel's table when no verdict changes."""


class KernelTable:
    """The socket to IPVS, which `dump` opens when there is none."""

    def __init__(self, namespace: Callable[[], str | None], open_ipvs: Callable[[], Ipvs]) -> None:
        """namespace: returns the name of the table's network namespace, None for that of the process."""
        self._namespace, self._open_ipvs = namespace, open_ipvs
        self.ipvs: Ipvs | None = None
        self.counters = {"changes": 0, "refused": 0, "reconciles": 0, "repaired": 0, "added": 0}
        self.failures: dict[ServiceKey, list[RefusedChange]] = {}
        """What the kernel refused at the last update of each service."""
        self.access_error = ""
        """Why the table cannot be accessed; '' when it can."""
        self.on_access_change: Callable[[str], None] = lambda _error: None
        """Called with the error when the table cannot be accessed, and with '' when it can."""
        self.removal_observers: list[Callable[[Removals], None]] = []
        """Called before destinations leave services that stay."""
        self.addition_observers: list[Callable[[Sequence[Change]], None]] = []
        """Called with the changes that add destinations, after they were sent."""
        self._reported: str | None = None
        self.to_remove: set[ServiceKey] = set()
        """Services that only an earlier configuration has, until the kernel has removed them."""
        self._hashed: dict[ServiceKey, Entry] = {}
        """The services with mh as they were last desired, because a dump lacks their hash weights."""

    @property
    def refused(self) -> list[str]:
        """One text for each change in `failures`."""
        return [failure.text for failures in self.failures.values() for failure in failures]

    def find_unusable(self, key: ServiceKey) -> set[tuple[str, int]]:
        """Return the destinations that get no clients because the kernel has refused them."""
        unusable = set()
        for failure in self.failures.get(key, ()):
            change = failure.change
            is_missing = change.verb is Verb.NEW_DEST and failure.errno != errno.EEXIST
            stays_idle = isinstance(change.before, Destination) and not change.before.weight
            if change.destination is not None and (is_missing or stays_idle):
                unusable.add(change.destination.key)
        return unusable

    def lacks_service(self, key: ServiceKey) -> bool:
        """Return whether the kernel has refused to add a service. One that it refuses to change goes on serving."""
        failures = self.failures.get(key, ())
        return any(each.change.verb is Verb.NEW_SERVICE and each.errno != errno.EEXIST for each in failures)

    def update(self, current: Table, desired: Table, *, is_whole: bool = False) -> int:
        """Change the services in `current` into those in `desired`; return how many changes the kernel accepted.

        is_whole: no other services are desired.
        """
        changes = list(diff(current, desired))
        self._announce_removals(changes)
        for key, entry in current.items():
            before = self._hashed.pop(key, None)
            if key in desired and entry.service.scheduler != desired[key].service.scheduler:
                before = entry
            if key in desired and before is not None:
                changes += diff_hash_weights(before, desired[key])
        self._hashed.update({key: entry for key, entry in desired.items() if entry.service.scheduler == "mh"})
        return self.apply(tuple(with_hash_weights(changes)), self.failures if is_whole else desired)

    def _announce_removals(self, changes: Iterable[Change]) -> None:
        removals: dict[ServiceKey, list[Destination]] = {}
        for change in changes:
            if change.verb is Verb.DEL_DEST and change.destination is not None:
                removals.setdefault(change.service.key, []).append(change.destination)
        if removals:
            for observe in self.removal_observers:
                observe(removals)

    def restore_order(self, entries: Iterable[Entry]) -> None:
        """Give the destinations of these services the wanted order, as far as that cannot end a connection."""
        wanted = {entry.service.key: entry for entry in entries}
        for key, current in (self.dump(list(wanted)) or {}).items():
            changes = diff_order(current, wanted[key])
            if changes and (key.protocol == IPPROTO_UDP or not self.expires_connections()):
                self.apply(tuple(with_hash_weights(changes)))

    def expires_connections(self) -> bool:
        """Return whether a destination's removal deletes its connections. If that cannot be read, it may."""
        return read_switch("expire_nodest_conn", self._namespace()) is not False

    def list_connections(self) -> Iterator[connections.Connection]:
        """Read the kernel's connections line by line. Raises OSError and ValueError."""
        with contextlib.ExitStack() as stack:
            with inside(self._namespace()):
                lines = stack.enter_context(open(CONNECTIONS, encoding="ascii", errors="replace"))
            yield from connections.read(lines)

    def list_connections_without_gaps(self) -> Iterator[list[connections.Connection]]:
        """Read them in pieces and twice as slowly, but miss none while others expire. Raises OSError and ValueError."""
        with contextlib.ExitStack() as stack:
            with inside(self._namespace()):
                files = [stack.enter_context(open(CONNECTIONS, "rb", buffering=0)) for _each in range(2)]
            for lines in connections.read_in_pieces(files):
                yield list(connections.read(lines))

    def read_stats(self, keys: Container[ServiceKey]) -> tuple[ServiceStats, ...] | None:
        """The counters of these services; None if the table cannot be accessed."""
        try:
            return None if self.ipvs is None else self.ipvs.stats(keys)
        except OSError as error:
            self.close_after_error(error)
            return None

    def apply(self, changes: tuple[Change, ...], retried: Container[ServiceKey] = ()) -> int:
        """Send these changes; return how many the kernel accepted. A refusal is logged once.

        retried: the services that need no other changes, so that their earlier refusals are over.
        """
        if self.ipvs is None:
            return 0
        try:
            failures = self.ipvs.apply(changes) if changes else ()
        except OSError as error:
            self.close_after_error(error)
            return 0
        logged = set(self.refused)
        self.failures = {key: earlier for key, earlier in self.failures.items() if key not in retried}
        for failure in failures:
            self.failures.setdefault(failure.change.service.key, []).append(failure)
            if failure.text not in logged:
                log.error(events.TABLE_REFUSED, failure.text)
        self.to_remove -= {change.service.key for change in changes if change.verb is Verb.DEL_SERVICE} - {
            failure.change.service.key for failure in failures
        }
        self.counters["changes"] += len(changes) - len(failures)
        self.counters["refused"] += len(failures)
        self.counters["added"] += _count_additions(changes) - _count_additions(failure.change for failure in failures)
        if additions := [change for change in changes if change.verb is Verb.NEW_DEST]:
            for observe in self.addition_observers:
                observe(additions)
        return len(changes) - len(failures)

    def dump(self, keys: list[ServiceKey] | None = None) -> Table | None:
        """The kernel's table, or only these services; None if it cannot be accessed, which is logged once."""
        is_new = self.ipvs is None
        try:
            if self.ipvs is None:
                with inside(self._namespace()):
                    self.ipvs = self._open_ipvs()
            table = self.ipvs.dump(keys)
        except OSError as error:
            self.close_after_error(error)
            if is_new:  # one error on a socket that has worked is no reason to give up the addresses
                self._report(self.access_error)
            return None
        self._report("")
        if self.access_error:
            log.info("the kernel's IPVS table can be used again")
            self.access_error = ""
        return table

    def find_reconcile_delay(self) -> float:
        """Return the seconds until the next comparison with the kernel."""
        return RETRY_DELAY if self.access_error and not self._reported else RECONCILE_INTERVAL

    def _report(self, error: str) -> None:
        if error != self._reported:
            self._reported = error
            self.on_access_change(error)

    def close_after_error(self, error: OSError) -> None:
        """Close the socket after an error; the next dump opens another."""
        if self.ipvs is not None:
            self.ipvs.close()
            self.ipvs = None
        text = str(error)
        if text != self.access_error:
            log.error(
                "the kernel's IPVS table cannot be used: %s; checks continue, retrying every %g s",
                text,
                RECONCILE_INTERVAL,
            )
            self.access_error = text


def _count_additions(changes: Iterable[Change]) -> int:
    return sum(change.verb in (Verb.NEW_SERVICE, Verb.NEW_DEST) for change in changes)
