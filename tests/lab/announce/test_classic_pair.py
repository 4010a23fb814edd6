# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps of test_routed.py with keepalived, VRRP, wlc and sync daemons, for comparison.

The network, the load and ROUTED are the same, but there are always two directors at first. What the steps cost is printed.
The steps follow one another.
"""

from __future__ import annotations

import re
import signal
from pathlib import Path

import pytest
from netns import Host, get, plug, wait
from routed import DOWNLOADS, EVERY, RATE, SERVERS, Routed, Traffic

pytestmark = pytest.mark.uml(limit=1500, mem="1500M")

HEAD = """global_defs {{
  vrrp_version 3
  lvs_sync_daemon eth0 V4 id 7
}}
track_file drained {{
  file /run/{name}/drained
  weight -100
}}
"""
INSTANCE = """vrrp_instance V{family} {{
  interface eth0
  virtual_router_id 5{family}
  priority {priority}
  track_file {{
    drained
  }}
  virtual_ipaddress {{
{addresses}
  }}
}}
"""


class Pair(Routed):
    """The routers find the virtual addresses on their segment."""

    drained = False
    """Whether the first real server has the weight 0."""

    def _route_to_directors(self, router: Host, _number: int) -> None:
        router.batch(*(f"route add {vip} dev eth0" for vip in self.vips))

    def add_director(self, number: int) -> Host:
        host = Host(f"d{number}")
        plug(host, "eth0", "lan", f"10.7.0.{10 + number}/24", f"fd07::{10 + number}/64 nodad")
        self._routes(host)
        Path("/run", host.name).mkdir()
        Path("/run", host.name, "drained").write_text("0")
        self.directors.append(host)
        self.start_agent(host)
        return host

    def write(self, host: Host) -> None:
        text = HEAD.format(name=host.name)
        for family in (4, 6):
            addresses = "\n".join(vip for vip in ("fe80::100", *self.vips) if (":" in vip) == (family == 6))
            text += INSTANCE.format(family=family, priority=200 - 10 * int(host.name[1:]), addresses=addresses)
        services = self.conf().partition("}\n")[2].replace("mh\n  mh-port\n  mh-fallback", "wlc")
        if self.drained:
            services = re.sub(r"real_server \S+[.:]21 .*\n", r"\g<0>    weight 0\n", services)
        Path("/run", host.name, "conf").write_text(text + services)

    def start_agent(self, host: Host) -> None:
        self.write(host)
        files = [word for each in "prc" for word in (f"-{each}", f"/run/{host.name}/{each}.pid")]
        host.agent = host.start(
            "keepalived", "-nlG", "-f", f"/run/{host.name}/conf", *files, log=f"/run/{host.name}/log"
        )
        self.has_servers(host)

    def has_servers(self, host: Host) -> None:
        """Wait until the director uses the last real server, and not a drained one."""

        def right() -> bool:
            table = host.read("/proc/thread-self/net/ip_vs")
            used = {int(last, 16) for last in re.findall(r"-> 0A0700(..):\S+ +\w+ +[1-9]", table)}
            return 20 + self.listed[-1] in used and not (self.drained and 21 in used)

        assert wait(right, 90, 0.5) is not None, self.logs()

    def reload(self, *, drained: bool = False) -> None:
        self.drained = drained
        for host in [host for host in self.directors if host.programs]:
            self.write(host)
            host.agent.send_signal(signal.SIGHUP)
            self.has_servers(host)

    def master(self, number: int) -> None:
        """Wait until this director has all addresses."""
        host = self.directors[number - 1]

        def right() -> bool:
            shown = host.run("ip", "-o", "address")
            return all(f" {vip}/" in shown for vip in self.vips)

        assert wait(right, 90, 0.5) is not None, self.logs()

    def synced(self, count: int) -> bool:
        """Whether the sync daemons have told the second director of so many downloads."""
        table = self.directors[1].read("/proc/thread-self/net/ip_vs")
        return sum(map(int, re.findall(r"-> \S+:0051 +\w+ +\d+ +(\d+)", table))) >= count

    def answers(self) -> bool:
        with self.clients[0]:
            return wait(lambda: all(get(vip, timeout=3) for vip in self.vips), 60, 0.5) is not None

    def grow(self) -> None:
        self.add_server(SERVERS + 1)
        self.listed.append(SERVERS + 1)
        self.reload()


STEPS = {
    "director drained": (lambda _net: Path("/run/d1/drained").write_text("1"), 2, 2),
    "director back": (lambda _net: Path("/run/d1/drained").write_text("0"), 1, 2),
    "keepalived stopped": (lambda net: net.stop_agent(net.directors[0]), 2, 2),
    "keepalived started": (lambda net: net.start_agent(net.directors[0]), 1, 2),
    "director added": (lambda net: net.add_director(3), 1, 2),
    "director killed": (lambda net: net.cut(net.directors[0]), 2, 8),
    "real server drained": (lambda net: net.reload(drained=True), 2, 2),
    "real server killed": (lambda net: net.servers[0].kill(), 2, 5),
    "real server added": (Pair.grow, 2, 3),
}
"""The change, the master after it, and the seconds for which the load goes on."""


@pytest.fixture(scope="module")
def traffic():
    net = Pair(2, SERVERS, every=EVERY)
    try:
        net.master(1)
        assert net.answers(), net.logs()
        yield Traffic(net, DOWNLOADS, RATE)
    finally:
        net.close()


@pytest.mark.parametrize("step", STEPS)
def test_the_pair_serves_after(traffic, step) -> None:
    net, (act, master, seconds) = traffic.net, STEPS[step]

    def change() -> None:
        act(net)
        net.master(master)

    if net.drained:
        net.reload()
    if not net.servers[0].programs:
        net.wait_until_down(1)
    elif traffic.broken():
        traffic.renew()
    assert wait(lambda: net.synced(traffic.open()), 60, 0.5) is not None
    traffic.during(f"pair: {step}", change, seconds)
    assert net.answers(), net.logs()
