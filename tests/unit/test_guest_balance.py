# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""tests/lab/uml/balance.py: when a guest leaves its processor, and for which."""

from __future__ import annotations

import importlib.util
from pathlib import Path

import pytest

SPEC = importlib.util.spec_from_file_location("balance", Path(__file__).parents[1] / "lab" / "uml" / "balance.py")
balance = importlib.util.module_from_spec(SPEC)
SPEC.loader.exec_module(balance)


@pytest.mark.parametrize(
    ("idle", "expected"),
    [
        pytest.param({0: 0.0, 1: 0.9}, 1, id="full, and another is idle"),
        pytest.param({0: 0.1, 2: 0.6, 5: 0.8}, 5, id="the most idle one"),
        pytest.param({0: 0.3, 1: 1.0}, None, id="its own has time left"),
        pytest.param({0: 0.0, 1: 0.4}, None, id="the other is mostly busy"),
        pytest.param({0: 0.0}, None, id="there is no other"),
    ],
)
def test_where_a_guest_on_processor_0_goes(idle, expected):
    assert balance.find_free_processor(idle, 0) == expected
