# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Services that share a server and its check, on a real kernel: tables, notifications, a drain and a reload."""

from __future__ import annotations

import signal
from pathlib import Path

import pytest
from checker_directors import PLAIN, both, checked, run, virtual
from netns import wait

pytestmark = pytest.mark.uml(limit=120)

SHARED = "10.0.0.1"


@pytest.fixture(scope="module")
def directors():
    yield from both()


def service(port: int, words: str = "") -> str:
    servers = ((f"{SHARED} 80", f'{words}\nnotify_down "/usr/bin/touch /run/down-{port}"'), ("10.0.0.2 80", ""))
    text = virtual(f"192.0.2.1 {port}", *PLAIN, "lvs_method NAT", servers=servers)
    return text.replace("delay_loop 1", "delay_loop 0.2").replace("delay_before_retry 1", "delay_before_retry 0.2")


def becomes(director, wanted: dict[int, int]) -> None:
    """wanted: by the port of each service that has the shared server, its weight."""

    def weights() -> dict[int, int]:
        pools = director.ipvs().items()
        return {
            int(key.split(":")[1].split()[0]): pool[f"{SHARED}:80"] for key, pool in pools if f"{SHARED}:80" in pool
        }

    assert wait(lambda: weights() == wanted, 15, 0.05) is not None, weights()


def test_each_service_decides_for_itself(directors) -> None:
    ours = directors[0]
    others = service(2, "inhibit_on_failure") + service(3, "retry 10000") + service(4, "@lvs_agent rise 1000")
    run((ours,), service(1) + others)
    checked(directors)
    ours.kill_web(SHARED)
    becomes(ours, {2: 0, 3: 1})
    assert wait(lambda: {path.name[-1] for path in Path("/run").glob("down-*")} == set("124"), 15, 0.05) is not None
    ours.load(others + service(5))
    ours.daemon.send_signal(signal.SIGHUP)
    assert wait(Path("/run/down-5").exists, 15, 0.05) is not None
    becomes(ours, {2: 0, 3: 1})
    ours.agent("drain", SHARED)
    becomes(ours, {2: 0, 3: 0})
    ours.revive_web(SHARED)
    becomes(ours, {2: 0, 3: 0, 5: 0})
    ours.agent("undrain", SHARED)
    becomes(ours, {2: 1, 3: 1, 5: 1})
