# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""`lvs-agent weight` and backup servers on a real kernel. Tests follow one another."""

from __future__ import annotations

import contextlib
import os
import signal
import subprocess

import pytest
from checker_directors import PLAIN, TCP, Ours, virtual
from netns import becomes, wait

from lvs_agent.control import unix

pytestmark = pytest.mark.uml(limit=200)

SETTLED = 30  # s
TEXT = virtual("192.0.2.1 80", *PLAIN, "lvs_method DR")


@pytest.fixture(scope="module")
def director():
    subprocess.run(["modprobe", "ip_vs_wrr"], check=True)
    director = Ours("ours")
    director.load(TEXT)
    director.up()
    yield director
    director.close()


def weights(director):
    return {server: weight for table in director.ipvs().values() for server, weight in table.items()}


def ask(director, **request):
    answer = unix.ask(request, f"{director.folder}/control.sock", SETTLED)
    assert answer["ok"], answer


def await_status(director):
    def answers():
        with contextlib.suppress(RuntimeError):
            return director.status()

    assert wait(answers, SETTLED, 0.2) is not None


def test_a_weight_survives_a_reload_and_a_start_with_a_prepared_table(director):
    await_status(director)
    assert director.agent("weight", "10.0.0.1", "7").startswith("10.0.0.1  weight 7  by ")
    expected = {"10.0.0.1:80": 7, "10.0.0.2:80": 1}
    assert weights(director) == expected
    assert director.agent("diff", director.conf) == "nothing would change\n"
    director.load(TEXT.replace("delay_loop 1", "delay_loop 1\n weight 2"))
    ask(director, command="reload")
    expected["10.0.0.2:80"] = 2
    becomes(lambda: weights(director), expected, SETTLED)
    director.stop(director.daemon, signal.SIGTERM)
    director.up()
    assert wait(lambda: len(weights(director)) == 2, SETTLED, 0.01) is not None
    assert weights(director) == expected, "the first table has the weight already"


def test_a_reset_gives_the_weight_of_the_file(director):
    await_status(director)
    assert [(row["server"], row["weight"]) for row in director.status()["weights"]] == [("10.0.0.1", 7)]
    assert director.agent("weight", "--reset", "10.0.0.1") == "lvs-agent: 10.0.0.1 has its configured weight\n"
    assert weights(director) == {"10.0.0.1:80": 2, "10.0.0.2:80": 2}


def test_backup_servers_follow_checks_and_drains_and_serve_through_a_restart(director):
    flag = director.folder / "backup"
    lines = [f'failover_up "/usr/bin/touch {flag}"', f'failover_down "/bin/rm {flag}"']
    lines += ["backup_real_server 10.0.0.3 80 {", *TCP.splitlines(), "}"]
    director.load(virtual("192.0.2.1 80", *PLAIN, "lvs_method DR", *(f"@lvs_agent {line}" for line in lines)))
    ask(director, command="reload")
    director.kill_web("10.0.0.1")
    becomes(lambda: weights(director), {"10.0.0.2:80": 1}, SETTLED)
    ask(director, command="drain", server="10.0.0.2", floor=0)
    assert weights(director) == {"10.0.0.2:80": 0, "10.0.0.3:80": 1}
    becomes(flag.exists, True, SETTLED)
    killed = director.checker()
    os.kill(killed, signal.SIGKILL)
    assert wait(lambda: director.checker() not in (0, killed), SETTLED, 0.1) is not None
    await_status(director)
    assert director.status()["services"][0]["backup_pool"]["in"]
    assert director.status()["counters"]["changes"] == 0
    director.revive_web("10.0.0.1")
    becomes(lambda: weights(director), {"10.0.0.1:80": 1, "10.0.0.2:80": 0}, SETTLED)
    becomes(flag.exists, False, SETTLED)
