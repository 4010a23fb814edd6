# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What nftables_ipvs, disable_local_igmp and config_save_dir do to a host, and that a stop undoes it."""

from __future__ import annotations

import socket

import pytest
from netns import becomes
from vrrp_pair import instance
from vrrp_segment import segment

pytestmark = pytest.mark.netns

GROUP = """
virtual_server_group web {
    10.0.0.1 80
    10.0.0.1 443
}
virtual_server group web {
    protocol TCP
    lvs_method DR
    real_server 10.0.0.2 80 {
    }
}
"""


def test_the_host_follows_the_keywords(tmp_path) -> None:
    words = (
        f"@lvs_agent ipvs_optional\nnftables_ipvs\nnftables_counters\ndisable_local_igmp\nconfig_save_dir {tmp_path}"
    )
    ipv6_group = GROUP.replace("web", "web6").replace("10.0.0.", "fd00::")
    with segment() as lan:

        def read_host() -> tuple[int, str]:
            rules = lan.d1.run("nft", "list ruleset").count("meta mark set")
            return rules, lan.d1.run("cat", "/proc/sys/net/ipv4/igmp_link_local_mcast_reports").strip()

        lan.d1.conf.write_text(f"global_defs {{\n{words}\n}}\n{instance(150)}{GROUP}{ipv6_group}")
        lan.d1.program = lan.d1.start(
            *lan.d1.agent("run", "-n", "-l", "-f", str(lan.d1.conf)), log=f"{lan.d1.folder}/log"
        )
        becomes(read_host, (2, "0"))
        for port in (80, 81, 443):
            with lan.client, socket.socket() as client:
                client.settimeout(5)
                client.connect_ex(("10.0.0.1", port))
        assert "counter packets 2 " in lan.d1.run("nft", "list table inet keepalived_ipvs")
        assert list(tmp_path.glob("keepalived.conf.*.0"))
        lan.d1.run("nft", "flush ruleset")
        becomes(read_host, (2, "0"), 15)
        lan.d1.program.terminate()
        becomes(read_host, (0, "1"))
