# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The decisions of a pool as the rows of its table."""

from __future__ import annotations

from typing import NamedTuple

from lvs_agent.pool.decision import SORRY_SERVER, decide


class PoolEntry(NamedTuple):
    server: str
    weight: int
    sorry: bool = False


def table_entries(pool, state, now=0.0):
    present = {key: each.weight for key, each in decide(pool, state, now).items() if each.weight is not None}
    return tuple(
        PoolEntry(pool.sorry, weight, sorry=True) if key == SORRY_SERVER else PoolEntry(key, weight)
        for key, weight in present.items()
    )
