# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Weights that an operator sets at run time in place of those in the file. Pure.

Like a drain, such an override names an address and optionally a port, applies in every virtual server that has such a
server, and does not count for the quorum. One with a port wins over one without.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from ipaddress import ip_address
from typing import Any, Optional

from ..network import format_endpoint
from .state import MAX_WEIGHT

Target = tuple[str, Optional[int]]
"""An address, and a port or None for every port."""
Overrides = Mapping[Target, int]


def format_target(target: Target) -> str:
    """As an operator writes it."""
    address, port = target
    return address if port is None else format_endpoint(address, port)


def applies_to(target: Target, address: str, port: int | None) -> bool:
    """Whether the target includes this server."""
    return target[0] == address and target[1] in (None, port)


def find_weight(overrides: Overrides, address: str, port: int) -> int | None:
    """The weight that is set for this server; None if that of the file applies."""
    return overrides.get((address, port), overrides.get((address, None)))


def set_weight(overrides: Overrides, target: Target, weight: int | None) -> dict[Target, int]:
    """The overrides after all servers of the target got this weight, or with None that of the file.

    Raises ValueError if one port is to be reset while the address has a weight for all ports.
    """
    address, port = target
    if weight is None and port is not None and (address, None) in overrides:
        raise ValueError(f"the weight is set for all ports of {address}: reset it without a port")
    others = {each: value for each, value in overrides.items() if not applies_to(target, *each)}
    return others if weight is None else {**others, target: weight}


def load(rows: Iterable[Any]) -> dict[Target, int]:
    """Read the journal's rows. Raises ValueError if they have another form."""
    try:
        overrides = {
            (str(ip_address(row["address"])), None if row["port"] is None else int(row["port"])): int(row["weight"])
            for row in rows
        }
    except (TypeError, KeyError, OverflowError) as error:
        raise ValueError(f"not a journal of weights: {error}") from None
    if not all(1 <= weight <= MAX_WEIGHT for weight in overrides.values()):
        raise ValueError(f"not a journal of weights: a weight is not from 1 to {MAX_WEIGHT}")
    return overrides


def dump(overrides: Overrides) -> list[dict[str, object]]:
    """Rows for JSON that `load` reads."""
    return [{"address": address, "port": port, "weight": weight} for (address, port), weight in overrides.items()]
