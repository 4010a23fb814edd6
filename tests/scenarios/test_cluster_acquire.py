# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The cluster simulator's schedules with `acquire`, and with an API that refuses some directors for a time.

The guarantees hold, and in the end the provider sends to the master. ACQUIRE_SEEDS sets the number of seeds.
"""

from __future__ import annotations

import os

import pytest

from .cluster import guarantees, schedule


@pytest.mark.parametrize("seed", range(int(os.environ.get("ACQUIRE_SEEDS", "20"))))
def test_the_guarantees_hold_and_the_provider_follows(seed):
    guarantees.run(schedule.add_acquire(schedule.draw(seed)))
