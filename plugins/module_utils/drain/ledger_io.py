# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Stores a director's ledger of drains and weights. Shared with the agent.

Versions up to 1.4 also list what is in force in two journals, which they write first and trust most. So where a journal
differs from the ledger, the difference counts as a command. Each write deletes the journals: after a rollback, a stale
one would restore a drain that has ended.
"""

from __future__ import annotations

import os
from collections.abc import Mapping
from functools import partial
from typing import Any, NamedTuple

from ..state_file_io import PartlyReadError, StateFile, parse_rows
from . import last_server, ledger
from .ledger import DRAIN, NO_DETAILS, WEIGHT, Details, Key, Ledger, Record, Setting

LEDGER = "ledger.json"
JOURNALS = {DRAIN: "drains.json", WEIGHT: "weights.json"}


class Stored(NamedTuple):
    """The ledger, and what this director alone knows about it."""

    ledger: Ledger
    author: int
    """This director in the commands."""
    unconfirmed: frozenset[Key] = frozenset()
    """See last_server.py."""
    spared: frozenset[Key] = frozenset()
    """The servers that unconfirmed drains leave in service. A start needs them before it has any check results."""

    def replace_ledger(self, wanted: Ledger) -> Stored:
        """Return the state with another ledger, whose new drains are unconfirmed."""
        unconfirmed = last_server.list_unconfirmed(self.ledger, wanted, self.unconfirmed)
        spared = frozenset(key for key in self.spared if last_server.is_covered(key, unconfirmed))
        return Stored(wanted, self.author, unconfirmed, spared)

    def record_commands(
        self, changes: Mapping[Key, Setting | None], *forced: Key, details: Details = NO_DETAILS
    ) -> Stored:
        """Return the state after commands on this director."""
        return self.replace_ledger(ledger.record_commands(self.ledger, changes, self.author, forced, details))


class Store:
    """The ledger in one directory, and the journals that an earlier version may have left there."""

    def __init__(self, folder: str) -> None:
        self._ledger = StateFile(os.path.join(folder, LEDGER), _parse_ledger)
        self._journals = {
            kind: StateFile(os.path.join(folder, name), partial(parse_rows, partial(_parse_row, kind)))
            for kind, name in JOURNALS.items()
        }
        self.files: tuple[StateFile[Any], ...] = (*self._journals.values(), self._ledger)

    def read(self) -> Stored:
        """Return the ledger with the changes that only the journals have."""
        found = self._ledger.read()
        stored = found or Stored(Ledger({}, origin=os.urandom(8).hex()), _draw_author())
        known = stored.ledger.settings
        listed: dict[Key, Setting | None] = {}
        for kind, journal in self._journals.items():
            rows = journal.read()
            if rows is not None and not journal.damage:
                listed.update(dict.fromkeys(key for key in known if key.kind == kind))
            listed.update(rows or ())
        changes = {key: setting for key, setting in listed.items() if setting != known.get(key)}
        if found is None and not self._ledger.damage:
            records = {key: Record(ledger.IMPORTED, setting) for key, setting in changes.items()}
            return stored._replace(ledger=stored.ledger._replace(records=records))
        return stored.record_commands(changes)

    def write(self, wanted: Stored) -> None:
        """Replace the ledger atomically if it differs, and delete the journals. Raises OSError."""
        unconfirmed = [[key.address, key.port] for key in sorted(wanted.unconfirmed)]
        spared = [[key.address, key.port] for key in sorted(wanted.spared)]
        own = {"author": wanted.author, "unconfirmed": unconfirmed, "spared": spared}
        # The first key lets the agent's start skip JSON (lvs_agent/config/prepared_table_io.py).
        self._ledger.write({"idle": not wanted.ledger.settings, **ledger.dump(wanted.ledger), **own})
        for journal in self._journals.values():
            journal.write(None)


def read(folder: str) -> Ledger:
    """Return the ledger in this directory."""
    return Store(folder).read().ledger


def _draw_author() -> int:
    return 1 + int.from_bytes(os.urandom(6), "big")


def _parse_ledger(document: Any) -> Stored:
    unconfirmed = frozenset(ledger.load_key(DRAIN, *row) for row in document.get("unconfirmed", ()))
    spared = frozenset(ledger.load_key(DRAIN, *row) for row in document.get("spared", ()))
    if "author" in document:
        stored = Stored(ledger.load(document), ledger.load_integer(document["author"], 1), unconfirmed, spared)
    else:
        stored = Stored(ledger.add_commands(ledger.load(document)), _draw_author())
    if len(stored.ledger.records) < len(document["records"]):
        raise PartlyReadError("it has records of an unknown kind", stored)
    return stored


def _parse_row(kind: str, row: Any) -> tuple[Key, Setting | None]:
    setting = ledger.load_setting(kind, (row["since"], row["deadline"]) if kind == DRAIN else row["weight"])
    return ledger.load_key(kind, row["address"], row["port"] or ledger.ALL_PORTS), setting
