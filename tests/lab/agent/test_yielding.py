# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whole agents hand the VIP to the director that can serve. tests/lab/ipvs/test_cut_back_end.py has the clients' view."""

from __future__ import annotations

import os
import signal

import pytest
from netns import Host, bridge, plug, wait
from plain_directors import VIP, Segment, instance

pytestmark = pytest.mark.netns(limit=120)
FORWARDING = "net/ipv4/ip_forward"
SERVICE = f"""
virtual_server {VIP} 80 {{
    lvs_sched rr
    lvs_method NAT
    protocol TCP
    delay_loop 1
    real_server 10.8.0.11 80 {{
        TCP_CHECK {{
            connect_timeout 1
        }}
    }}
}}
"""


@pytest.fixture
def segment():
    """Two directors with nopreempt, of which the first is master, and a real server on a network of its own."""
    segment, server = Segment(), Host("r1")
    bridge("br1")
    plug(server, "eth0", "br1", "10.8.0.11/24")
    server.web()
    for number in (1, 2):
        director = segment.add()
        plug(director, "eth1", "br1", f"10.8.0.{number}/24")
        director.sysctl(**{FORWARDING: 1})
        link = f"@lvs_agent peer 10.9.0.{3 - number}\n@lvs_agent peer_key {'k' * 32}\n@lvs_agent ipvs_optional"
        director.launch(f"global_defs {{\n{link}\n}}\n{instance(100, 'nopreempt')}{SERVICE}")
    for director in segment.directors:
        director.expect(lambda director=director: director.is_ready() and director.problems() <= {"no-ipvs"})
    yield segment
    segment.close()
    server.close()
    os.system("ip link del br1")


def explain(director) -> str:
    return "".join(row["text"] for row in director.status()["problems"] if row["code"] == "serves-less")


def test_lost_forwarding_and_a_cut_back_end_move_the_vip(segment) -> None:
    segment.directors[0].expect(lambda: len(segment.holders()) == 1)
    first, second = sorted(segment.directors, key=lambda director: not director.has(VIP))
    first.sysctl(**{FORWARDING: 0})
    first.expect(lambda: segment.holders() == [second])
    assert "IP forwarding is off here" in explain(first)
    refusal = second.run(*second.command("standby"), check=False)
    assert "cannot serve [10.9.0.100]:tcp:80" in refusal

    first.sysctl(**{FORWARDING: 1})
    os.system(f"ip link set {second.name}-eth1 nomaster")
    second.expect(lambda: segment.holders() == [first])
    assert "fail their checks from here" in explain(second)
    first.expect(lambda: not explain(first))


def test_failed_tracking_with_a_weight_keeps_the_vip_away(segment) -> None:
    segment.directors[0].expect(lambda: len(segment.holders()) == 1)
    first, second = sorted(segment.directors, key=lambda director: not director.has(VIP))
    value = second.folder / "value"
    value.write_text("1")
    text = second.conf.read_text().replace("nopreempt", "nopreempt\ntrack_file {\nF weight -20\n}")
    second.conf.write_text(f"track_file F {{\nfile {value}\n}}\n{text}")
    assert second.ask("reload")["ok"]
    second.expect(lambda: "100 -> 80" in second.log())
    killed = second.pid("peers")
    os.kill(killed, signal.SIGKILL)
    second.expect(lambda: second.status()["processes"]["peers"]["pid"] not in (killed, None, 0) and second.is_ready())
    first.sysctl(**{FORWARDING: 0})
    assert wait(lambda: segment.holders() != [first], 6) is None
    value.write_text("0")
    first.expect(lambda: segment.holders() == [second])
