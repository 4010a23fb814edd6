# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""playbooks/incident.yml after five faults on directors with real engines and journals: each is told with its cause."""

from __future__ import annotations

import json
import re
import subprocess
import time

import pytest
from logging_director import Director, play, playing
from netns import Host, bridge, plug, wait

pytestmark = pytest.mark.netns(limit=900)

VIP, SERVER = "10.9.0.80", "10.9.0.11"
FLAPS = 3
CONF = """global_defs {{
    @lvs_agent ipvs_optional
}}
vrrp_instance V4 {{
    interface eth0
    virtual_router_id 54
    priority {priority}
    virtual_ipaddress {{
        10.9.0.80/24
    }}
}}
virtual_server 10.9.0.80 80 {{
    protocol TCP
    lvs_sched rr
    lvs_method DR
    delay_loop 1
    real_server 10.9.0.11 80 {{
        TCP_CHECK {{
            connect_timeout 1
            retry 0
        }}
    }}
}}
"""
DEAF = (
    "add table inet lab; add chain inet lab in { type filter hook input priority 0; };"
    " add rule inet lab in meta l4proto 112 drop"
)
FAULTS = (
    ("d2", "d2 became master", "The capture on d2 has them: its own firewall or engine refused them"),
    ("d2", "d2 is no longer master", "d2 heard d1, which has higher priority, and stepped down"),
    ("d2", "d2's clock was set forward by 40", ""),
    ("d2", f"{SERVER}:80 of TCP {VIP}:80 went down {FLAPS} times", "TCP_CHECK failed"),
    ("d2", "d2 became master", "d1 went down without a shutdown"),
    ("d1", "d1 started", "without a shutdown before"),
    ("d2", "d2 is no longer master", "d2 heard d1, which has higher priority, and stepped down"),
)
WRONG = {
    "agent": (("d1", "is refused, the running configuration stays", "virtual_router_id: 999 is out of range"),),
    "keepalived": (
        ("d1", "exited with permanent error CONFIG", "number '999' outside range"),
        ("d2", "d2 became master", "keepalived ended by itself"),
    ),
}
"""(host, what, cause), in this order. keepalived ends when it reads a wrong file again."""


def flap(server: Host, web: subprocess.Popen[bytes], engine: str, *directors: Director) -> None:
    """The real server goes and comes back, each time until all directors have seen it."""
    down, up = ("is down", "is up") if engine == "agent" else ("Removing service", "Adding service")
    for times in range(1, FLAPS + 1):
        for text in (down, up):
            if text == down:
                server.stop(web)
            else:
                web = server.web("0.0.0.0", 80)
            for host in directors:
                counted = lambda host=host, text=text: host.inside("journalctl -b -o cat").count(text)  # noqa: E731
                assert wait(lambda: counted() >= times, 60, 0.5) is not None  # noqa: B023


@pytest.mark.parametrize("engine", ["agent", "keepalived"])
def test_each_fault_is_told_with_its_cause(engine, tmp_path) -> None:
    subprocess.run(["ip", "link", "del", "br0"], capture_output=True, check=False)  # of a test that failed
    bridge("br0")
    d1, d2 = (Director(f"d{number}", engine, tmp_path, f"10.9.0.{number}") for number in (1, 2))
    server = Host("r1")
    plug(server, "eth0", "br0", f"{SERVER}/24")

    def masters(*names: str) -> None:
        has = lambda: tuple(host.name for host in (d1, d2) if host.has(VIP))  # noqa: E731
        assert wait(lambda: has() == names, 60, 0.1) is not None, (has(), names)

    web = server.web("0.0.0.0", 80)
    for host, priority in ((d1, 101), (d2, 100)):
        host.conf.write_text(CONF.format(priority=priority))
        host.boot()
    masters("d1")
    since = time.time()
    places = {"segment_dest": str(tmp_path / "captures"), "incident_dest": str(tmp_path / "report")}
    asked = {"segment_address": VIP, "segment_interface": "eth0", "segment_capture": 15, **places}
    capture = playing(tmp_path, "segment.yml", (d1, d2), **asked)
    listens = lambda: all("tcpdump" in host.inside("ps -e -o comm") for host in (d1, d2))  # noqa: E731
    assert wait(listens, 60, 0.2) is not None
    d2.run("nft", DEAF)
    masters("d1", "d2")
    assert "firewall" in capture.communicate()[0]  # the segment's faults are found too
    d2.run("nft", "delete table inet lab")
    masters("d1")
    d2.inside("touch /run/ahead")
    flap(server, web, engine, d1, d2)
    d1.cut()
    masters("d2")
    time.sleep(2)  # no host starts sooner; its boot is dated to whole seconds
    d1.boot(up=0)
    masters("d1")
    d1.conf.write_text(d1.conf.read_text().replace("_id 54", "_id 999"))
    d1.inside("kill -HUP $(cat /run/engine.pid)")
    d1.until("999")
    masters(*(("d1",) if engine == "agent" else ("d1", "d2")))  # keepalived ends, and leaves its address

    output = play(tmp_path, "incident.yml", (d1, d2), since=str(since), **places)
    assert {int(number) for number in re.findall(r"changed=(\d+)", output)} == {0}
    report = json.loads((tmp_path / "report" / "incident.json").read_text())
    d1.cut()
    assert "d1 could not be asked" in play(tmp_path, "incident.yml", (d1, d2), since=str(since), **places)
    for host in (d1, d2, server):
        host.close()
    subprocess.run(["ip", "link", "del", "br0"], check=True)
    print(
        *report["summary"], *((row["at"], row["host"], row["what"], row["cause"]) for row in report["events"]), sep="\n"
    )
    assert [round(one["clock"]["offset"]) for one in report["directors"]] == [0, 40]
    rows = iter(report["events"])
    for name, what, cause in (*FAULTS, *WRONG[engine]):
        assert any(row["host"] == name and what in row["what"] and cause in row["cause"] for row in rows), what
