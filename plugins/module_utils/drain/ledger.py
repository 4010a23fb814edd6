# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The ledger: the drains and run-time weights of a cluster, with versions by which directors merge them. Pure.

A record has each director's last command for its key. A command overrules those that its director knows, so no clock is
compared. Commands that did not know each other all stay open: the one that sends the server fewest clients holds, and
if they differ that is a conflict. An undrain or a reset leaves a tombstone.

A stored record may lack commands, and have only their number as its version. Against it the higher version wins.
A new ledger, as after a reinstallation, does not know those versions. Until its first merge nobody takes its records;
in that merge it raises its own above them. A play can read a new ledger without changing it, as with --limit. The
reader notes how far it has read, so that those commands are not raised later. Shared with the agent.
"""

from __future__ import annotations

import json
import math
from collections.abc import Collection, Iterable, Mapping, Sequence
from ipaddress import ip_address
from typing import Any, NamedTuple, Union

from .. import signature
from ..network import format_endpoint
from ..signature import UNSIGNED, Signature

DRAIN, WEIGHT = "drain", "weight"
ALL_PORTS = 0
IMPORTED = 0
"""The version of what an agent without a ledger has stored. Every command is later."""
UNKNOWN_AUTHOR = 0
"""The author of all that version 1.1 has recorded."""
MAX_AUTHORS = 16
MAX_TOMBSTONES = 2000
RECORDS_PER_PART = 256
"""So many records and commands fit into a message of the peer link, and into a request on the control socket."""
_BYTES_PER_RECORD = 200
_MAX_VERSION, _MAX_WEIGHT, _MAX_PORT = 2**62, 0x7FFFFFFF, 65535


class Key(NamedTuple):
    """What a record is about. kind: DRAIN or WEIGHT."""

    kind: str
    address: str
    port: int = ALL_PORTS

    @property
    def server(self) -> str:
        """ADDRESS or ADDRESS:PORT."""
        return format_endpoint(self.address, self.port) if self.port else self.address

    @property
    def whole(self) -> Key:
        """The key for all ports of the address."""
        return Key(self.kind, self.address)

    def covers(self, address: str, port: int) -> bool:
        """Return whether the key includes this server."""
        return self.address == address and self.port in (ALL_PORTS, port)


class Period(NamedTuple):
    """When a drain began, and when it cuts the remaining connections, in seconds since the epoch."""

    since: float
    deadline: float | None = None


Setting = Union[Period, int]
"""A drain, or a weight."""


class Details(NamedTuple):
    """What a command says besides its setting. Version 1.5 drops this, so it must never decide which command wins."""

    signature: Signature = UNSIGNED
    sticky_until: float = 0.0
    """Until then, in seconds since the epoch, a drained server keeps its sticky clients."""


NO_DETAILS = Details()


class Command(NamedTuple):
    """One director's last command for a key."""

    author: int
    version: int
    is_overruled: bool = True
    setting: Setting | None = None
    is_forced: bool = False
    """The drain may leave a service without a working server."""
    details: Details = NO_DETAILS


class Record(NamedTuple):
    """What holds for one key.

    setting: None in a tombstone.
    serial: higher than that of all records which its director knew. It orders tombstones, and a new ledger's commands.
    """

    version: int
    setting: Setting | None
    serial: int = 0
    commands: tuple[Command, ...] = ()

    @property
    def is_forced(self) -> bool:
        """Whether no director has to judge this drain."""
        return any(command.is_forced for command in self.commands)

    @property
    def details(self) -> Details:
        """Those of the command that holds. A play gives each director a drain of its own, which differ only in time."""
        has_setting = self.setting is not None
        agreeing = [
            each for each in self.commands if not each.is_overruled and (each.setting is not None) == has_setting
        ]
        if isinstance(self.setting, int):
            agreeing = [each for each in agreeing if each.setting == self.setting]
        return max(
            (each.details for each in agreeing), key=lambda each: (each.signature.time, each), default=NO_DETAILS
        )

    @property
    def has_conflict(self) -> bool:
        """Whether commands contradict each other, and none is known to be the last."""
        settings = [command.setting for command in self.commands if not command.is_overruled]
        return len({DRAIN if isinstance(setting, Period) else setting for setting in settings}) > 1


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


