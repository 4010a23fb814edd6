# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The ledger: the drains and run-time weights of a cluster, with versions by which directors merge them. Pure.

Each command raises the version of its record by one, and an undrain or a reset leaves a tombstone. The higher version
wins, so no clock is compared. Versions count for each record alone: directors without a peer link that get the same
commands then have the same versions. Between equal versions the record that sends the server fewer clients wins.

A new ledger, as after a reinstallation, does not know the cluster's versions. Until its first merge nobody takes its
records; in that merge it raises its own commands above the records that they contradict. A play can read
a new ledger without changing it, as with --limit. The reader notes how far it has read, so that those commands are not
raised later. Shared with the agent.
"""

from __future__ import annotations

import math
from collections.abc import Collection, Iterable, Mapping, Sequence
from ipaddress import ip_address
from typing import Any, NamedTuple, Union

DRAIN, WEIGHT = "drain", "weight"
ALL_PORTS = 0
IMPORTED = 0
"""The version of what an agent without a ledger has stored. Every command is later."""
MAX_TOMBSTONES = 2000
RECORDS_PER_PART = 256
"""So many records fit into a message of the peer link, and into a request on the control socket."""
_MAX_VERSION, _MAX_WEIGHT, _MAX_PORT = 2**62, 0x7FFFFFFF, 65535


class Key(NamedTuple):
    """What a record is about. kind: DRAIN or WEIGHT."""

    kind: str
    address: str
    port: int = ALL_PORTS


class Period(NamedTuple):
    """When a drain began, and when it cuts the remaining connections, in seconds since the epoch."""

    since: float
    deadline: float | None = None


Setting = Union[Period, int]
"""A drain, or a weight."""


class Record(NamedTuple):
    """The latest command for one key.

    setting: None in a tombstone.
    serial: higher than that of all records which its director knew. It orders tombstones, and a new ledger's commands.
    """

    version: int
    setting: Setting | None
    serial: int = 0


class Ledger(NamedTuple):
    """What one director knows.

    is_new: it has never been merged with another director's.
    forgotten: the highest version of a tombstone that was dropped.
    origin: tells a new ledger from all others.
    taken: the origin and the highest serial of each new ledger whose records a play has merged into this one.
    """

    records: Mapping[Key, Record]
    is_new: bool = True
    forgotten: int = 0
    origin: str = ""
    taken: frozenset[tuple[str, int]] = frozenset()

    @property
    def settings(self) -> dict[Key, Setting]:
        """The drains and weights that are in force."""
        return {key: record.setting for key, record in self.records.items() if record.setting is not None}


def record_commands(ledger: Ledger, settings: Mapping[Key, Setting], repeated: Collection[Key] = ()) -> Ledger:
    """Return the ledger after commands on this director have led to these settings.

    repeated: the keys of commands that may have changed nothing here. They still are later than all that is known.
    """
    before, records = ledger.settings, dict(ledger.records)
    serial = 1 + _find_last_serial(ledger)
    for key in (*before, *settings, *repeated):
        if before.get(key) != settings.get(key) or key in repeated:
            version = ledger.records[key].version if key in ledger.records else ledger.forgotten
            records[key] = Record(version + 1, settings.get(key), serial)
    return _drop_old_tombstones(ledger._replace(records=records))


def select_shared(ledger: Ledger) -> Ledger:
    """Return the ledger without the drains of an earlier version, which stay on their director.

    That version kept no undrains, so such a drain may have ended elsewhere. Spread, it could take the last server out.
    """
    records = {key: record for key, record in ledger.records.items() if key.kind != DRAIN or record.version != IMPORTED}
    return ledger._replace(records=records)


def merge(own: Ledger, other: Ledger) -> Ledger:
    """Return a director's ledger after it has received that of another director."""
    if other.is_new and not own.is_new:
        return own
    if own.is_new and not other.is_new:
        own = _raise_commands(_drop_taken(own, other), other)
    return join([own, other])


def merge_all(ledgers: Sequence[Ledger]) -> Ledger:
    """Return what the ledgers of a cluster's directors agree on, whatever their order."""
    known = join(ledger for ledger in ledgers if not ledger.is_new)
    new = [_drop_taken(ledger, known) for ledger in ledgers if ledger.is_new]
    merged = merge(join(new)._replace(is_new=True), known)
    taken = {(one.origin, _find_last_serial(one)) for one in new if one.origin and one.records}
    return merged._replace(taken=merged.taken | taken)


def join(ledgers: Iterable[Ledger]) -> Ledger:
    """Return the ledger with the winning record of each key."""
    records: dict[Key, Record] = {}
    forgotten = 0
    taken: frozenset[tuple[str, int]] = frozenset()
    for ledger in ledgers:
        forgotten, taken = max(forgotten, ledger.forgotten), taken | ledger.taken
        for key, record in ledger.records.items():
            known = records.setdefault(key, record)
            if record != known and _rank(record) > _rank(known):
                records[key] = record
    return _drop_old_tombstones(Ledger(records, is_new=False, forgotten=forgotten, taken=taken))


