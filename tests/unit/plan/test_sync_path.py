# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""With which files the sync daemon's packets go only to the partners."""

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.conf import read

from lvs_agent.plan import peers

FILE = """global_defs {{
{daemon}
@lvs_agent peer 192.0.2.2
@lvs_agent peer_key {key}
}}
vrrp_instance V {{\ninterface eth0\nvirtual_router_id 1\nvirtual_ipaddress {{\n192.0.2.80\n}}\n}}
virtual_server 192.0.2.80 80 {{\nprotocol TCP\nreal_server 192.0.2.11 80 {{\n}}\n}}
"""
KEY = "k" * 32


@pytest.mark.parametrize(
    ("daemon", "key", "expected"),
    [
        ("lvs_sync_daemon eth0 V", KEY, ("eth0", "224.0.0.81", 8848, "01:00:5e:00:00:51")),
        ("lvs_sync_daemon eth1 ttl 1 port 9 group 239.129.2.3", KEY, ("eth1", "239.129.2.3", 9, "01:00:5e:01:02:03")),
        ("lvs_sync_daemon eth0 group ff02::1:81", KEY, ("eth0", "ff02::1:81", 8848, "33:33:00:01:00:81")),
        ("lvs_sync_daemon eth0 ttl 2", KEY, None),
        ("lvs_sync_daemon eth0", "file:/missing/peer.key", None),
        ("", KEY, None),
    ],
)
def test_the_path_of_the_packets(daemon, key, expected):
    path = peers.plan(read(FILE.format(daemon=daemon, key=key), "x").document).sync_path
    assert (path and (path.interface, path.group, path.port, path.group_mac)) == expected
