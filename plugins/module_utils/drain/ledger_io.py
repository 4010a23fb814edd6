# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Stores a director's ledger beside the agent's journals of drains and weights. Shared with the agent.

The journals say what is in force, and earlier versions of the agent use only them. They are written first and read
last. Where they differ from the ledger, after a crash or a downgrade, the difference counts as a command.
"""

from __future__ import annotations

import json
import os
from typing import Any

from ..atomic_io import replace_file, sync_folder
from . import ledger
from .ledger import DRAIN, WEIGHT, Key, Ledger, Period, Record, Setting

LEDGER = "ledger.json"
JOURNALS = {DRAIN: "drains.json", WEIGHT: "weights.json"}


def read_stored(folder: str) -> Ledger | None:
    """Return the ledger as its file has it. None if that is missing or damaged."""
    try:
        return ledger.load(_read_json(os.path.join(folder, LEDGER)))
    except (OSError, ValueError):
        return None


def read(folder: str) -> Ledger:
    """Return the ledger with the changes that only the journals have. It stands in for a damaged journal."""
    stored = read_stored(folder)
    settings: dict[Key, Setting] = {}
    for kind in JOURNALS:
        try:
            settings.update(_read_journal(folder, kind))
        except (OSError, ValueError, TypeError, KeyError, OverflowError):
            if stored is not None:
                settings.update({key: setting for key, setting in stored.settings.items() if key.kind == kind})
    if stored is None:
        records = {key: Record(ledger.IMPORTED, setting) for key, setting in settings.items()}
        return Ledger(records, origin=os.urandom(8).hex())
    return ledger.record_commands(stored, settings)


def write(folder: str, wanted: Ledger) -> None:
    """Replace the journals and the ledger where they differ, each atomically. Raises OSError."""
    journals: dict[str, list[dict[str, object]]] = {kind: [] for kind in JOURNALS}
    for key, setting in wanted.settings.items():
        fields = setting._asdict() if isinstance(setting, Period) else {"weight": setting}
        journals[key.kind].append({"address": key.address, "port": key.port or None, **fields})
    os.makedirs(folder, mode=0o700, exist_ok=True)
    for kind, rows in journals.items():
        _write_json(os.path.join(folder, JOURNALS[kind]), rows)
    _write_json(os.path.join(folder, LEDGER), ledger.dump(wanted))


def _read_journal(folder: str, kind: str) -> dict[Key, Setting]:
    settings = {}
    for row in _read_json(os.path.join(folder, JOURNALS[kind])):
        setting = ledger.load_setting(kind, (row["since"], row["deadline"]) if kind == DRAIN else row["weight"])
        if setting is not None:
            settings[ledger.load_key(kind, row["address"], row["port"] or ledger.ALL_PORTS)] = setting
    return settings


def _read_json(path: str) -> Any:
    """A missing file is an empty list."""
    try:
        with open(path, encoding="utf-8") as file:
            return json.load(file)
    except FileNotFoundError:
        return []


def _write_json(path: str, document: object) -> None:
    try:
        is_current = _read_json(path) == document
    except (OSError, ValueError):
        is_current = False
    if not is_current:
        replace_file(path, json.dumps(document).encode())
        sync_folder(os.path.dirname(path))
