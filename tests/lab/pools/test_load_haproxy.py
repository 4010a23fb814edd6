# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""HAProxy's agent-check as a second opinion: both programs ask the same agents, and come to the same states, weights and
connection limits, but for the differences in the tables, each with its reason.
"""

from __future__ import annotations

import csv
import io
import json
import socket
import sys
from pathlib import Path
from typing import NamedTuple

import pytest
from load_agents import Port
from netns import Host, wait
from speaker import ENVIRONMENT

pytestmark = pytest.mark.netns(limit=200)


class Seen(NamedTuple):
    """What a server is to a program. most: its connection limit."""

    state: str
    weight: int = 0
    most: int | None = None


def up(weight: int, most: int | None = None) -> Seen:
    return Seen("up", weight, most)


DRAIN, OUT = Seen("drain"), Seen("out")

SAME: dict[bytes, Seen] = {
    b"up\n": up(100),
    b"ready\n": up(100),
    b"up ready 100%\n": up(100),
    b"down\n": OUT,
    b"fail\n": OUT,
    b"stopped\n": OUT,
    b"maint\n": OUT,
    b"drain\n": DRAIN,
    b"75%\n": up(75),
    b"1%\n": up(1),
    b"007%\n": up(7),
    b"maxconn:30\n": up(100, 30),
    b"MaxConn:30 50%\n": up(50, 30),
    b"75%,maxconn:30,ready,up\n": up(75, 30),
    b"50% drain\n": DRAIN,
    b"drain down\n": OUT,
    b"maint up\n": OUT,
    b"down ready\n": OUT,
    b"UP 60%\n": up(60),
    b"dRaIn\n": DRAIN,
    b"  ,\t60%\t,, up  \n": up(60),
    b"60%\r\ndown\n": up(60),
    b"60%\ndown\n": up(60),
    b"60%\rdown\n": up(60),
    b"10% 60%\n": up(60),
    b"down up\n": up(100),
    b"up down\n": OUT,
    b"drain ready\n": up(100),
    b"ready drain\n": DRAIN,
    b"maint drain\n": DRAIN,
    b"maxconn:10 maxconn:20\n": up(100, 20),
    b"down # 60% up\n": OUT,
    b"60% # down\n": up(60),
    b"sleepy 60% tired\n": up(60),
    b"sleepy\n": up(100),
    b"upp\n": up(100),
    b"-5%\n": up(100),
    b"+5%\n": up(100),
    b"60 %\n": up(100),
    b"60\n": up(100),
    b"60%%\n": up(100),
    b"5.5%\n": up(100),
    b"0x20%\n": up(100),
    b"maxconn:\n": up(100),
    b"maxconn:many\n": up(100),
    b"maxconn: 30\n": up(100),
    b"\n": up(100),
    b"down": up(100),  # no end of the line
    b"": up(100),
    b"\xff\xfe 60%\n": up(60),
    b"maxconn:0\n": up(100),  # no limit
    b"maxconn:30x\n": up(100),
    b"maxconn:10%\n": up(100),
    b"60%x\n": up(100),
    b"60%;up\n": up(100),
    b"60%\x0bup\n": up(100),
    b"%\n": up(100),
    b"60%" + b" " * 900 + b"drain\n": DRAIN,
}
"""Answers that mean the same to both."""

DIFFERENT: dict[bytes, tuple[Seen, Seen, str]] = {
    b"0%\n": (up(0), up(1), "a busy server keeps agent_floor, here 1; `drain` takes new connections from it"),
    b"150%\n": (up(150), up(100), "an agent only lowers the weight in the file"),
    b"weight:30%\n": (up(100), up(30), "words of other agents, which HAProxy 2.6 ignores"),
    b"weight:30\n": (up(100), up(30), "as before"),
    b"failed\n": (up(100), OUT, "the word in some of HAProxy's manuals, which it ignores"),
    b"down#disk full\n": (up(100), OUT, "HAProxy ignores `down` without a blank before the reason"),
}
"""What an answer means to HAProxy and to us, and why."""

WHOLE: dict[tuple[bytes, bytes], tuple[Seen, Seen]] = {
    (b"down\n", b"up\n"): (up(100), up(100)),
    (b"maint\n", b"ready\n"): (up(100), up(100)),
    (b"drain\n", b"up ready 50%\n"): (up(50), up(50)),
    (b"40% maxconn:9\n", b"75% maxconn:5\n"): (up(75, 5), up(75, 5)),
    (b"down\n", b"75%\n"): (OUT, up(75)),
    (b"maint\n", b"up\n"): (OUT, up(100)),
    (b"drain\n", b"75%\n"): (DRAIN, up(75)),
    (b"40% maxconn:9\n", b"up\n"): (up(40, 9), up(100)),
}
"""An answer, the next one, and what both come to. HAProxy keeps each value until an answer changes it; for us a line is the
whole state, so that a lost answer leaves nothing behind.
"""

PORT = 4000
HAPROXY = """
global
  stats socket {folder}/haproxy.sock mode 600 level admin
defaults
  mode tcp
  timeout connect 2s
  timeout client 2s
  timeout server 2s
