# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The agent's limits in docs/limits.md at their edge and ten times beyond, with the time and the memory that they cost.

`make pools`. The start, the link, the load agent and the incident page are in test_limits_*.py.
Long because each limit needs an input of its own.
"""

from __future__ import annotations

import grp
import logging
import os
import pwd
import re
import select
import signal
import socket
import threading
import time
from collections.abc import Iterator
from functools import partial
from typing import TYPE_CHECKING, Any, Callable

import pytest
from limit_trials import Cost, Row, apart, resident, tried
from long_answers import CHECKS, Server, outcome_of
from netns import wait
from speaker import Speaker

from lvs_agent.checks.protocols import http2  # noqa: F401 - compiling its library is not the cost of an answer
from lvs_agent.control import client, logs, unix
from lvs_agent.monitoring import http_io
from lvs_agent.notify import mail as mails
from lvs_agent.notify import scripts
from lvs_agent.notify.pipe import Fifo

if TYPE_CHECKING:
    from pathlib import Path

pytestmark = [
    pytest.mark.netns(limit=1500),
    pytest.mark.filterwarnings("ignore:.*fork:DeprecationWarning"),  # the servers are threads of the test
]

# The configuration


def sizes(folder: Path, times: int) -> str:
    """Files of 8 MiB."""
    for number in range(4 * times):
        (folder / f"{number}.inc").write_text(("# " + "x" * 997 + "\n") * ((8 << 20) // 1000 - 1))
    return "include *.inc\n"


def many(folder: Path, times: int) -> str:
    for number in range(5000 * times - 1):
        (folder / f"{number}.inc").write_text("")
    return "include *.inc\n"


def nested(folder: Path, times: int) -> str:
    for number in range(50 * times - 1):  # the main file counts too
        (folder / f"{number}.inc").write_text(f"include {number + 1}.inc\n" if number < 50 * times - 2 else "")
    return "include 0.inc\n"


def expanded(_folder: Path, times: int) -> str:
    return "global_defs {\n" + "~SEQ(A, 1, 1, 499990) @other router_id x\n" * times + "}\n"


def longest(_folder: Path, times: int) -> str:
    return f"! {'x' * (1020 * times)}\n"


def deep(_folder: Path, times: int) -> str:
    return "a {\n" * 31 * times + "}\n" * 31 * times


def wrong(_folder: Path, times: int) -> str:
    return "global_defs {\n" + "nonsense\n" * (1000 * times - 1) + "}\n"


FILES = {
    (Row("configuration", "all files together"), "too-large"): sizes,
    (Row("configuration", "included files"), "include-limit"): many,
    (Row("configuration", "included files"), "include-limit "): nested,
    (Row("configuration", "lines produced by variables and sequences"), "expansion-limit"): expanded,
    (Row("configuration", "a line"), "line-too-long"): longest,
    (Row("configuration", "nested blocks"), "too-deep"): deep,
    (Row("configuration", "reported mistakes"), ""): wrong,
}


@pytest.mark.parametrize("times", [1, 10])
@pytest.mark.parametrize("kind", FILES, ids=lambda kind: kind[1].strip() or "findings")
def test_files(tmp_path: Path, kind: tuple[Row, str], times: int) -> None:
    row, code = kind
    (tmp_path / "k.conf").write_text(FILES[kind](tmp_path, times))

    def check() -> Any:
        from ansible_collections.lvs.cluster.plugins.module_utils.conf.files_io import read_file

        codes = [finding.code for finding in read_file(str(tmp_path / "k.conf")).findings]
        return len(codes), sorted(set(codes))

    cost = apart(check)
    count, codes = tried(row, times, cost)
    assert cost.memory < 150, cost
    assert count <= 1001, count
    if code:
        assert (code.strip() in codes) is (times > 1), codes


# The parent of a running agent

GROUP = "games"
CONFIG = """global_defs {{
    router_id lab
    @lvs_agent socket_group games
    @lvs_agent metrics 127.0.0.1 9650
}}
{services}"""
SERVICE = """virtual_server 192.0.2.{number} 80 {{
    protocol TCP
{servers}}}
"""


class Director(Speaker):
    """An agent with a status of about a MB."""

    def __init__(self) -> None:
        super().__init__("limits", "lvs-agent")
        servers = "".join(f"    real_server 10.0.{n // 250}.{n % 250 + 1} 80 {{\n    }}\n" for n in range(1000))
        services = "".join(SERVICE.format(number=number, servers=servers) for number in range(1, 5))
        self.conf.write_text(CONFIG.format(services=services))
        self.path = f"{self.folder}/control.sock"
        self.up()
        assert wait(lambda: os.path.exists(self.path) and self.asks(), 60, 0.2), self.log()

    def connect(self, words: bytes = b"", *, metrics: bool = False) -> socket.socket:
        """A connection to the control socket, or to the metrics."""
        with self:
            sock = socket.socket(socket.AF_INET if metrics else socket.AF_UNIX)
        sock.connect(("127.0.0.1", 9650) if metrics else self.path)
        sock.settimeout(30)
        if words:
            try:
                sock.sendall(words)
            except OSError:  # cut off amid them
                pass
        return sock

    def asks(self, *, metrics: bool = False) -> str:
        """What somebody who behaves gets, and in how many ms."""
        begin = time.monotonic()
        with self.connect(
            b"GET /metrics HTTP/1.0\r\n\r\n" if metrics else b'{"command":"ping"}\n', metrics=metrics
        ) as one:
            got = one.recv(12)
        assert got in (b"HTTP/1.1 200", b'{"ok":true}\n', b'{"ok":true,"'), got
        return f"others are served, in {(time.monotonic() - begin) * 1000:.0f} ms"


@pytest.fixture(scope="module")
def director() -> Iterator[Director]:
    director = Director()
    yield director
    director.down()
    director.close()


def crowd(director: Director, times: int) -> str:
    held = [director.connect() for _one in range(unix.MAX_CLIENTS * times)]
    summary = director.asks()
    for sock in held:
        sock.close()
    return summary


def idle(seconds: float, words: bytes, director: Director, times: int, *, metrics: bool = False) -> str:
    """How long connections last that have said so much."""
    begin = time.monotonic()
    held = [director.connect(words, metrics=metrics) for _one in range(times)]
    for sock in held:
        sock.settimeout(seconds * 2)
        assert sock.recv(100) == b""
        sock.close()
    took = time.monotonic() - begin
    assert seconds - 1 < took < seconds + 10, took
    return f"closed after {took:.0f} s; {director.asks()}"


def request(director: Director, times: int) -> str:
    words = b'{"command":"ping","x":"' + b"x" * (client.MAX_REQUEST_SIZE * times - 25) + b'"}\n'
    with director.connect(words) as sock:
        reply = sock.recv(200)
    assert (b'"ok":true' in reply.replace(b" ", b"")) is (times == 1), reply
    return f"{reply[:60].decode()}; {director.asks()}"


def chatter(director: Director, times: int) -> str:
    with director.connect(b"x\n" * (client.MAX_INVALID_LINES - 1) * times) as sock:
        sock.settimeout(1)
        got, ended = b"", False
        try:
            while part := sock.recv(65536):
                got += part
            ended = True
        except TimeoutError:
            pass
        except ConnectionError:
            ended = True
    assert ended is (times > 1)
    return f"{got.count(b'not a request')} answers, {'closed' if ended else 'open'}; {director.asks()}"


def in_turn(director: Director, times: int) -> str:
    with director.connect(b'{"command":"ping"}\n' * 100 * times) as sock:
        got = 0
        while got < 100 * times:
            got += sock.recv(65536).count(b"\n")
    return f"{got} answers; {director.asks()}"


def unread(director: Director, times: int) -> str:
    """Somebody of the group, for whom the kernel keeps little, asks for MBs again and again and reads nothing."""
    reader, writer = os.pipe()
    pid = os.fork()
    if pid == 0:
        try:
            os.setgroups([])
            os.setgid(grp.getgrnam(GROUP).gr_gid)
            os.setuid(pwd.getpwnam("nobody").pw_uid)
            held = [socket.socket(socket.AF_UNIX) for _one in range(16 * times)]
            for sock in held:
                sock.connect(director.path)
                sock.sendall(b'{"command":"status"}\n')
            os.write(writer, b"x")
            time.sleep(60)
        finally:
            os._exit(1)
    os.close(writer)
    assert os.read(reader, 1), "nobody is not let in"
    summary = director.asks()
    most = 0.0
    for _attempt in range(20):
        time.sleep(0.25)
        most = max(most, resident(director.program.pid))
    os.kill(pid, signal.SIGKILL)
    os.waitpid(pid, 0)
    return f"{most:.0f} MB at most; {summary}"


def scrapes(director: Director, times: int) -> str:
    held = [director.connect(b"G", metrics=True) for _one in range(http_io.CLIENTS * times)]
    summary = director.asks(metrics=True)
    for sock in held:
        sock.close()
    return summary


def scrape(director: Director, times: int) -> str:
    words = b"GET /metrics HTTP/1.0\r\nX: " + b"x" * (http_io.LONGEST * times - 30) + b"\r\n\r\n"
    with director.connect(words, metrics=True) as sock:
        try:
            reply = sock.recv(12).decode()
        except ConnectionError:
            reply = ""
    assert (reply == "HTTP/1.1 200") is (times == 1), reply
    return f"{reply or 'closed'}; {director.asks(metrics=True)}"


def scrapes_at_once(director: Director, times: int) -> str:
    got = []

    def one() -> None:
        with director.connect(b"GET /metrics HTTP/1.0\r\n\r\n", metrics=True) as sock:
            got.append(sock.recv(12)[-3:].decode())

    threads = [threading.Thread(target=one) for _one in range((http_io.MAX_READERS - 1) * times)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    assert set(got) <= {"200", "503"}
    return f"{got.count('200')} answers, {got.count('503')} told to wait; {director.asks(metrics=True)}"


PARENT = {
    Row("control socket", "connections of root, and of the `socket_group`"): crowd,
    Row("control socket", "time without a request, or without reading the response"): partial(
        idle, client.IDLE_TIMEOUT, b""
    ),
    Row("control socket", "a request"): request,
    Row("control socket", "requests of one connection"): in_turn,
    Row("control socket", "invalid requests"): chatter,
    Row("control socket", "unread responses of all connections"): unread,
    Row("metrics", "connections"): scrapes,
    Row("metrics", "duration of a connection"): partial(idle, http_io.CONNECTION_TIMEOUT, b"GET", metrics=True),
    Row("metrics", "a request"): scrape,
    Row("metrics", "queries of the agent's status at one time"): scrapes_at_once,
}


@pytest.mark.parametrize("row", PARENT, ids=": ".join)
@pytest.mark.parametrize("times", [1, 10])
def test_the_parent(director: Director, row: Row, times: int) -> None:
    before, begin = resident(director.program.pid), time.monotonic()
    summary = PARENT[row](director, times)
    cost = Cost(summary, time.monotonic() - begin, resident(director.program.pid) - before)
    tried(row, times, cost)
    peak = re.match(r"(\d+) MB at most", summary)
    assert max(cost.memory, float(peak[1]) - before if peak else 0.0) < 100, cost


# Servers


@pytest.mark.parametrize("name", CHECKS)
@pytest.mark.parametrize("times", [1, 10])
def test_what_servers_answer(name: str, times: int) -> None:
    row, check, first, answers, *expected = CHECKS[name]
    server = Server(*answers(times), first=first)
    cost = apart(partial(outcome_of, check(server.end)))
    tried(row, times, Cost(f"{name}: {cost.result}", *cost[1:]))
    server.listener.close()
    assert expected[times > 1] in str(cost.result), cost
    assert cost.memory < 20, cost


# Notices, mails, logs


def helped(folder: Path, jobs: Iterator[scripts.Job], until: Callable[[], bool]) -> str:
    """Have these run; the helper's memory is counted as ours."""
    log_file = folder / "said"
    log_file.touch()
    logging.basicConfig(handlers=[logs.File(str(log_file))], format="%(message)s", force=True)
    owner = scripts.Scripts(lambda _path: None)
    before = resident(owner.pid)
    slowest = 0.0
    for job in jobs:
        begin = time.monotonic()
        owner.start(job)
        slowest = max(slowest, time.monotonic() - begin)
    while not until():
        select.select([], [owner] if owner.pending else [], [], 0.05)
        owner.flush()
    grown = resident(owner.pid, "VmHWM") - before
    owner.close()
    owner.wait()
    warnings = sorted({line for line in log_file.read_text().splitlines() if "dropped" in line})
    return f"owner waits {slowest * 1000:.0f} ms at most; helper {grown:+.0f} MB; {' '.join(warnings)}"