def record_commands(
    ledger: Ledger,
    changes: Mapping[Key, Setting | None],
    author: int,
    forced: Collection[Key] = (),
    details: Details = NO_DETAILS,
) -> Ledger:
    """Return the ledger after commands on this director. Also one that changes nothing overrules all that are known."""
    records, serial = dict(ledger.records), 1 + _find_last_serial(ledger)
    for key, setting in changes.items():
        before = records.get(key, Record(ledger.forgotten, None))
        known = [Command(each.author, each.version) for each in before.commands if each.author != author]
        if key in records and not before.commands:
            known.append(Command(UNKNOWN_AUTHOR, before.version))
        whole = ledger.records.get(key.whole, Record(0, None))
        is_rest_of_whole = key.port != ALL_PORTS and setting is not None and setting == whole.setting
        own = whole.details if is_rest_of_whole and key.whole in changes else details
        command = Command(
            author, before.version + 1, is_overruled=False, setting=setting, is_forced=key in forced, details=own
        )
        records[key] = Record(command.version, setting, serial, _limit_commands([*known, command]))
    return _drop_old_tombstones(ledger._replace(records=records))


def add_commands(ledger: Ledger) -> Ledger:
    """Return a ledger that version 1.1 has stored, so that its high versions overrule no later command in silence."""
    records = dict(ledger.records)
    for key, record in ledger.records.items():
        if record.version != IMPORTED and not record.commands:
            command = Command(UNKNOWN_AUTHOR, record.version, is_overruled=False, setting=record.setting)
            records[key] = record._replace(commands=(command,))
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
            if record != known:
                records[key] = _join_records(known, record)
    return _drop_old_tombstones(Ledger(records, is_new=False, forgotten=forgotten, taken=taken))


def _join_records(one: Record, other: Record) -> Record:
    highest = max(one, other, key=lambda record: (_rank(record), bool(record.commands)))
    if not one.commands or not other.commands:
        return highest
    ordered = sorted(one.commands + other.commands, key=lambda each: (each.version, each.is_overruled, _weigh(each)))
    latest = {command.author: command for command in ordered}
    safest = max(latest.values(), key=_weigh)
    return Record(highest.version, safest.setting, max(one.serial, other.serial), _limit_commands(latest.values()))


def _weigh(command: Command) -> tuple[tuple[float, ...], bool, Details]:
    return _rank(Record(0, command.setting)), command.is_forced, command.details


def _limit_commands(commands: Iterable[Command]) -> tuple[Command, ...]:
    """Each reinstallation is a new author. Forgetting an overruled one can at worst report a conflict too many."""
    return tuple(sorted(commands, key=lambda each: (each.is_overruled, -each.version, each.author))[:MAX_AUTHORS])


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
        has_authors = bool(rival.commands) and any(each.author != UNKNOWN_AUTHOR for each in record.commands)
        if record.version == IMPORTED or record.setting == rival.setting or has_authors:
            continue
        version = max(record.version, rival.version + 1)
        commands = [each if each.is_overruled else each._replace(version=version) for each in record.commands]
        records[key] = Record(version, record.setting, max(record.serial, serial), _limit_commands(commands))
    return new._replace(records=records)


def _drop_old_tombstones(ledger: Ledger) -> Ledger:
    tombstones = [(record.serial, key) for key, record in ledger.records.items() if record.setting is None]
    if len(tombstones) <= MAX_TOMBSTONES:
        return ledger
    records = dict(ledger.records)
    dropped = [records.pop(key).version for _serial, key in sorted(tombstones)[:-MAX_TOMBSTONES]]
    return ledger._replace(records=records, forgotten=max(ledger.forgotten, *dropped))


