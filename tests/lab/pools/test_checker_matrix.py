# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Many virtual servers at once, each with words of its own, through one history: servers go and come back, the file is
loaded again with each kind of change, the daemon stops. After each step our checker and Debian's keepalived have the same
table, and their pipes have had the same lines of each service.
"""

from __future__ import annotations

import os
import re
import signal
import time
from pathlib import Path

import pytest
from checker_directors import both
from netns import wait

pytestmark = pytest.mark.uml(limit=560)

TCP = "TCP_CHECK {\n connect_port 80\n connect_timeout 3\n}"
DEAD = "TCP_CHECK {\n connect_port 99\n connect_timeout 3\n}"
ONE, TWO, THREE = "10.0.0.1 80", "10.0.0.2 80", "10.0.0.3 80"
PAIR = {ONE: TCP, TWO: TCP}
OTHER_PAIR = {
    "10.0.0.11 80": "TCP_CHECK {\n connect_ip 10.0.0.1\n connect_port 80\n connect_timeout 3\n}",
    "10.0.0.12 80": "TCP_CHECK {\n connect_ip 10.0.0.2\n connect_port 80\n connect_timeout 3\n}",
}
"""Other servers, which fail and recover together with PAIR."""
SORRY = "sorry_server 10.0.0.9 80"


def both_ways(words: str, other: str, servers=None, others=None) -> tuple:
    """Words and servers before and after the reload."""
    return (words, servers or PAIR), (other, others or servers or PAIR)


CASES = {
    "plain": both_ways("", ""),
    "weight": both_ways("", "", PAIR, {ONE: f"weight 5\n{TCP}", TWO: TCP}),
    "weight-to-0": both_ways("", "", PAIR, {ONE: f"weight 0\n{TCP}", TWO: TCP}),
    "weight-from-0": both_ways("", "", {ONE: f"weight 0\n{TCP}", TWO: TCP}, PAIR),
    "all-0": both_ways("weight 0", "weight 0"),
    "server-new": both_ways("", "", {ONE: TCP}, PAIR),
    "server-new-no-check": both_ways("", "", {ONE: TCP}, {ONE: TCP, TWO: ""}),
    "server-new-dead": both_ways("", "", {ONE: TCP}, {ONE: TCP, THREE: DEAD}),
    "server-gone": both_ways("", "", PAIR, {TWO: TCP}),
    "all-other-servers": both_ways("", "", {ONE: TCP}, {TWO: TCP}),
    "check-new": both_ways("", "", {ONE: "", TWO: ""}, PAIR),
    "check-gone": both_ways("", "", PAIR, {ONE: "", TWO: ""}),
    "check-other": both_ways("", "", PAIR, {ONE: DEAD, TWO: TCP}),
    "check-mended": both_ways("", "", {ONE: DEAD, TWO: TCP}, PAIR),
    "two-checks": both_ways("", "", {ONE: f"{TCP}\n{DEAD}", TWO: TCP}),
    "quorum": both_ways("quorum 2", "quorum 2"),
    "quorum-sorry": both_ways(f"quorum 2\n{SORRY}", f"quorum 2\n{SORRY}"),
    "quorum-up-by-reload": both_ways(SORRY, f"quorum 2\n{SORRY}"),
    "quorum-down-by-reload": both_ways(f"quorum 2\n{SORRY}", SORRY),
    "quorum-out-of-reach": both_ways("quorum 9", f"quorum 9\n{SORRY}"),
    "hysteresis": both_ways("quorum 2\nhysteresis 1", "quorum 2\nhysteresis 1"),
    "hysteresis-sorry": both_ways(f"quorum 2\nhysteresis 1\n{SORRY}", f"quorum 2\n{SORRY}"),
    "sorry": both_ways(SORRY, SORRY),
    "sorry-new": both_ways("", SORRY),
    "sorry-gone": both_ways(SORRY, ""),
    "sorry-other": both_ways(SORRY, "sorry_server 10.0.0.3 80"),
    "sorry-inhibit": both_ways(f"{SORRY}\nsorry_server_inhibit", f"{SORRY}\nsorry_server_inhibit"),
    "sorry-inhibit-new": both_ways(SORRY, f"{SORRY}\nsorry_server_inhibit"),
    "sorry-is-a-server": both_ways("sorry_server 10.0.0.2 80", "sorry_server 10.0.0.2 80"),
    "sorry-is-a-server-quorum": both_ways("quorum 2\nsorry_server 10.0.0.2 80", "quorum 2\nsorry_server 10.0.0.2 80"),
    "inhibit": both_ways("inhibit_on_failure", "inhibit_on_failure"),
    "inhibit-new": both_ways("", "inhibit_on_failure"),
    "inhibit-gone": both_ways("inhibit_on_failure", ""),
    "inhibit-sorry": both_ways(f"inhibit_on_failure\n{SORRY}", f"inhibit_on_failure\n{SORRY}"),
    "inhibit-one": both_ways("", "", {ONE: f"inhibit_on_failure\n{TCP}", TWO: TCP}),
    "alpha": both_ways("alpha", "alpha"),
    "alpha-new": both_ways("", "alpha"),
    "alpha-sorry": both_ways(f"alpha\n{SORRY}", f"alpha\n{SORRY}"),
    "alpha-server-new": both_ways("alpha", "alpha", {ONE: TCP}, PAIR),
    "alpha-no-check": both_ways("alpha", "alpha", {ONE: "", TWO: ""}),
    "omega": both_ways("omega", "omega"),
    "omega-quorum": both_ways("omega\nquorum 2", "omega\nquorum 2"),
    "alpha-omega-sorry": both_ways(f"alpha\nomega\n{SORRY}", f"alpha\nomega\n{SORRY}"),
    "scheduler": both_ways("", "lvs_sched rr"),
    "method": both_ways("", "lvs_method NAT"),
    "persistence": both_ways("", "persistence_timeout 60"),
    "persistence-gone": both_ways("persistence_timeout 60", ""),
    "thresholds": both_ways("", "", PAIR, {ONE: f"uthreshold 9\nlthreshold 5\n{TCP}", TWO: TCP}),
    "retry": both_ways("retry 3", "retry 1"),
    "group": both_ways("", ""),
    "group-member-new": both_ways("", ""),
    "group-member-gone": both_ways(SORRY, SORRY),
    "group-port": both_ways("", ""),
    "group-any-port": both_ways("", ""),
    "group-mark": both_ways("inhibit_on_failure", "inhibit_on_failure"),
    # With the servers of a new service, this would be one service that changes its address.
    "service-gone": ((f"{SORRY}\nomega", OTHER_PAIR), None),
    "service-new": (None, (SORRY, PAIR)),
    "service-new-alpha": (None, (f"alpha\n{SORRY}", PAIR)),
}
GROUPS = {
    # members of the group that a case's virtual server is of, before and after the reload
    "group": (["192.0.2.{} 80", "198.51.100.{} 443"],) * 2,
    "group-member-new": (["192.0.2.{} 80"], ["192.0.2.{} 80", "198.51.100.{} 443"]),
    "group-member-gone": (["192.0.2.{} 80", "198.51.100.{} 443"], ["192.0.2.{} 80"]),
    "group-port": (["192.0.2.{} 80"], ["192.0.2.{} 81"]),
    "group-any-port": (["192.0.2.{} 80"], ["192.0.2.{} 80", "198.51.100.{}"]),
    "group-mark": (["192.0.2.{} 80"], ["192.0.2.{} 80", "fwmark {}"]),
}
DIFFERENT = {
    # where keepalived 2.2.7 does otherwise: why ours stays, and at which steps
    "check-other": ("a server that is down gets clients until its edited check has failed", ["reload"]),
    "check-mended": ("likewise", ["reload"]),
    "all-other-servers": ("it tells of a lost quorum, and never that it is there again", ["reload back"]),
    "sorry-inhibit-new": ("the sorry server stays with weight 0, although its file asks for removal", ["reload back"]),
    "method": ("servers that are down come into the table", ["reload", "one is back"]),
    "group-member-new": ("the service of a member that is gone stays, also after the end", ["reload back", "stop"]),
    "group-port": ("likewise", ["reload back", "stop"]),
    "group-any-port": ("likewise", ["reload back", "stop"]),
    "group-member-gone": ("likewise", ["reload", "one is back", "both are back", "reload back", "stop"]),
    "group-mark": ("servers of a mark that a reload brings have a port", ["reload", "one is back", "both are back"]),
}
STEPS = ("start", "one is gone", "both are gone", "reload", "one is back", "both are back", "reload back", "stop")


def text(when: int) -> str:
    """The file of both times: 0 before the reload, 1 after it."""
    lines = []
    for number, (name, case) in enumerate(CASES.items(), 10):
        if case[when] is not None:
            words, servers = case[when]
            head = f"192.0.2.{number} 80"
            if name in GROUPS:
                head = f"group G{number}"
                members = [member.format(number) for member in GROUPS[name][when]]
                lines += [f"virtual_server_group G{number} {{", *members, "}"]
            lines += [
                f"virtual_server {head} {{",
                "delay_loop 1",
                "warmup 0",
                "retry 1",
                "delay_before_retry 1",
            ]
            lines += ["lvs_sched wrr", "lvs_method DR", "protocol TCP", words]
            lines += [f"real_server {server} {{\n{check}\n}}" for server, check in servers.items()]
            lines.append("}")
    return "\n".join(lines) + "\n"


class Followed:
    """One director: what its table was and what its pipe had heard after each step."""

    def __init__(self, director) -> None:
        self.director, self.pipe, self.lines = director, director.folder / "fifo", director.folder / "heard"
        self.tables: list = []
        self.heard: list = []
        os.mkfifo(self.pipe)
        director.start("sh", "-c", f"exec cat <>{self.pipe} >{self.lines}", log=f"{director.folder}/cat")

    def load(self, when: int) -> None:
        Path(self.director.conf).write_text(
            f"global_defs {{\nscript_user root\nlvs_notify_fifo {self.pipe}\n}}\n{text(when)}"
        )

    def now(self) -> tuple:
        return self.director.saved(), self.lines.read_text().replace("\0", "") if self.lines.exists() else ""

    def keep(self) -> None:
        table, lines = self.now()
        self.tables.append(table.splitlines())
        self.heard.append(lines.splitlines())

    def of(self, number: int) -> list:
        """(table, news) of one service after each step."""
        places = tuple(
            re.compile(text.format(number)) for text in (r" 192\.0\.2\.{}:", r" 198\.51\.100\.{}:", " -f {} ")
        )
        names, offset, snapshots = (f" [192.0.2.{number}]:tcp:80", f" [G{number}]:0"), 0, []
        for table, heard in zip(self.tables, self.heard):
            lines = sorted(line for line in table if any(place.search(line) for place in places))
            news = sorted(line.replace(name, "") for line in heard[offset:] for name in names if f"{name} " in line)
            snapshots.append((lines, news))
            offset = len(heard)
        return snapshots


@pytest.fixture(scope="module")
def histories():
    """The whole history of both."""
    fixture = both()
    directors = next(fixture)
    followed = [Followed(director) for director in directors]

    def settle(least: float = 4.0) -> None:
        """Until nothing has changed for a while."""
        last, since, begun = None, time.monotonic(), time.monotonic()
        while time.monotonic() - since < 3.0 or time.monotonic() - begun < least:
            time.sleep(0.5)
            state = [one.now() for one in followed]
            if state != last:
                last, since = state, time.monotonic()
            assert time.monotonic() - begun < 120, [one.now()[1][-600:] for one in followed]
        for one in followed:
            one.keep()

    def webs(does: str, address: str) -> None:
        for director in directors:
            getattr(director, does)(address)

    def reload(when: int) -> None:
        for one in followed:
            one.load(when)
            one.director.daemon.send_signal(signal.SIGHUP)

    for one in followed:
        one.load(0)
        one.director.up()
    assert wait(lambda: all(one.now()[0] for one in followed), 60, 0.5) is not None
    settle()
    for step in (
        lambda: webs("kill_web", "10.0.0.1"),
        lambda: webs("kill_web", "10.0.0.2"),
        lambda: reload(1),
        lambda: webs("revive_web", "10.0.0.1"),
        lambda: webs("revive_web", "10.0.0.2"),
        lambda: reload(0),
        lambda: [one.director.stop(one.director.daemon, limit=30) for one in followed],
    ):
        step()
        settle()
    for director in directors:
        director.daemon = None
    yield followed
    next(fixture, None)


@pytest.mark.parametrize("name", CASES)
def test_same_history(histories, name: str) -> None:
    number = list(CASES).index(name) + 10
    steps = zip(STEPS, *(one.of(number) for one in histories))
    differ = {step: f"{step}:\nours: {ours}\nkeepalived's: {theirs}" for step, ours, theirs in steps if ours != theirs}
    assert list(differ) == DIFFERENT.get(name, ("", []))[1], "\n".join(differ.values())