@pytest.mark.parametrize("times", [1, 10])
def test_notify_scripts(tmp_path: Path, times: int) -> None:
    """They wait for the first one; the last one is run whatever came before it."""
    last, go = tmp_path / "last", tmp_path / "go"
    code = f"while [ ! -e {go} ]; do sleep 0.1; done"

    def jobs() -> Iterator[scripts.Job]:
        yield scripts.Job(("/bin/sh", "-c", code), "root", queue="VI_1")
        for _number in range(scripts.MAX_WAITING * times - 1):
            yield scripts.Job(("/bin/true",), "root", queue="VI_1")
        yield scripts.Job(("/bin/touch", str(last)), "root", queue="VI_1")
        go.touch()

    cost = apart(lambda: helped(tmp_path, jobs(), last.exists))
    summary = tried(Row("Notifications", "notify scripts waiting to start"), times, cost)
    assert last.exists()
    assert ("dropped" in summary) is (times > 1), summary
    assert int(re.search(r"helper ([+-]\d+) MB", summary)[1]) < 20, summary


class Postman:
    """A mail server that counts."""

    def __init__(self) -> None:
        self.count = 0
        self.listener = socket.create_server(("127.0.0.1", 0), backlog=64)
        self.server = mails.MailServer("127.0.0.1", str(self.listener.getsockname()[1]), "lab", 20)
        threading.Thread(target=self.serve, daemon=True).start()

    def serve(self) -> None:
        while True:
            peer = self.listener.accept()[0]
            with peer, peer.makefile("rb") as words:
                peer.sendall(b"220 x\r\n")
                inside = False
                for line in words:
                    if inside and line != b".\r\n":
                        continue
                    self.count += inside
                    inside = line.upper() == b"DATA\r\n"
                    peer.sendall(b"354 x\r\n" if inside else b"250 x\r\n")


