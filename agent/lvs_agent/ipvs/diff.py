# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Computes the changes from one IPVS table to another, in an order that is safe for running traffic.

No service is empty in between, because new destinations are added before old ones are removed. Entries that are equal
in both tables are not changed, so they keep their connections and counters.
"""

from __future__ import annotations

import enum
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, replace

from lvs_agent.ipvs import save
from lvs_agent.ipvs.table import Destination, Entry, Service, Table


class Verb(enum.Enum):
    """The kinds of change, in the order in which a diff applies them."""

    NEW_SERVICE = "NEW_SERVICE"
    NEW_DEST = "NEW_DEST"
    SET_SERVICE = "SET_SERVICE"
    SET_DEST = "SET_DEST"
    DEL_DEST = "DEL_DEST"
    DEL_SERVICE = "DEL_SERVICE"


_SIGNS = {
    Verb.NEW_SERVICE: "+",
    Verb.NEW_DEST: "+",
    Verb.SET_SERVICE: "~",
    Verb.SET_DEST: "~",
    Verb.DEL_DEST: "-",
    Verb.DEL_SERVICE: "-",
}


@dataclass(frozen=True)
class Change:
    """One change of the kernel's table, one netlink message.

    ``service`` is the wanted service (DEL_*: the present one), ``destination`` likewise for the *_DEST verbs.
    ``before`` is the value that a SET_* replaces.
    """

    verb: Verb
    service: Service
    destination: Destination | None = None
    before: Service | Destination | None = None

    def describe(self) -> str:
        """One line with ipvsadm's options: ``+ -a -t 192.0.2.1:80 -r 10.0.0.1:80 -g -w 1``, ``~`` changed, ``-``
        removed.

        For a change it ends with the old options that differ: ``(was -w 3)``.
        """
        line = self._line()
        if self.before is None:
            return f"{_SIGNS[self.verb]} {line}"
        return f"{_SIGNS[self.verb]} {line} (was {_old_options(self._before_line(), line)})"

    def _line(self) -> str:
        if self.destination is not None:
            return save.destination_line(self.service.key, self.destination)
        return save.service_line(self.service)

    def _before_line(self) -> str:
        if isinstance(self.before, Destination):
            return save.destination_line(self.service.key, self.before)
        return save.service_line(self.before) if self.before else ""


def _old_options(before: str, after: str) -> str:
    """The options of ``before`` (with values) that ``after`` lacks; if there are none, those that ``after`` adds."""
    old, new = save.options(before), save.options(after)
    removed = [option for option in old if option not in new]
    return " ".join(removed) or "without " + " ".join(option for option in new if option not in old)


def diff(current: Table, desired: Table) -> tuple[Change, ...]:
    """The changes that turn ``current`` into ``desired``, in the order of Verb; () if they are equal.

    The order of services and destinations within a table does not matter. The time is linear in the tables' size.
    """
    changes: dict[Verb, list[Change]] = {verb: [] for verb in Verb}
    for key, entry in desired.items():
        existing = current.get(key)
        if existing is None:
            changes[Verb.NEW_SERVICE].append(Change(Verb.NEW_SERVICE, entry.service))
            changes[Verb.NEW_DEST] += [Change(Verb.NEW_DEST, entry.service, new) for new in entry.destinations]
        elif existing != entry:
            _entry(existing, entry, changes)
    for key, entry in current.items():
        if key not in desired:
            # The kernel removes a service's destinations with it.
            changes[Verb.DEL_SERVICE].append(Change(Verb.DEL_SERVICE, entry.service))
    return tuple(change for verb in Verb for change in changes[verb])


def with_hash_weights(changes: Iterable[Change]) -> Iterator[Change]:
    """Set a destination's hash_weight directly before each weight of 0, unless that was its last weight anyway.

    mh then maps clients to servers alike on every director, whenever each of them has started.
    """
    for change in changes:
        wanted, before = change.destination, change.before
        last_weight = (before.weight or before.hash_weight) if isinstance(before, Destination) else 0
        if wanted is None or change.verb is Verb.DEL_DEST or wanted.weight or wanted.hash_weight in (0, last_weight):
            yield change
        else:
            weighted = replace(wanted, weight=wanted.hash_weight)
            yield replace(change, destination=weighted)
            yield Change(Verb.SET_DEST, change.service, wanted, weighted)


def diff_hash_weights(before: Entry, desired: Entry) -> Iterator[Change]:
    """The changes for destinations that keep weight 0 and get another hash_weight. before: as it was last desired."""
    idle = {destination.key: destination for destination in before.destinations if not destination.weight}
    for wanted in desired.destinations:
        old = idle.get(wanted.key)
        if old is not None and not wanted.weight and old.hash_weight != wanted.hash_weight:
            yield Change(Verb.SET_DEST, desired.service, wanted, old)


def _entry(current: Entry, desired: Entry, changes: dict[Verb, list[Change]]) -> None:
    """Add the changes within one service that both tables have."""
    service = desired.service
    if current.service != service:
        changes[Verb.SET_SERVICE].append(Change(Verb.SET_SERVICE, service, before=current.service))
    existing = {destination.key: destination for destination in current.destinations}
    for destination in desired.destinations:
        old = existing.pop(destination.key, None)
        if old is None:
            changes[Verb.NEW_DEST].append(Change(Verb.NEW_DEST, service, destination))
        elif old != destination:
            changes[Verb.SET_DEST].append(Change(Verb.SET_DEST, service, destination, old))
    changes[Verb.DEL_DEST] += [Change(Verb.DEL_DEST, service, leftover) for leftover in existing.values()]
