# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""One update of the kernel's table takes seconds, as when a hypervisor pauses the director in the middle of it."""

import pytest

from lvs_agent.checks.outcome import Outcome

from . import linked_site
from .directors import files
from .directors.files import R1, R2, R3

PAUSE = 2


def list_serving(director):
    return {
        server.address for pool in director.kernel.destinations.values() for server in pool.values() if server.weight
    }


@pytest.mark.parametrize("delay", [0, 3, 6])
def test_the_next_failed_server_leaves_within_two_seconds(delay):
    """delay: the periodic repair also ends the wait, so the pause comes at several points of its period."""
    with linked_site.start(rest=files.service(80, [R1, R2, R3]), priorities=(200,), link=None) as site:
        (director,), failed, updates = site.directors, {R1}, []
        site.run(delay)

        def pause_first_update():
            if not updates:
                site.clock.now += PAUSE
                failed.add(R2)
            updates.append(site.now)

        director.run_check = lambda check: (0.01, Outcome(check.endpoint.address not in failed, ""))
        director.on_kernel_changed = pause_first_update
        site.run(10 * PAUSE)
        assert list_serving(director) == {R3}
        assert updates[-1] - updates[0] < 2.5
