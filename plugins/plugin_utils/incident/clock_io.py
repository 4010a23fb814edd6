# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measures how far a host's clock is from the controller's."""

from __future__ import annotations

import time
from typing import TYPE_CHECKING

from ansible_collections.lvs.cluster.plugins.plugin_utils import ansible_private

from . import clocks

if TYPE_CHECKING:
    from ansible.plugins.action import ActionBase

SAMPLES = 5


def measure(action: ActionBase, variables: object) -> clocks.Clock:
    """Measure the clock of the action's host. Raises ValueError."""

    def take_sample() -> tuple[float, str, float]:
        before = time.time()
        output = ansible_private.run_command(action, clocks.COMMAND, variables, become=False)
        return before, output.stdout, time.time()

    return clocks.best([take_sample() for _number in range(SAMPLES)])
