# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The list of connections is read whole while entries expire."""

from __future__ import annotations

import io
import random

import pytest

from lvs_agent.ipvs import connections

LINES = [f"TCP 0A40{n:04X} 07D0 0A000064 0050 0A00000B 0050 ESTABLISHED     900" for n in range(3000)]


def read(lines: list, expiring: int) -> tuple:
    """What is read while so many lines expire after every twentieth read, and what is left in the end."""
    left, file, listing, chance = list(lines), io.BytesIO(), [], random.Random(1)

    def show() -> None:
        file.seek(0)
        file.write("".join(f"{line}\n" for line in ("Pro FromIP", *left)).encode())
        file.truncate()

    show()
    for number, piece in enumerate(connections.read_in_pieces([file, file])):
        listing += piece
        if number % 20 == 19:
            for _each in range(min(expiring, len(left))):
                left.pop(chance.randrange(len(left)))
            show()
    return listing, left


def test_a_quiet_list_of_any_length_is_read_as_it_is() -> None:
    for count in range(200):
        assert read(LINES[:count], 0)[0] == LINES[:count]


@pytest.mark.parametrize("expiring", [1, 100, 300])
def test_what_stays_is_read_once(expiring: int) -> None:
    listing, left = read(LINES, expiring)
    assert left
    assert set(listing) >= set(left)
    assert len(listing) == len(set(listing))


def test_without_going_back_some_are_missed(monkeypatch) -> None:
    monkeypatch.setattr(connections, "MAX_GAPS", 0)
    listing, left = read(LINES, 300)
    assert set(left) - set(listing)
