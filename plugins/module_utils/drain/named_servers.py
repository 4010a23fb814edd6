# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the real servers that an operator means by a name, or by any other form that the status prints. Pure.

An address always means that address, also if another server has it as its name. Drains and weights are kept by address,
so a rename does not affect them.
"""

from __future__ import annotations

import contextlib
import re
from collections.abc import Collection, Iterable, Sequence
from typing import TYPE_CHECKING, NamedTuple, Optional

from ..network import format_endpoint, parse_server
from ..text import printable

if TYPE_CHECKING:
    from ..status_types import Service

Target = tuple[str, Optional[int]]
"""An address, and a port or None for every port."""
MAX_LISTED = 10
_NAME_AND_ADDRESS = re.compile(r".*\s(\[[0-9A-Fa-f:.]+\]:[a-z]+:[0-9]+)")


class AmbiguousNameError(ValueError):
    """A name stands for several hosts."""


class NamedServer(NamedTuple):
    """One server of one service. The names are empty if the file has none. port: None for that of the client."""

    service: str
    name: str
    address: str
    port: int | None


def list_servers(services: Iterable[Service]) -> list[NamedServer]:
    """Return the servers of the services in a status."""
    return [
        NamedServer(service.get("label", ""), server.get("label", ""), *parse_server(server["name"]))
        for service in services
        for server in service["servers"]
    ]


def parse_address(text: str) -> Target | None:
    """Return the address and port in a text that has them, alone or after a name; else None."""
    with_name = _NAME_AND_ADDRESS.fullmatch(text.strip())
    with contextlib.suppress(ValueError):
        return parse_server(with_name[1] if with_name else text)
    return None


def format_target(target: Target) -> str:
    """Format a target as `ADDRESS` or `ADDRESS:PORT`."""
    address, port = target
    return address if port is None else format_endpoint(address, port)


def find_targets(text: str, servers: Sequence[NamedServer]) -> list[Target]:
    """Return the targets for NAME, NAME:PORT or SERVICE/NAME. Raises ValueError with a text for the operator.

    A name stands for a whole address if all servers there have it, and else for its ports.
    """
    named = _select(text, servers)
    port = None
    name, _colon, number = text.rpartition(":")
    if not named and number.isascii() and number.isdecimal() and 0 < int(number) < 65536:
        port = int(number)
        named = [server for server in _select(name, servers) if server.port in (None, port)]
    if not named:
        raise ValueError(_explain_unknown(text, servers))
    addresses = list(dict.fromkeys(server.address for server in named))
    if len(addresses) > len({":" in address for address in addresses}):  # a host has one address in each family
        remedy = "write an address, or SERVICE/NAME"
        raise AmbiguousNameError(f"{text!r} names several servers: {_join(addresses)}; {remedy}")
    chosen = set(named)
    shared = {server.address for server in servers if server not in chosen}
    targets = [(each.address, port or (each.port if each.address in shared else None)) for each in named]
    return list(dict.fromkeys(targets))


def find_drains(text: str, servers: Sequence[NamedServer], drains: Collection[Target]) -> list[Target]:
    """Return the drains that `undrain NAME` ends: those of its servers, unless one also drains another name."""
    targets = find_targets(text, servers)
    named = set(_select(text, servers))
    own = {server.address for server in named}
    own -= {server.address for server in servers if server.name and server not in named}
    ports = {(server.address, server.port) for server in named}
    others = [drain for drain in drains if drain in ports or (drain[0] in own and drain[1] is None)]
    return list(dict.fromkeys([*targets, *others]))


def _select(text: str, servers: Sequence[NamedServer]) -> list[NamedServer]:
    """Return the servers with this name. The status prints names with control characters escaped."""
    named = [server for server in servers if server.name]
    exact = [server for server in named if text in (server.name, printable(server.name))]
    return exact or [server for server in named if server.service and text == f"{server.service}/{server.name}"]


def _explain_unknown(text: str, servers: Sequence[NamedServer]) -> str:
    names = list(dict.fromkeys(printable(server.name) for server in servers if server.name))
    try:
        parse_server(text)
    except ValueError as error:
        return f"{error}, or one of the names {_join(names)}" if names else str(error)
    return f"{text!r} is not the name of a server"


def _join(words: Sequence[str]) -> str:
    more = f" and {len(words) - MAX_LISTED} more" if len(words) > MAX_LISTED else ""
    return ", ".join(words[:MAX_LISTED]) + more
