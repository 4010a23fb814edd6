# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides which cells of an address this director accepts now, so that never two directors accept the same one. Pure.

Each director tells the others its weight and a digest of the weights that it counts with (its view). It takes new cells
only while all others have the same view, because then their former owner has dropped them. It drops cells at once.

The MASTER of the virtual router has no special part in the division, but a director that hears of no MASTER accepts
nothing: it is cut off from the others, which go on without it.

Divides the clients among directors.

Each client address belongs to one of CELLS cells, by a hash that the kernel computes. Each director draws a number for
each cell, and the highest number has it (rendezvous hashing). So all directors compute the same division without
talking about it, and when one of them leaves or returns, only its own cells move.
"""

from __future__ import annotations

import functools
import hashlib
import struct
from dataclasses import dataclass, field
from typing import Any, Dict, FrozenSet, List, Mapping, Tuple

CELLS = 8192
"""With this many, the part of each of three directors is typically within 2 % of a third."""
MOST_WEIGHT = 10
"""A director draws as many numbers for each cell as its weight says, and keeps the highest."""

Division = Mapping[str, FrozenSet[int]]


def divide(weights: Mapping[str, int]) -> Division:
    """The cells of each director, by its name. Directors with weight 0 get none."""
    return _divide(tuple(sorted((name, weight) for name, weight in weights.items() if weight > 0)))


@functools.lru_cache(maxsize=8)
def _divide(weights: Tuple[Tuple[str, int], ...]) -> Division:
    found: Dict[str, List[int]] = {name: [] for name, _weight in weights}
    names = tuple(found)
    for cell, numbers in enumerate(zip(*(_draw(name, weight) for name, weight in weights))):
        found[names[numbers.index(max(numbers))]].append(cell)
    return {name: frozenset(cells) for name, cells in found.items()}


@functools.lru_cache(maxsize=32)
def _draw(name: str, weight: int) -> Tuple[int, ...]:
    """The director's number for each cell: the highest of `weight` ones."""
    stream = hashlib.shake_256(name.encode()).digest(8 * CELLS * weight)
    numbers = struct.unpack(f"!{CELLS * weight}Q", stream)
    return tuple(map(max, *(numbers[CELLS * n : CELLS * (n + 1)] for n in range(weight)))) if weight > 1 else numbers


@dataclass(frozen=True)
class ShareState:
    """What a director tells the others about one address. weight: 0 if it accepts no clients; master: whether its
    virtual router is MASTER.
    """

    weight: int = 0
    view: str = ""
    master: bool = False

    def told(self) -> Dict[str, Any]:
        """JSON-able."""
        return dict(vars(self))


def parse_state(document: Any) -> ShareState:
    """Parse what another director tells. Raises ValueError."""
    if not isinstance(document, dict):
        raise ValueError("a share is no mapping")  # noqa: TRY004 - as for every other fault in a message
    weight, view, master = (document.get(name, usual) for name, usual in vars(ShareState()).items())
    if (type(weight), type(view), type(master)) != (int, str, bool) or not 0 <= weight <= MOST_WEIGHT:
        raise ValueError("a share of another form")
    return ShareState(weight, view, master)


@dataclass(frozen=True)
class Share:
    """Its part of one address. `weights`: of all directors that accept clients, by name; `led`: when it last knew
    of a MASTER; `present`: whether it has the address at all; `agreed`: whether all have the same view.
    """

    cells: FrozenSet[int] = frozenset()
    stand: ShareState = ShareState()
    weights: Mapping[str, int] = field(default_factory=dict)
    led: float = float("-inf")
    present: bool = False
    agreed: bool = False


def decide(
    before: Share, name: str, own: ShareState, others: Mapping[str, ShareState], now: float, patience: float
) -> Share:
    """The share after any news. own: this director's weight and state, its view is ignored; others: the directors that
    answer. patience: seconds without a MASTER that an election may take.
    """
    weights = {each: stand.weight for each, stand in others.items() if stand.weight}
    if own.weight:
        weights[name] = own.weight
    view = _digest(weights)
    led = now if own.master or any(each.master for each in others.values()) else before.led
    present = now - led < patience
    due = divide(weights).get(name, frozenset()) if present else frozenset()
    agreed = all(each.view == view for each in others.values())
    cells = due if agreed else before.cells & due
    return Share(cells, ShareState(own.weight, view, own.master), weights, led, present, agreed)


def _digest(weights: Mapping[str, int]) -> str:
    text = " ".join(f"{name}={weight}" for name, weight in sorted(weights.items()))
    return hashlib.sha256(text.encode()).hexdigest()[:16]
