# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The names of real servers and services in an incident, from the fields of the agent's events; pure."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from .events import Event


def collect_names(events: Iterable[Event]) -> dict[str, str]:
    """Return the latest name of each server and service, by its address."""
    names = {}
    for event in events:
        for field in ("real_server", "virtual_server"):
            if field in event.fields and f"{field}_name" in event.fields:
                names[event.fields[field]] = event.fields[f"{field}_name"]
    return names


def add_name(address: str, names: Mapping[str, str]) -> str:
    """Return the address of a server or service, after its name if it has one."""
    return f"{names[address]} {address}" if address in names else address


def name_field(event: Event, field: str) -> str:
    """Return an event's `real_server` or `virtual_server`, after the name that it had then. Empty without the field."""
    return f"{event.fields.get(f'{field}_name', '')} {event.fields.get(field) or ''}".strip()
