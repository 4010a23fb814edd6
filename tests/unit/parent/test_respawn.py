# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""When a dead child comes back."""

from __future__ import annotations

from lvs_agent.parent.respawn import Respawn, after_death


def pauses(lives: list) -> list:
    """The pauses after these lives, each in seconds."""
    record, now, pauses = Respawn(), 1000.0, []
    for life in lives:
        now += life
        record, pause = after_death(record, now)
        now += pause
        pauses.append(pause)
    assert record.total == len(lives)
    return pauses


def test_a_child_that_keeps_dying_waits_longer_each_time() -> None:
    assert pauses([1] * 12) == [0, 0, 0, 0.5, 1, 2, 4, 8, 16, 30, 30, 30]


def test_a_sound_run_makes_the_next_death_an_accident() -> None:
    assert pauses([1, 1, 1, 1, 1, 61, 1]) == [0, 0, 0, 0.5, 1, 0, 0]
    assert pauses([100] * 5) == [0] * 5
