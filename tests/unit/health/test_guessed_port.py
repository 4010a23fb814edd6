# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether clients may use another port than the tracked one."""

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.health.guessed_port import find_other_port

VIP = "192.0.2.80"
HEALTH_PAGE = ("127.0.0.1", 80)


@pytest.mark.parametrize(
    ("listeners", "other"),
    [
        ([HEALTH_PAGE, ("0.0.0.0", 8443)], 8443),
        ([HEALTH_PAGE, (VIP, 8443)], 8443),
        ([HEALTH_PAGE, ("::", 8443)], 8443),
        ([HEALTH_PAGE, ("192.0.2.1", 8443)], 0),
        ([HEALTH_PAGE, ("0.0.0.0", 22), ("::", 9100)], 0),
        ([("0.0.0.0", 80), ("0.0.0.0", 8443)], 0),  # the guess is plausible, so its failures count
    ],
)
def test_another_port_counts_only_if_it_is_open_on_the_vip_and_the_tracked_one_is_not(listeners, other):
    assert find_other_port(VIP, 80, listeners, []) == other
