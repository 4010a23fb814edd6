# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A director as sites with ExaBGP have it: quorum scripts make and remove the file by which its health check announces.

The file has no word of the agent's own, and is run with `-C` as by keepalived: groups of addresses, both families, TUN,
`mh`, `alpha` and `omega`.
"""

from __future__ import annotations

import sys
from pathlib import Path

import pytest
from netns import Host, wait
from speaker import ENVIRONMENT

pytestmark = pytest.mark.netns(limit=120)

HOME = Path("/run/quorum")
REALS = {"v4": ("192.0.2.11", "192.0.2.12"), "v6": ("2001:db8::192.0.2.11", "2001:db8::192.0.2.12")}
VIPS = {"v4": ("198.51.100.1", "198.51.100.2"), "v6": ("2001:db8::198.51.100.1", "2001:db8::198.51.100.2")}
CHECK = "HTTP_GET {\n   url {\n    path /\n    status_code 200\n   }\n   connect_timeout 2\n  }"


def configuration() -> str:
    parts = []
    for family, vips in VIPS.items():
        members = "".join(f" {vip} 80\n" for vip in vips)
        reals = "".join(f" real_server {real} 80 {{\n  weight 1\n  {CHECK}\n }}\n" for real in REALS[family])
        parts.append(
            f"""\
virtual_server_group {family} {{
{members}}}
virtual_server group {family} {{
 lvs_method TUN
 lvs_sched mh
 sh-port
 protocol TCP
 delay_loop 1
 alpha
 omega
 quorum_up "/bin/touch {HOME}/{family}-ready"
 quorum_down "/bin/rm -f {HOME}/{family}-ready"
{reals}}}
"""
        )
    return "".join(parts)


def ready() -> set:
    return {family for family in VIPS if (HOME / f"{family}-ready").exists()}


def test_the_files_follow_the_quorum_until_the_end() -> None:
    HOME.mkdir(mode=0o777)
    HOME.chmod(0o777)  # scripts run as keepalived_script where that user exists
    (HOME / "conf").write_text(configuration())
    host = Host("d1")
    try:
        host.batch(*(f"addr add {real} dev lo" for reals in REALS.values() for real in reals))
        words = ("run", "-C", "-n", "-l", "-f", f"{HOME}/conf", "--socket", f"{HOME}/control.sock")
        agent = host.start("env", ENVIRONMENT, sys.executable, "-m", "lvs_agent", *words, log=f"{HOME}/log")

        def expect_ready(wanted: set) -> None:
            assert wait(lambda: ready() == wanted, 40, 0.1) is not None, (ready(), (HOME / "log").read_text()[-3000:])

        assert wait(lambda: "failed" in (HOME / "log").read_text(), 40, 0.1) is not None
        assert ready() == set()  # alpha: nothing is announced before a check succeeds
        servers = {family: host.web(reals[0]) for family, reals in REALS.items()}
        expect_ready({"v4", "v6"})
        host.stop(servers["v4"], 9)
        expect_ready({"v6"})
        host.stop(agent, limit=30)
        expect_ready(set())  # omega
    finally:
        print((HOME / "log").read_text()[-3000:])
        host.close()