@pytest.mark.parametrize("times", [1, 10])
def test_mails(tmp_path: Path, times: int) -> None:
    """A storm: each is written at once, and the server takes them one after the other."""
    postman = Postman()
    letter = mails.Mail(postman.server, "a@x", ("b@x",), "[lab] Realserver - DOWN", "=> CHECK failed <=")
    jobs = (scripts.Job((), mail=letter) for _number in range(mails.MAX_WAITING * times))
    reader, writer = os.pipe()

    def enough() -> bool:
        return bool(select.select([reader], [], [], 0)[0])

    def watch() -> None:
        seen = -1
        while seen != postman.count or not seen:
            seen = postman.count
            time.sleep(2)
        os.write(writer, b"x")

    threading.Thread(target=watch, daemon=True).start()
    cost = apart(lambda: helped(tmp_path, jobs, enough))
    summary = tried(
        Row("Notifications", "mails waiting for the mail server"),
        times,
        cost._replace(result=f"{postman.count} taken; {cost.result}"),
    )
    assert postman.count >= mails.MAX_WAITING, summary
    assert (postman.count < mails.MAX_WAITING * times) is ("dropped" in summary) is (times > 1), summary
    assert int(re.search(r"helper ([+-]\d+) MB", summary)[1]) < 20, summary


