# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a checker has changed in the kernel, for the process that continues or undoes it. Pure.

The parent keeps it as texts by key. Earlier and later agents read the same keys. records.py has the state of the pools.
"""

from __future__ import annotations

import json
from collections.abc import Iterable, Mapping
from types import MappingProxyType
from typing import Any, NamedTuple

from ..ipvs.table import ServiceKey
from ..pool.errors import Errors


class Inheritance(NamedTuple):
    """The services and settings that belong to the agent."""

    services: frozenset[ServiceKey]
    local_services: frozenset[ServiceKey]
    """The services that are bypassed or pinned."""
    accept_local: Mapping[str, str]
    """The original settings by interface."""
    timeouts: str
    """The kernel's original timeouts."""
    has_sync_daemons: bool
    owns_backup_only: bool
    """The sysctl of this name has to be turned off again."""
    announces: bool
    is_prepared: bool = False
    """The table was sent before the start (prepared_table.py), so no check has run for it."""
    is_first: bool = False
    """No checker has run before."""
    broken_paths: Mapping[ServiceKey, frozenset[str]] = MappingProxyType({})
    errors: Mapping[str, Errors] = MappingProxyType({})
    """Both as in Observations. Clients would have to suffer again for the next process to find them."""
    primaries: Mapping[str, tuple[str, float]] = MappingProxyType({})
    """As `Primaries.list_primaries` gives them."""

    @classmethod
    def parse(cls, texts: Mapping[str, str]) -> Inheritance:
        """Read the result of `encode`. Any key may be missing."""
        return cls(
            services=_parse_keys(texts.get("services", "[]")),
            local_services=_parse_keys(texts.get("local_services", "[]")),
            accept_local=json.loads(texts.get("accept_local", "{}")),
            timeouts=texts.get("timeouts", ""),
            has_sync_daemons=bool(texts.get("sync")),
            owns_backup_only=bool(texts.get("backup_only")),
            announces=bool(texts.get("announces")),
            is_prepared="prepared" in texts,
            primaries={
                name: (server, since) for name, (server, since) in json.loads(texts.get("primaries", "{}")).items()
            },
            is_first="prepared" in texts or "services" not in texts,
            broken_paths={key: frozenset(names) for key, names in _parse_items(texts.get("broken_paths", "[]"))},
            errors={
                name: Errors(since, frozenset(overdue))
                for name, (since, overdue) in json.loads(texts.get("errors", "{}")).items()
            },
        )

    def encode(self) -> dict[str, str]:
        """Return the texts for the parent."""
        return {
            "services": _encode_keys(self.services),
            "accept_local": json.dumps(self.accept_local),
            "timeouts": self.timeouts,
            "sync": "asked" if self.has_sync_daemons else "",
            "backup_only": "set" if self.owns_backup_only else "",
            "local_services": _encode_keys(self.local_services),
            "primaries": json.dumps(dict(self.primaries)),
            "announces": "yes" if self.announces else "",
            "broken_paths": _encode_items({key: sorted(names) for key, names in self.broken_paths.items()}),
            "errors": json.dumps({name: (dict(one.since), sorted(one.overdue)) for name, one in self.errors.items()}),
        }


def _parse_keys(text: str) -> frozenset[ServiceKey]:
    return frozenset(ServiceKey(*key) for key in json.loads(text))


def _parse_items(text: str) -> list[tuple[ServiceKey, Any]]:
    return [(ServiceKey(*key), value) for key, value in json.loads(text)]


def _encode_items(values: Mapping[ServiceKey, object]) -> str:
    return json.dumps([(tuple(vars(key).values()), value) for key, value in values.items()])


def _encode_keys(keys: Iterable[ServiceKey]) -> str:
    return json.dumps([tuple(vars(key).values()) for key in keys])
