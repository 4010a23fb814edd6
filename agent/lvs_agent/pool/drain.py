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

    def names(self, address: str, port: int) -> bool:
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


def dump(drains: Iterable[Drain]) -> list[dict[str, Any]]:
    """Rows for JSON that `load` reads."""
    return [asdict(each) for each in drains]


def with_one(drains: Sequence[Drain], new: Drain) -> tuple[Drain, ...]:
    """Add a drain; it replaces an older one of the same address and port."""
    return (*(each for each in drains if (each.address, each.port) != (new.address, new.port)), new)


def out(drains: Iterable[Drain], address: str, port: int, now: float) -> bool | None:
    """None: it serves. False: it gets no new connections. True: its deadline is over, and it leaves the table."""
    matching = [each for each in drains if each.names(address, port)]
    if not matching:
        return None
    return any(each.deadline is not None and each.deadline <= now for each in matching)


def maintained(files: frozenset[str], hosts: Mapping[str, Sequence[str]], address: str, port: int) -> bool:
    """Whether a file of the maintenance directory names this server: address or host name, with or without port."""
    if not files:
        return False
    names = [address, f"[{address}]", *hosts.get(address, ())]
    names += [name.partition(".")[0] for name in hosts.get(address, ())]
    return any(name in files or f"{name}:{port}" in files for name in names)


@dataclass(frozen=True)
class DrainCandidate:
    """One server of one virtual server, for the check against the floor. takes: whether it gets connections now.

    bound: its scheduler (dh) does not move its clients to another server while it is drained.
    """

    service: str
    address: str
    port: int
    takes: bool
    bound: bool = False


def refusal(pool_entries: Sequence[DrainCandidate], new: Drain, floor: int) -> str:
    """Why a drain is refused: the server is unknown, or too few would remain in a virtual server; '' if accepted."""
    mine = [entry for entry in pool_entries if new.names(entry.address, entry.port)]
    if not mine:
        return f"no virtual_server has a real_server {new.text}"
    bound = sorted({entry.service for entry in mine if entry.bound and entry.takes})
    if bound and floor:
        text = "the scheduler dh gives the clients of this server no other one: they would be refused"
        return f"{', '.join(bound)}: {text}; a floor of 0 drains it all the same"
    short = []
    for service in dict.fromkeys(entry.service for entry in mine):
        left = sum(s.takes and not new.names(s.address, s.port) for s in pool_entries if s.service == service)
        if left < floor and any(s.takes for s in mine if s.service == service):
            short.append(f"{service} would keep {left} of its servers")
    return f"{'; '.join(short)}: fewer than the floor of {floor}" if short else ""
