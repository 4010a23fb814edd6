# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A start sends the table of the last one before it reads its file: the table is the one that it would have made."""

from __future__ import annotations

import signal
import subprocess
import sys
from pathlib import Path

import pytest
from checker_directors import MODULES, PLAIN, Ours, virtual
from netns import wait
from speaker import ENVIRONMENT

pytestmark = pytest.mark.uml(limit=240)

SLOW = "TCP_CHECK {\n connect_timeout 1\n connect_port %d\n warmup 60\n delay_loop 60\n }"
"""Its first run changes no table: with alpha a server is down before it, and port 9 is closed; the others are up."""
GOOD, BAD = SLOW % 80, SLOW % 9
TEXT = (
    virtual("192.0.2.1 80", *PLAIN, "alpha", "sorry_server 10.0.0.9 80", check=BAD)
    + virtual("192.0.2.2 80", *PLAIN, "alpha", "inhibit_on_failure", "persistence_timeout 300", check=BAD)
    + virtual("192.0.2.3 80", *PLAIN, "quorum 5", "hysteresis 1", "sorry_server 10.0.0.9 80", check=GOOD)
    + virtual("192.0.2.4 80", *PLAIN, "sorry_server 10.0.0.9 80", "sorry_server_inhibit", check=GOOD)
    + virtual("fwmark 7", *PLAIN, servers=(("10.0.0.1 80", " weight 3\n uthreshold 9"),), check=GOOD)
    + virtual("fd00::80 80", *PLAIN, "lvs_method TUN", servers=(("fd00::1 80", ""), ("fd00::2 80", "")), check=GOOD)
)
EARLY = "import sys; from lvs_agent.config.prepared_table_io import send; print(send(sys.argv[1:]))"
"""What `run` does first, and no more."""


@pytest.fixture
def director():
    subprocess.run(["modprobe", "-a", *MODULES], check=True)
    director = Ours("prepared")
    for left in director.folder.iterdir():
        left.unlink()
    director.load(TEXT)
    yield director
    director.close()


def prepared(director) -> Path:
    return director.folder / "prepared-table"


def served(director) -> dict:
    """The status, as soon as the checker runs."""
    assert wait(lambda: "virtual servers," in Path(director.log).read_text(), 30, 0.1) is not None
    return director.status()


def pools(status: dict) -> list:
    """What is in which state, without the times of the checks."""
    return [
        (
            each["name"],
            each["quorum_up"],
            each["sorry_server"],
            [(one["name"], one["alive"]) for one in each["servers"]],
        )
        for each in status["services"]
    ]


def end(director, number: int = signal.SIGTERM) -> str:
    director.stop(director.daemon, number)
    log = Path(director.log).read_text()
    Path(director.log).write_text("")
    return log


def test_the_next_start_has_the_same_table_at_once(director) -> None:
    director.up()
    first = served(director)
    table = director.saved()
    assert table.count("-A") == 6
    assert first["counters"]["changes"] == table.count("\n")
    assert wait(prepared(director).exists, 30, 0.1) is not None
    end(director)
    assert director.saved() == ""

    line = ("run", "-C", "-n", "-l", "-D", "-f", director.conf, "--socket", f"{director.folder}/control.sock")
    assert director.run("env", ENVIRONMENT, sys.executable, "-c", EARLY, *line) == "True\n"
    assert director.saved() == table, "before anything was read"
    director.up()
    second = served(director)
    assert director.saved() == table
    assert second["counters"]["changes"] == 0, "it was there"
    assert pools(second) == pools(first), "they begin as at a first start"
    log = end(director)
    assert "quorum" in log
    assert director.saved() == "", "its own services are removed at the stop"


def test_another_file_has_its_own_table(director) -> None:
    director.up()
    served(director)
    assert wait(prepared(director).exists, 30, 0.1) is not None
    before = prepared(director).read_bytes()
    director.load(TEXT.replace("192.0.2.4", "192.0.2.5"))
    director.daemon.send_signal(signal.SIGHUP)
    assert wait(lambda: "192.0.2.5" in director.saved(), 30, 0.1) is not None
    assert wait(lambda: prepared(director).read_bytes() != before, 30, 0.1) is not None
    end(director)
    director.load(TEXT)  # while no agent runs: the prepared table is stale
    director.up()
    served(director)
    assert "192.0.2.4" in director.saved()
    assert "192.0.2.5" not in director.saved()
    end(director)