backend all
"""
OURS = """virtual_server 10.0.0.100 80 {
 protocol TCP
 lvs_sched wlc
 lvs_method NAT
 delay_loop 1
 warmup 0
 @lvs_agent agent_interval 1
 @lvs_agent agent_damping 0
 @lvs_agent agent_step 100
 @lvs_agent agent_floor 1
 @lvs_agent agent_threshold 1
"""


class Both:
    """HAProxy and our checker in one namespace, before one server whose ports are as many real servers."""

    def __init__(self, answers) -> None:
        self.host, self.folder = Host("both"), Path("/run/both")
        self.folder.mkdir()
        self.agents = [Port(self.host, "127.0.0.1", PORT + number, answer) for number, answer in enumerate(answers)]
        self.web = Port(self.host, "127.0.0.1", 80)
        theirs, ours = HAPROXY.format(folder=self.folder), OURS
        for number in range(len(self.agents)):
            agent = PORT + number
            theirs += f"  server s{agent} 127.0.0.1:80 weight 100 check agent-check agent-port {agent} agent-inter 1s\n"
            ours += f" real_server 127.0.0.1 {agent} {{\n  weight 100\n  @lvs_agent agent_check {agent}\n"
            ours += "  TCP_CHECK {\n   connect_port 80\n  }\n }\n"
        (self.folder / "haproxy.cfg").write_text(theirs)
        (self.folder / "keepalived.conf").write_text(ours + "}\n")
        self.host.start("haproxy", "-db", "-f", f"{self.folder}/haproxy.cfg", log=f"{self.folder}/haproxy.log")
        words = ("run", "-C", "-n", "-l", "-D", "-f", f"{self.folder}/keepalived.conf", "--socket", self.socket)
        self.host.start("env", ENVIRONMENT, sys.executable, "-m", "lvs_agent", *words, log=f"{self.folder}/agent.log")

    @property
    def socket(self) -> str:
        return f"{self.folder}/control.sock"

    def theirs(self) -> dict[int, Seen]:
        """By agent's port, what HAProxy has of the servers whose agents it has asked."""
        with socket.socket(socket.AF_UNIX) as sock:
            sock.connect(f"{self.folder}/haproxy.sock")
            sock.sendall(b"show stat\n")
            text = sock.makefile(errors="replace").read()
        states = {}
        for row in csv.DictReader(io.StringIO(text.removeprefix("# "))):
            if row["agent_status"].removeprefix("* ") not in ("", "INI"):  # *: the next check is running
                state = {"UP": "up", "DRAIN": "drain", "DOWN": "out", "MAINT": "out"}[row["status"].split()[0]]
                most = int(row["slim"]) if row["slim"] else None
                seen = Seen(state, int(row["weight"]), most) if state == "up" else Seen(state)
                states[int(row["svname"][1:])] = seen
        return states

    def ours(self) -> dict[int, Seen]:
        """The same of the agent."""
        with socket.socket(socket.AF_UNIX) as sock:
            sock.connect(self.socket)
            sock.sendall(b'{"command":"status"}\n')
            status = json.loads(sock.makefile().readline())["status"]
        states = {}
        for server in status["checker"]["services"][0]["servers"]:
            if not all(check["has_run"] for check in server["checks"]):
                continue
            load = server.get("load") or {"drained": False, "most_connections": None}
            seen = Seen("up", server["weight"] or 0, load["most_connections"])
            if not server["alive"]:
                seen = OUT
            elif load["drained"]:
                seen = DRAIN
            states[int(server["name"].rpartition(":")[2])] = seen
        return states

    def asked(self) -> None:
        """Wait until both know each server, and have asked each agent again."""

        def know() -> bool:
            try:
                return len(self.ours()) == len(self.theirs()) == len(self.agents)
            except (OSError, KeyError, TypeError):  # not begun yet
                return False

        assert wait(know, 60, 0.2) is not None, (self.folder / "agent.log").read_text()[-3000:]
        before = [agent.answered for agent in self.agents]
        more = lambda: all(agent.answered >= count + 4 for agent, count in zip(self.agents, before))  # noqa: E731
        assert wait(more, 60, 0.1) is not None


@pytest.fixture(scope="module")
def both():
    both = Both([*SAME, *DIFFERENT, *(first for first, _then in WHOLE)])
    both.asked()
    yield both
    both.host.close()


def test_every_answer_means_the_same(both):
    ours, theirs = both.ours(), both.theirs()
    states = {line: (theirs[PORT + number], ours[PORT + number]) for number, line in enumerate([*SAME, *DIFFERENT])}
    wanted = {line: (seen, seen) for line, seen in SAME.items()}
    wanted.update({line: (their, our) for line, (their, our, _reason) in DIFFERENT.items()})
    assert {line: seen for line, seen in states.items() if seen != wanted[line]} == {}


def test_every_answer_is_the_whole_state(both):
    begin = len(SAME) + len(DIFFERENT)
    for agent, (_first, then) in zip(both.agents[begin:], WHOLE):
        agent.behaviour = then
    both.asked()
    ours, theirs = both.ours(), both.theirs()
    states = {pair: (theirs[PORT + number], ours[PORT + number]) for number, pair in enumerate(WHOLE, begin)}
    assert states == WHOLE
