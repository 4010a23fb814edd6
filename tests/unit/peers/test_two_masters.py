# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a master of the router V sends when another director tells of which routers it is master."""

from __future__ import annotations

import pytest

from lvs_agent.peers.two_masters import compare, lasting


@pytest.mark.parametrize(
    ("before", "theirs", "was_silent", "expected"),
    [
        ({}, set(), False, ({}, [], [])),
        ({}, {"W"}, False, ({}, [], [])),
        ({}, {"V"}, False, ({"V": 9}, ["V"], [])),
        ({"V": 1}, {"V"}, False, ({"V": 1}, [], [])),
        ({"V": 1}, {"V"}, True, ({"V": 1}, ["V"], [])),
        ({"V": 1}, set(), False, ({}, [], ["V"])),
        ({}, set(), True, ({}, [], ["V"])),
        ({"W": 1}, {"W"}, False, ({}, [], [])),
    ],
)
def test_compare(before, theirs, was_silent, expected):
    assert compare(before, {"V"}, theirs, 9, was_silent=was_silent) == expected


def test_a_switch_is_no_fault():
    assert lasting({"V": 1, "W": 8.5}, 9) == ["V"]
