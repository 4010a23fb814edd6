# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The longest interruption when the service dies that a master tracks."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.plugin_utils.drill import failover_time

FILE = """vrrp_script s {{
  script /bin/true
  interval 2
  fall 2
  weight {weight}
}}
vrrp_instance V {{
  interface eth0
  virtual_router_id 1
  priority 128
  virtual_ipaddress {{
    10.0.0.9
  }}
  {track}
}}
"""
TRACK = "track_script {\ns\n}"


@pytest.mark.parametrize(("weight", "track", "seconds"), [(0, TRACK, 4.5), (-50, TRACK, 7.5), (0, "", None)])
def test_it_is_the_detection_and_then_the_takeover(weight, track, seconds):
    files = dict.fromkeys(("d1", "d2"), FILE.format(weight=weight, track=track))
    assert failover_time.bound("service", files, "d1", "10.0.0.9", None).seconds == seconds