@pytest.mark.parametrize("times", [1, 10])
def test_a_pipe_that_nobody_reads(tmp_path: Path, times: int) -> None:
    def fill() -> str:
        fifo = Fifo(str(tmp_path / "pipe"))
        for _line in range(1024 * times):
            fifo.write("x" * 63)
        fifo.close()
        return f"{fifo.dropped} lines dropped"

    summary = tried(Row("Notifications", "unread lines in a notify FIFO"), times, apart(fill))
    assert summary == f"{1024 * (times - 1)} lines dropped"


@pytest.mark.parametrize("times", [1, 10])
def test_the_journal(tmp_path: Path, times: int) -> None:
    """Nobody reads at first: a record more than the kernel keeps is dropped, and so are ten times as many."""
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as journal:
        journal.bind(str(tmp_path / "journal"))
        handler = logs.Journal(str(tmp_path / "journal"))

        def write() -> str:
            for _number in range(1000 * times):
                handler.handle(logging.LogRecord("x", logging.INFO, "", 0, "%s", ("word",), None))
            return f"{handler.dropped} dropped"

        summary = tried(Row("Notifications", "log entries that the journal does not accept"), times, apart(write))
        assert int(summary.split()[0]) > 900 * times
        journal.setblocking(False)
        try:
            while journal.recv(65536):
                pass
        except BlockingIOError:
            pass

        def long() -> str:
            handler.handle(
                logging.LogRecord("x", logging.INFO, "", 0, "%s", ("x" * logs.MAX_RECORD_LENGTH * times,), None)
            )
            return f"{len(re.search(rb'MESSAGE=(x*)', journal.recv(1 << 20))[1])} characters"

        assert (
            tried(Row("Notifications", "a journal entry"), times, apart(long)) == f"{logs.MAX_RECORD_LENGTH} characters"
        )