def _rank(record: Record) -> tuple[float, ...]:
    """Of equal versions: a setting before a tombstone, the drain that cuts connections last, the lowest weight."""
    setting = record.setting
    if setting is None:
        return record.version, 0, record.serial
    if isinstance(setting, Period):
        deadline = math.inf if setting.deadline is None else setting.deadline
        return record.version, 1, deadline, -setting.since, record.serial
    return record.version, 1, -setting, record.serial


def _find_last_serial(ledger: Ledger) -> int:
    return max((record.serial for record in ledger.records.values()), default=0)


def _drop_taken(new: Ledger, other: Ledger) -> Ledger:
    """Return a new ledger without the commands that `other` has taken, and may have overruled since."""
    last = max((serial for origin, serial in other.taken if origin == new.origin), default=0)
    records = dict(new.records)
    for key, record in new.records.items():
        if 0 < record.serial <= last and key in other.records and _rank(other.records[key]) >= _rank(record):
            del records[key]
    return new._replace(records=records)


def _raise_commands(new: Ledger, other: Ledger) -> Ledger:
    records = dict(new.records)
    serial = 1 + _find_last_serial(other)
    for key, record in new.records.items():
        rival = other.records.get(key, Record(other.forgotten, None))
        if record.version != IMPORTED and record.setting != rival.setting:
            records[key] = Record(max(record.version, rival.version + 1), record.setting, max(record.serial, serial))
    return new._replace(records=records)


def _drop_old_tombstones(ledger: Ledger) -> Ledger:
    tombstones = [(record.serial, key) for key, record in ledger.records.items() if record.setting is None]
    if len(tombstones) <= MAX_TOMBSTONES:
        return ledger
    records = dict(ledger.records)
    dropped = [records.pop(key).version for _serial, key in sorted(tombstones)[:-MAX_TOMBSTONES]]
    return ledger._replace(records=records, forgotten=max(ledger.forgotten, *dropped))


def split(ledger: Ledger) -> list[Ledger]:
    """Return the ledger in one or more parts of at most RECORDS_PER_PART records."""
    items = list(ledger.records.items())
    starts = range(0, max(1, len(items)), RECORDS_PER_PART)
    return [ledger._replace(records=dict(items[start : start + RECORDS_PER_PART])) for start in starts]


def dump(ledger: Ledger) -> dict[str, Any]:
    """Return the ledger for JSON. A record is [kind, address, port, version, serial, setting]."""
    rows = [
        [*key, version, serial, list(setting) if isinstance(setting, Period) else setting]
        for key, (version, setting, serial) in ledger.records.items()
    ]
    origins = {"origin": ledger.origin, "taken": [list(pair) for pair in sorted(ledger.taken)]}
    return {"new": ledger.is_new, "forgotten": ledger.forgotten, "records": rows, **origins}


def load(document: Any) -> Ledger:
    """Read what `dump` returns, without the kinds and fields that a later version adds. Raises ValueError."""
    try:
        records = {}
        for kind, address, port, version, serial, setting, *_later in document["records"]:
            if kind in (DRAIN, WEIGHT):
                record = Record(_load_integer(version), load_setting(kind, setting), _load_integer(serial))
                records[load_key(kind, address, port)] = record
        taken = frozenset((str(origin), _load_integer(serial)) for origin, serial in document.get("taken", ()))
        origin = str(document.get("origin", ""))
        return Ledger(records, document["new"] is True, _load_integer(document["forgotten"]), origin, taken)
    except (TypeError, KeyError, ValueError, OverflowError) as error:
        raise ValueError(f"not a ledger of drains and weights: {error}") from None


def load_key(kind: str, address: object, port: object) -> Key:
    """Return a validated key. Raises ValueError."""
    return Key(kind, str(ip_address(str(address))), _load_integer(port, 0, _MAX_PORT))


def load_setting(kind: str, value: Any) -> Setting | None:
    """Return a validated setting. Raises ValueError, TypeError, OverflowError."""
    if value is None:
        return None
    if kind == WEIGHT:
        return _load_integer(value, 1, _MAX_WEIGHT)
    since, deadline = value
    return Period(_load_time(since), None if deadline is None else _load_time(deadline))


def _load_integer(value: object, lowest: int = 0, highest: int = _MAX_VERSION) -> int:
    if isinstance(value, bool) or not isinstance(value, int) or not lowest <= value <= highest:
        raise ValueError(f"expected an integer from {lowest} to {highest}")
    return int(value)


def _load_time(value: object) -> float:
    if not isinstance(value, (int, float)) or not math.isfinite(value):
        raise ValueError("expected seconds since the epoch")
    return float(value)