def split(ledger: Ledger) -> list[Ledger]:
    """Return the ledger in one or more parts of at most RECORDS_PER_PART records and commands."""
    parts: list[dict[Key, Record]] = [{}]
    room = RECORDS_PER_PART
    for key, record in ledger.records.items():
        texts = [json.dumps(each.details) for each in record.commands if each.details != NO_DETAILS]
        size = 1 + len(record.commands) + math.ceil(sum(map(len, texts)) / _BYTES_PER_RECORD)
        if room < size:
            parts.append({})
            room = RECORDS_PER_PART
        parts[-1][key] = record
        room -= size
    return [ledger._replace(records=part) for part in parts]


def dump(ledger: Ledger) -> dict[str, Any]:
    """Return the ledger for JSON. A record is [kind, address, port, version, serial, setting, commands]."""
    rows = []
    for key, record in ledger.records.items():
        commands = [_dump_command(each) for each in record.commands]
        rows.append([*key, record.version, record.serial, _dump_setting(record.setting), commands])
    origins = {"origin": ledger.origin, "taken": [list(pair) for pair in sorted(ledger.taken)]}
    return {"new": ledger.is_new, "forgotten": ledger.forgotten, "records": rows, **origins}


def _dump_command(command: Command) -> list[object]:
    details = [] if command.details == NO_DETAILS else [list(command.details.signature), command.details.sticky_until]
    return [*command[:3], _dump_setting(command.setting), command.is_forced, *details]


def _dump_setting(setting: Setting | None) -> object:
    return list(setting) if isinstance(setting, Period) else setting


def load(document: Any) -> Ledger:
    """Read what `dump` returns, without the kinds and fields that a later version adds. Raises ValueError."""
    try:
        records = {}
        for kind, address, port, version, serial, setting, *later in document["records"]:
            if kind in (DRAIN, WEIGHT):
                commands = _limit_commands(_load_command(kind, row) for row in later[0]) if later else ()
                record = Record(load_integer(version), load_setting(kind, setting), load_integer(serial), commands)
                records[load_key(kind, address, port)] = record
        taken = frozenset((str(origin), load_integer(serial)) for origin, serial in document.get("taken", ()))
        origin = str(document.get("origin", ""))
        return Ledger(records, document["new"] is True, load_integer(document["forgotten"]), origin, taken)
    except (TypeError, KeyError, ValueError, OverflowError) as error:
        raise ValueError(f"not a ledger of drains and weights: {error}") from None


def _load_command(kind: str, row: Any) -> Command:
    author, version, is_overruled, setting, is_forced, *later = row
    command = Command(load_integer(author), load_integer(version))
    if is_overruled:
        return command
    if later[1:]:
        command = command._replace(details=Details(signature.load(later[0]), _load_time(later[1])))
    return command._replace(is_overruled=False, setting=load_setting(kind, setting), is_forced=is_forced is True)


def load_key(kind: str, address: object, port: object) -> Key:
    """Return a validated key. Raises ValueError."""
    return Key(kind, str(ip_address(str(address))), load_integer(port, 0, _MAX_PORT))


def load_setting(kind: str, value: Any) -> Setting | None:
    """Return a validated setting. Raises ValueError, TypeError, OverflowError."""
    if value is None:
        return None
    if kind == WEIGHT:
        return load_integer(value, 1, _MAX_WEIGHT)
    since, deadline = value
    return Period(_load_time(since), None if deadline is None else _load_time(deadline))


def load_integer(value: object, lowest: int = 0, highest: int = _MAX_VERSION) -> int:
    """Return a validated number. Raises ValueError."""
    if isinstance(value, bool) or not isinstance(value, int) or not lowest <= value <= highest:
        raise ValueError(f"expected an integer from {lowest} to {highest}")
    return int(value)


def _load_time(value: object) -> float:
    if not isinstance(value, (int, float)) or not math.isfinite(value):
        raise ValueError("expected seconds since the epoch")
    return float(value)
