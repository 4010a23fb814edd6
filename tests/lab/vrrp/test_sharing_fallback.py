# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""active_active when the key, the peers process or the switch fails: every client is answered, and none twice."""

from __future__ import annotations

import contextlib
import fcntl
import os
import re
import signal
from pathlib import Path

import pytest
from netns import wait
from sharing import VIP, Director, Segment

from lvs_agent.control import unix

pytestmark = pytest.mark.netns(limit=300)
CLIENTS = 12
SHARED_MAC = "02:4c:56:53:04:33"
KEY = "0123456789abcdef0123456789abcdef"


@pytest.fixture(scope="module")
def hosts():
    with contextlib.closing(Segment()) as network:
        yield network


@pytest.fixture
def segment(hosts: Segment):
    """Two directors with the same key share the clients."""
    hosts.restore("d1", "d2")
    for director in hosts.directors.values():
        if KEY not in (director.folder / "conf").read_text():
            set_key(director, KEY)
            director.run(*director.agent("reload"))
    hosts.settle("d1", "d2")
    yield hosts
    for director in hosts.directors.values():
        print(f"--- {director.name}\n{director.log()[-6000:]}")


def read_status(director: Director) -> dict:
    return unix.ask({"command": "status"}, f"{director.folder}/sock", 10)["status"]


def find_problems(director: Director) -> set[str]:
    return {problem["code"] for problem in read_status(director)["problems"]}


def set_key(director: Director, key: str) -> None:
    path = director.folder / "conf"
    path.write_text(re.sub(r"peer_key \S+", f"peer_key {key}", path.read_text()))


def await_problem(director: Director, code: str, *, present: bool = True) -> None:
    """A director reports no trouble with its share in its first seconds."""
    assert wait(lambda: (code in find_problems(director)) is present, 20, 0.1) is not None, find_problems(director)


@contextlib.contextmanager
def no_client_answered_twice(segment: Segment):
    log = Path("/run/ping.log")
    log.write_text("")
    sources = [f"10.64.0.{last}" for last in range(1, CLIENTS + 1)]
    pings = [segment.client.start("ping", "-n", "-i", "0.02", "-I", one, VIP, log=str(log)) for one in sources]
    try:
        yield
    finally:
        for ping in pings:
            segment.client.stop(ping, signal.SIGINT)
    assert "64 bytes from" in log.read_text()
    assert "DUP" not in log.read_text()


@contextlib.contextmanager
def holding_nft():
    """The agents' nft waits until the end of this block."""
    program = Path("/run/front/nft")
    program.parent.mkdir(exist_ok=True)
    program.write_text('#!/bin/sh\nflock -s /run/front /bin/true\nexec /usr/sbin/nft "$@"\n')
    program.chmod(0o755)
    lock = os.open(program.parent, os.O_RDONLY)
    fcntl.flock(lock, fcntl.LOCK_EX)
    try:
        yield
    finally:
        os.close(lock)


@pytest.mark.parametrize(("first", "second"), [("d2", "d1"), ("d1", "d2")])
def test_the_key_is_changed_one_director_at_a_time(segment: Segment, first: str, second: str) -> None:
    with no_client_answered_twice(segment):
        for name, serving in ((first, ["d1"]), (second, ["d1", "d2"])):
            director = segment.directors[name]
            set_key(director, first * 16)
            director.run(*director.agent("reload"))
            segment.settle(*serving)
            segment.await_answers(CLIENTS, *serving)
            await_problem(segment.directors["d2"], "share-failed", present=name == first)


def test_the_peers_process_of_the_master_is_stuck(segment: Segment) -> None:
    pid = read_status(segment.directors["d1"])["processes"]["peers"]["pid"]
    assert pid > 1
    logged = len(segment.directors["d1"].log())
    with no_client_answered_twice(segment):
        os.kill(pid, signal.SIGSTOP)
        try:
            assert wait(lambda: "serves all clients" in segment.directors["d1"].log()[logged:], 20) is not None
            assert wait(lambda: None not in segment.ask(CLIENTS, timeout=0.3), 20) is not None
        finally:
            with contextlib.suppress(ProcessLookupError):  # the parent may have replaced it
                os.kill(pid, signal.SIGCONT)
        segment.settle("d1", "d2")
        segment.await_answers(CLIENTS, "d1", "d2")


def test_a_slow_nft_holds_up_nothing(segment: Segment) -> None:
    """The clients of the director that waits for nft go to the other one, which keeps its own."""
    d1, d2 = segment.directors["d1"], segment.directors["d2"]
    logged = len(d1.log())
    with no_client_answered_twice(segment), holding_nft():
        d2.run("/usr/sbin/nft", "flush", "ruleset")
        segment.settle("d1")
        segment.await_answers(CLIENTS, "d1")
        assert d2.shares()["agreed"]
    segment.await_answers(CLIENTS, "d1", "d2")
    assert "10.0.0.2 answers" not in d1.log()[logged:], "it was never silent"


def test_the_switch_floods_to_nobody(segment: Segment) -> None:
    for name in segment.directors:
        segment.flood(name, "off")
    segment.await_answers(CLIENTS, "d1")
    await_problem(segment.directors["d1"], "share-fallback")
    segment.restore("d1", "d2")
    segment.await_answers(CLIENTS, "d1", "d2")


def test_the_last_director_needs_no_flooding(segment: Segment) -> None:
    def ask_arp() -> str:
        segment.client.run("ip", "neigh", "flush", "all")
        segment.ask(1, timeout=0.3)
        return segment.client.run("ip", "neigh", "show", VIP)

    segment.cut("d2")
    segment.flood("d1", "off")
    segment.await_answers(CLIENTS, "d1")
    assert SHARED_MAC not in ask_arp()
    segment.restore("d1", "d2")
    segment.await_answers(CLIENTS, "d1", "d2")
    assert wait(lambda: SHARED_MAC in ask_arp(), 20) is not None


def test_the_preferred_director_starts_without_its_key_file(segment: Segment) -> None:
    segment.cut("d1")
    segment.settle("d2")
    segment.directors["d1"] = d1 = Director("d1")
    set_key(d1, f"file:{d1.folder}/key")
    d1.web()
    d1.up()
    assert wait(lambda: "no agreement" in d1.shares().get("trouble", ""), 30, 0.2) is not None
    assert "link-no-key" in find_problems(d1)
    assert segment.ask(CLIENTS) == ["d2"] * CLIENTS
    (d1.folder / "key").write_text(KEY)
    segment.await_answers(CLIENTS, "d1", "d2")
    await_problem(d1, "link-no-key", present=False)
