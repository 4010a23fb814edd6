# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Who is told of what: many virtual servers, each with words of its own, checked by our agent and by Debian's keepalived
side by side while servers go, come back and the file changes. Both start the same scripts and write the same lines into
their pipes, step by step. Without ip_vs, which takes no part in it; tables are compared in test_checker_matrix.py.
"""

from __future__ import annotations

import os
import signal
import subprocess
import sys
import time
from pathlib import Path

import pytest
from netns import wait
from speaker import ENVIRONMENT

pytestmark = pytest.mark.netns(limit=240)

HOME = Path("/run/notices")
WEB = Path(__file__).parents[1] / "hosts" / "web"
SHIM = Path(__file__).parents[2] / "bench" / "no_ipvs.c"
ENGINES = ("ours", "keepalived")
ADDRESSES = tuple(f"10.0.0.{number}" for number in (1, 2, 3, 9))
SORRY = "sorry_server 10.0.0.9 80"
TCP = "TCP_CHECK {\nconnect_port 80\nconnect_timeout 3\n}"
ALPHA = TCP.replace("{", "{\nalpha")
DEAD = TCP.replace("port 80", "port 99")
FILE = "FILE_CHECK {{\ntrack_file F\n{}\n}}"
HTTP = "HTTP_GET {\nconnect_port 80\nconnect_timeout 3\nurl {\npath /\nstatus_code 200\n}\n}"
URLS = HTTP.replace("url {", "url {\npath /one\nstatus_code 200\n}\nurl {")
OTHERS = {
    "http": HTTP,
    "http-urls": URLS,
    "http-dead": HTTP.replace("port 80", "port 99"),
    "smtp-dead": "SMTP_CHECK {\nconnect_port 99\nconnect_timeout 3\n}",
    "dns-dead": "DNS_CHECK {\nconnect_port 99\nconnect_timeout 3\nretry 1\n}",
    "udp-dead": "UDP_CHECK {\nconnect_port 99\nconnect_timeout 3\n}",
    "misc": 'MISC_CHECK {\nmisc_path "/bin/true"\n}',
    "misc-dead": 'MISC_CHECK {\nmisc_path "/bin/false"\n}',
    "ping": "PING_CHECK {\nconnect_timeout 3\n}",
}
DYNAMIC = "MISC_CHECK {{\nmisc_path \"/bin/sh -c 'exit {}'\"\nmisc_dynamic\ndelay_loop 2\n}}"


def script(word: str, what: str) -> str:
    """A line that has the script told of it: its virtual server, the word, and of what."""
    return f'{word} "{HOME}/told @ENGINE@ @NUMBER@ {word} {what}"'


def server(number: int, check: str = TCP, words: str = "") -> tuple:
    """A real server that has its changes told."""
    lines = [script("notify_up", str(number)), script("notify_down", str(number)), words, check]
    return f"10.0.0.{number} 80", "\n".join(lines)


QUORUM = "\n".join(script(word, "quorum") for word in ("quorum_up", "quorum_down"))
PAIR = (server(1), server(2))


def service(words: str = "", *servers: tuple) -> tuple:
    return f"{QUORUM}\n{words}", servers or PAIR


def stays(words: str, *servers: tuple) -> tuple:
    """The same before and after the reload."""
    return (service(words, *servers),) * 2


CASES = {
    "plain": stays(""),
    "no-check": stays("", server(1, ""), server(2, "")),
    "omega": stays("omega"),
    "alpha": stays("alpha"),
    "alpha-sorry": stays(f"alpha\n{SORRY}"),
    "alpha-omega-no-check": stays("alpha\nomega", server(1, ""), server(2, "")),
    "alpha-server": stays("", server(1, words="alpha"), server(2)),
    "alpha-check": stays("", server(1, ALPHA), server(2)),
    "alpha-check-dead": stays("", server(1, ALPHA.replace("80", "99")), server(2)),
    "alpha-check-one-of-two": stays("", server(1, f"{ALPHA}\n{TCP}"), server(2)),
    "alpha-check-and-a-dead-one": stays("", server(1, f"{ALPHA}\n{DEAD}"), server(2)),
    "alpha-two-checks": stays("alpha", server(1, f"{TCP}\n{TCP}"), server(2)),
    "inhibit": stays("inhibit_on_failure"),
    "suspended": stays("ha_suspend"),
    "retry": stays("", server(1, TCP.replace("{", "{\nretry 3")), server(2)),
    "sorry-omega": stays(f"omega\n{SORRY}"),
    "sorry-quorum-omega": stays(f"omega\nquorum 2\n{SORRY}"),
    "no-weight": stays("", server(1, words="weight 0"), server(2, words="weight 0")),
    "hysteresis": stays("quorum 5\nhysteresis 2", server(1, words="weight 4"), server(2, words="weight 4"), server(3)),
    "hysteresis-sorry": stays(f"quorum 3\nhysteresis 1\n{SORRY}", server(1, words="weight 2"), server(2), server(3)),
    "dynamic-52": stays("quorum 20", server(1, DYNAMIC.format(52)), server(2)),
    "dynamic-2": stays("", server(1, DYNAMIC.format(2)), server(2)),
    "dynamic-0": stays("", server(1, DYNAMIC.format(0), "weight 5"), server(2)),
    "dynamic-1": stays("", server(1, DYNAMIC.format(1)), server(2)),
    "dynamic-255": stays("", server(1, DYNAMIC.format(255)), server(2)),
    **{
        f"{kind}{'-alpha' * bool(words)}": stays(words, server(1, check), server(2))
        for words in ("", "alpha")
        for kind, check in OTHERS.items()
    },
    **{
        f"{kind}-new": (service("alpha", server(2)), service("alpha", server(2), server(3, check)))
        for kind, check in OTHERS.items()
    },
    "file": stays("", server(1, FILE.format("")), server(2)),
    "file-state": stays("", server(1, FILE.format("weight 0")), server(2)),
    "file-reverse": stays("quorum 3", server(1, FILE.format("weight -1"), "weight 9"), server(2)),
    "file-new": (service(), service("", server(1, FILE.format("weight 0")), server(2))),
    "dynamic-quorum-new": (
        service("quorum 20", server(1, DYNAMIC.format(52)), server(2)),
        service("quorum 2", server(1, DYNAMIC.format(52)), server(2)),
    ),
    "scripts-new": (("", (("10.0.0.1 80", TCP), ("10.0.0.2 80", TCP))), service()),
    "scripts-gone": (service(), ("", (("10.0.0.1 80", TCP), ("10.0.0.2 80", TCP)))),
    "server-gone": (service(), service("", server(2))),
    "service-gone": (service(), None),
    "service-gone-omega": (service("omega"), None),
    "service-new": (None, service()),
    "protocol": (service(), service("protocol UDP")),
}
STEPS = ("start", "one is gone", "both are gone", "reload", "one is back", "both are back", "reload back", "stop")
QUIET = 3.0
"""Seconds without a notice that end a step: the longest retries of the file."""
DIFFERENT = {
    # where keepalived 2.2.7 does otherwise, by case and step, and why ours stays
    ("dynamic-0", "reload"): "it tells of a lost quorum although a server with a weight is up",
    ("dynamic-0", "both are back"): "and takes it back",
    ("file-state", "reload"): "a server that its file has down comes up for a moment",
    ("file-new", "reload"): "as above",
    ("service-new", "reload"): "servers that failed in a service which this reload removes come up for a moment",
}


def text(when: int, engine: str) -> str:
    """The file of one engine before the reload (0) and after it (1)."""
    lines = ["global_defs {", "script_user root", f"lvs_notify_fifo {HOME}/{engine}.fifo", "}"]
    lines += ["track_file F {", f"file {HOME}/number", "}"]
    for number, case in enumerate(CASES.values(), 10):
        if case[when] is not None:
            words, servers = case[when]
            block = [f"virtual_server 192.0.2.{number} 80 {{", "delay_loop 1", "warmup 0", "retry 1"]
            block += ["delay_before_retry 1", "lvs_sched rr", "lvs_method DR", "protocol TCP", words]
            block += [f"real_server {place} {{\n{inside}\n}}" for place, inside in servers]
            lines += ["\n".join(block).replace("@NUMBER@", str(number)), "}"]
    return "\n".join(lines).replace("@ENGINE@", engine) + "\n"


class Notices:
    """What one engine has told so far: the scripts' words and the pipe's lines, and how many there were at each step."""

    def __init__(self, engine: str) -> None:
        self.files = (HOME / f"{engine}.scripts", HOME / f"{engine}.lines")
        for file in self.files:
            file.touch()
        os.mkfifo(HOME / f"{engine}.fifo")
        self.reader = subprocess.Popen(["sh", "-c", f"exec cat <>{HOME}/{engine}.fifo >{self.files[1]}"])
        self.steps: list = []

    def now(self) -> list:
        return [file.read_text().replace("\0", "").splitlines() for file in self.files]

    def of(self, number: int) -> list:
        """What was told of one virtual server in each step, in any order."""
        before, per_step = ([], []), []
        for step in self.steps:
            scripts, lines = (all_[len(old) :] for old, all_ in zip(before, step))
            mine = [line.partition(" ")[2] for line in scripts if line.startswith(f"{number} ")]
            per_step.append(sorted(mine + [line for line in lines if f"[192.0.2.{number}]" in line]))
            before = step
        return per_step


@pytest.fixture(scope="module")
def notices():
    """Both after the whole story."""
    HOME.mkdir()
    subprocess.run(["cc", "-shared", "-fPIC", "-o", f"{HOME}/no_ipvs.so", str(SHIM), "-ldl"], check=True)
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    (HOME / "told").write_text(f'#!/bin/sh\nengine=$1; shift; echo "$*" >>{HOME}/$engine.scripts\n')
    (HOME / "told").chmod(0o755)
    webs, gone = {}, []
    for address in ADDRESSES:
        subprocess.run(["ip", "addr", "add", f"{address}/32", "dev", "lo"], check=True)
        webs[address] = subprocess.Popen([str(WEB), "x", address, "80"], stdout=subprocess.DEVNULL)
    both = {engine: Notices(engine) for engine in ENGINES}
    daemons: list = []

    def world(number: int, when: int) -> None:
        """The tracked file and the configurations."""
        (HOME / "number").write_text(f"{number}\n")
        for engine in ENGINES:
            (HOME / f"{engine}.conf").write_text(text(when, engine))

    def settle() -> None:
        """Until both have told the same, and then nothing more. The tests show what differs if that does not come."""
        last, since = None, 0.0
        for one in both.values():
            one.steps.append(one.now())
        step = len(both["ours"].steps) - 1

        def is_settled() -> bool:
            nonlocal last, since
            state = [one.now() for one in both.values()]
            if state != last:
                last, since = state, time.monotonic()
            for one, lines in zip(both.values(), state):
                one.steps[step] = lines
            return time.monotonic() - since >= QUIET and all(
                ((name, STEPS[step]) in DIFFERENT)
                is (both["ours"].of(number)[step] != both["keepalived"].of(number)[step])
                for number, name in enumerate(CASES, 10)
            )

        wait(is_settled, 15, 0.2)

    def start() -> None:
        words = ("-C", "-n", "-l", "-D", "-f")
        ours = ["env", ENVIRONMENT, sys.executable, "-m", "lvs_agent", "run", f"--socket={HOME}/socket"]
        ours += [f"-p{HOME}/3", f"-c{HOME}/4"]  # meant to run beside the other
        theirs = ["env", f"LD_PRELOAD={HOME}/no_ipvs.so", "keepalived", f"-p{HOME}/1", f"-c{HOME}/2"]
        for engine, program in zip(ENGINES, (ours, theirs)):
            with open(HOME / f"{engine}.log", "wb") as log:
                daemons.append(subprocess.Popen([*program, *words, f"{HOME}/{engine}.conf"], stdout=log, stderr=log))
        assert wait(lambda: all(all(one.now()) for one in both.values()), 30) is not None

    def send(number: int) -> None:
        for daemon in daemons:
            daemon.send_signal(number)

    def kill(address: str) -> None:
        gone.append(webs.pop(address))
        gone[-1].kill()

    def revive(address: str) -> None:
        webs[address] = subprocess.Popen([str(WEB), "x", address, "80"], stdout=subprocess.DEVNULL)

    for does in (
        lambda: (world(0, 0), start()),
        lambda: (kill("10.0.0.1"), world(-2, 0)),
        lambda: (kill("10.0.0.2"), world(7, 0)),
        lambda: (world(7, 1), send(signal.SIGHUP)),
        lambda: (revive("10.0.0.1"), world(0, 1)),
        lambda: revive("10.0.0.2"),
        lambda: (world(0, 0), send(signal.SIGHUP)),
        lambda: send(signal.SIGTERM),
    ):
        does()
        settle()
    for program in (*webs.values(), *(one.reader for one in both.values())):
        program.kill()
        gone.append(program)
    for program in (*daemons, *gone):
        program.wait(20)
    return both


@pytest.mark.parametrize("name", CASES)
def test_both_tell_the_same(notices, name: str) -> None:
    number = list(CASES).index(name) + 10
    steps = zip(STEPS, *(one.of(number) for one in notices.values()))
    differ = {step: f"{step}:\nours: {ours}\nkeepalived's: {theirs}" for step, ours, theirs in steps if ours != theirs}
    assert differ.keys() == {step for case, step in DIFFERENT if case == name}, "\n".join(differ.values())
