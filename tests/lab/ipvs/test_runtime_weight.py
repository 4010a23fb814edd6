# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""`lvs-agent weight` on a real kernel. Tests follow one another."""

from __future__ import annotations

import contextlib
import signal
import subprocess

import pytest
from checker_directors import PLAIN, Ours, virtual
from netns import becomes, wait

pytestmark = pytest.mark.uml(limit=200)

SETTLED = 30  # s
TEXT = virtual("192.0.2.1 80", *PLAIN, "lvs_method DR")


@pytest.fixture(scope="module")
def director():
    subprocess.run(["modprobe", "ip_vs_wrr"], check=True)
    made = Ours("ours")
    made.load(TEXT)
    made.up()
    yield made
    made.close()


def weights(director):
    return {server: weight for table in director.ipvs().values() for server, weight in table.items()}


def await_status(director):
    def answers():
        with contextlib.suppress(RuntimeError):
            return director.status()

    assert wait(answers, SETTLED, 0.2) is not None


def test_a_weight_survives_a_reload_and_a_start_with_a_prepared_table(director):
    await_status(director)
    assert director.agent("weight", "10.0.0.1", "7") == "10.0.0.1  weight 7\n"
    expected = {"10.0.0.1:80": 7, "10.0.0.2:80": 1}
    assert weights(director) == expected
    assert "weight 7 (set at run time; the file has 1)" in director.agent("status")
    assert director.agent("diff", director.conf) == "nothing would change\n"
    director.load(TEXT.replace("delay_loop 1", "delay_loop 1\n weight 2"))
    director.agent("reload")
    expected["10.0.0.2:80"] = 2
    becomes(lambda: weights(director), expected, SETTLED)
    director.stop(director.daemon, signal.SIGTERM)
    director.up()
    assert wait(lambda: len(weights(director)) == 2, SETTLED, 0.01) is not None
    assert weights(director) == expected, "the first table has the weight already"


def test_a_reset_gives_the_weight_of_the_file(director):
    await_status(director)
    assert director.status()["weights"] == [{"server": "10.0.0.1", "weight": 7}]
    assert director.agent("weight", "--reset", "10.0.0.1") == ""
    assert weights(director) == {"10.0.0.1:80": 2, "10.0.0.2:80": 2}
