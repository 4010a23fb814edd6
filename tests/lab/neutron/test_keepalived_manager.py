# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""OpenStack Neutron's KeepalivedManager starts, reloads and stops ten routers, with the agent as `keepalived`."""

from __future__ import annotations

import json
import os
import subprocess
import uuid
from pathlib import Path

import pytest
from keepalived_command import install_command, is_gone
from netns import Host, becomes
from speaker import ROOT

pytestmark = pytest.mark.netns(limit=300)

ROUTERS = 10


def make_router() -> Host:
    router = Host(f"qrouter-{uuid.uuid4()}")
    for device in ("ha", "qr"):
        router.batch(f"link add {device} type veth peer name {device}-peer", f"link set {device}-peer up")
        router.batch(f"link set {device} up")
    router.batch("addr add 169.254.192.1/18 dev ha")
    return router


def test_ten_routers() -> None:
    search_path = f"{Path(install_command()).parent}:{os.environ['PATH']}"
    routers = [make_router() for _number in range(ROUTERS)]
    program = [ROOT / ".venv-neutron/bin/python", ROOT / "tests/lab/support/neutron_routers.py", "/run/ha_confs"]

    def count_holders(address: str) -> int:
        return sum(router.has(address.format(number)) for number, router in enumerate(routers, 1))

    with subprocess.Popen(
        [*program, *(router.name for router in routers)],
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        text=True,
        env={"PATH": search_path},
    ) as neutron:

        def perform(step: str) -> list[dict]:
            print(step, file=neutron.stdin, flush=True)
            return json.loads(neutron.stdout.readline())

        started = perform("start")
        assert [router["active"] for router in started] == [True] * ROUTERS
        pids = [router["pid"] for router in started]
        becomes(lambda: count_holders("10.1.{}.1"), ROUTERS, 30)
        assert all(router["with_vrrp"] for router in perform("look"))

        assert [router["pid"] for router in perform("reload")] == pids
        becomes(lambda: count_holders("10.2.{}.1"), ROUTERS, 30)
        becomes(lambda: sum("default via" in router.run("ip", "route") for router in routers), ROUTERS)

        assert not any(router["active"] for router in perform("stop"))
        becomes(lambda: sum(map(is_gone, pids)), ROUTERS, 30)
    assert count_holders("10.1.{}.1") == count_holders("10.2.{}.1") == 0
    assert os.listdir("/run/lvs-agent") == ["directories.lock"]
