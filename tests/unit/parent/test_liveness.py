# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which silent processes count as stuck, and when."""

from __future__ import annotations

import pytest

from lvs_agent.system.liveness import Limits, Sample, Silence, diagnose, observe

LIMITS = Limits(stopped=2.0, blocked=4.0, busy=5.0)


@pytest.mark.parametrize(
    ("states", "cpu_per_second", "expected"),
    [
        ("T", 0.0, (2, "stopped for 2 s")),
        ("S", 0.0, (4, "blocked for 4 s")),
        ("D", 0.0, (40, "blocked for 4 s")),
        ("R", 1.0, (5, "computing for 5 s")),
        ("R", 0.0, None),  # it gets no processor
        ("R", 0.01, None),
        ("S", 0.01, None),  # it works between its sleeps
    ],
)
def test_a_minute_of_silence(states, cpu_per_second, expected) -> None:
    silence, first = Silence(), None
    for second in range(60):
        silence = observe(silence, Sample(states, 7.0 + second * cpu_per_second), 1.0)
        if first is None and diagnose(silence, LIMITS):
            first = second, diagnose(silence, LIMITS)
    assert first == expected
