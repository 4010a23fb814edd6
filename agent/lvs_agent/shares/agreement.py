# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Divides the clients among directors, and defines what each director reports about its part. Pure.

Each client address belongs to one of CELLS cells, by a hash that the kernel computes. Each director draws a number for
each cell, and the highest number has it (rendezvous hashing). So all directors compute the same division without
talking about it, and when one of them leaves or returns, only its own cells move.
"""

from __future__ import annotations

import functools
import hashlib
import struct
from collections.abc import Mapping
from dataclasses import dataclass

CELLS = 8192
"""With this many, the part of each of three directors is typically within 2 % of a third."""
MOST_WEIGHT = 10
"""A director draws as many numbers for each cell as its weight says, and keeps the highest."""

Division = Mapping[str, frozenset[int]]


def divide(weights: Mapping[str, int]) -> Division:
    """The cells of each director, by its name. Directors with weight 0 get none."""
    return _divide(tuple(sorted((name, weight) for name, weight in weights.items() if weight > 0)))


@functools.lru_cache(maxsize=8)
def _divide(weights: tuple[tuple[str, int], ...]) -> Division:
    cells_by_name: dict[str, list[int]] = {name: [] for name, _weight in weights}
    names = tuple(cells_by_name)
    for cell, numbers in enumerate(zip(*(_draw(name, weight) for name, weight in weights))):
        cells_by_name[names[numbers.index(max(numbers))]].append(cell)
    return {name: frozenset(cells) for name, cells in cells_by_name.items()}


@functools.lru_cache(maxsize=32)
def _draw(name: str, weight: int) -> tuple[int, ...]:
    """The director's number for each cell: the highest of `weight` ones."""
    stream = hashlib.shake_256(name.encode()).digest(8 * CELLS * weight)
    numbers = struct.unpack(f"!{CELLS * weight}Q", stream)
    return tuple(map(max, *(numbers[CELLS * n : CELLS * (n + 1)] for n in range(weight)))) if weight > 1 else numbers


@dataclass(frozen=True)
class ShareState:
    """What a director reports to the others about one address. The names are keys on the wire."""

    weight: int = 0
    """0 if it accepts no clients."""
    view: str = ""
    """The digest of the weights that it uses."""
    master: bool = False
    proposal: str = ""
    """The leader's name for the weights that it uses."""
    weights: Mapping[str, int] | None = None
    """Only from the leader: the weights that it proposes."""
    agreed: bool = False
    """Only from the leader: all have dropped the cells that these weights take from them."""
    plain: bool = False
    """Its VRRP process serves all clients, with the director's own MAC address."""


def digest_weights(weights: Mapping[str, int]) -> str:
    """A short text that is equal for equal weights."""
    text = " ".join(f"{name}={weight}" for name, weight in sorted(weights.items()))
    return hashlib.sha256(text.encode()).hexdigest()[:16]
