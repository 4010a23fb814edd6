# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Drained servers: they get no new connections and keep the existing ones until a deadline. Pure.

A drain names an address and optionally a port. It applies in every virtual server that has such a server, whatever its
checks report. At the deadline the server is removed from the table, which cuts the remaining connections. Files in a
maintenance directory, as in ldirectord, are drains without a deadline.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import asdict, dataclass
from ipaddress import ip_address
from typing import Any

from ..network import format_endpoint


@dataclass(frozen=True)
class Drain:
    """One drained server. port: None for every port; since, deadline: in seconds since the epoch."""

    address: str
    port: int | None = None
    since: float = 0.0
    deadline: float | None = None

    def applies_to(self, address: str, port: int) -> bool:
        """Whether the drain applies to this server."""
        return self.address == address and self.port in (None, port)

    @property
    def text(self) -> str:
        """As an operator writes it."""
        if self.port is None:
            return self.address
        return format_endpoint(self.address, self.port)


def load(rows: Any) -> tuple[Drain, ...]:
    """Read the journal's rows. Raises ValueError if they have another form."""
    try:
        return tuple(
            Drain(
                str(ip_address(row["address"])),
                None if row["port"] is None else int(row["port"]),
                float(row["since"]),
                None if row["deadline"] is None else float(row["deadline"]),
            )
            for row in rows
        )
    except (TypeError, KeyError) as error:
        raise ValueError(f"not a journal of drains: {error}") from None


def dump(drains: Iterable[Drain]) -> list[dict[str, object]]:
    """Rows for JSON that `load` reads."""
    return [asdict(each) for each in drains]


def add_drain(drains: Sequence[Drain], new: Drain) -> tuple[Drain, ...]:
    """Add a drain; it replaces an older one of the same address and port."""
    return (*(each for each in drains if (each.address, each.port) != (new.address, new.port)), new)


def is_expired(drains: Iterable[Drain], address: str, port: int, now: float) -> bool | None:
    """The drain state of a server. None: not drained. False: it gets no new connections. True: the deadline has passed,
    and it is removed from the table.
    """
    matching = [each for each in drains if each.applies_to(address, port)]
    if not matching:
        return None
    return any(each.deadline is not None and each.deadline <= now for each in matching)


def is_in_maintenance(files: frozenset[str], hosts: Mapping[str, Sequence[str]], address: str, port: int) -> bool:
    """Whether a file of the maintenance directory names this server: address or host name, with or without port."""
    if not files:
        return False
    names = [address, f"[{address}]", *hosts.get(address, ())]
    names += [name.partition(".")[0] for name in hosts.get(address, ())]
    return any(name in files or f"{name}:{port}" in files for name in names)


@dataclass(frozen=True)
class DrainCandidate:
    """One server of one virtual server, for the check against the floor. serving: whether it gets connections now.
    pins_clients: its scheduler (dh) does not move its clients to another server while it is drained.
    """

    service: str
    address: str
    port: int
    serving: bool
    pins_clients: bool = False


def find_refusal(pool_entries: Sequence[DrainCandidate], new: Drain, floor: int) -> str:
    """Why a drain is refused: the server is unknown, or too few would remain in a virtual server; '' if accepted."""
    matching = [entry for entry in pool_entries if new.applies_to(entry.address, entry.port)]
    if not matching:
        return f"no virtual_server has a real_server {new.text}"
    bound = sorted({entry.service for entry in matching if entry.pins_clients and entry.serving})
    if bound and floor:
        text = "the scheduler dh gives the clients of this server no other one: they would be refused"
        return f"{', '.join(bound)}: {text}; a floor of 0 drains it all the same"
    shortfalls = []
    for service in dict.fromkeys(entry.service for entry in matching):
        remaining = sum(
            s.serving and not new.applies_to(s.address, s.port) for s in pool_entries if s.service == service
        )
        if remaining < floor and any(s.serving for s in matching if s.service == service):
            shortfalls.append(f"{service} would keep {remaining} of its servers")
    return f"{'; '.join(shortfalls)}: fewer than the floor of {floor}" if shortfalls else ""
