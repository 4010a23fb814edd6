# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Attempts that go wrong in the agent itself: a verdict like any other, and the process lives on."""

from __future__ import annotations

import errno
import os
import select
import socket
import subprocess
import threading

import pytest

from lvs_agent.checks.endpoint import Endpoint
from lvs_agent.checks.protocols.http import HttpCheck, Url
from lvs_agent.checks.protocols.load_agent import AgentCheck
from lvs_agent.checks.protocols.misc import MiscCheck
from lvs_agent.checks.protocols.mysql import MysqlCheck, encode_packet
from lvs_agent.checks.protocols.smtp import SmtpCheck
from lvs_agent.checks.runner_io import Runner
from lvs_agent.checks.scheduler import Schedule
from lvs_agent.checks.tls_settings import Tls
from lvs_agent.loop import Loop


@pytest.fixture
def loop():
    loop = Loop()
    loop.wake("limit", loop.now() + 20.0, lambda _now: loop.stop())
    yield loop
    loop.close()


def verdict(loop: Loop, check):
    """The first outcome of a check that is run for real."""
    outcomes = []

    def tell(_key, _before, _after, outcome) -> None:
        outcomes.append(outcome)
        loop.stop()

    runner = Runner(loop, tell, lambda: 0.0)
    runner.load({"check": (Schedule(60.0, retry=0, warmup=0.0), check)}, lambda _key: None)
    loop.run()
    runner.stop()
    return outcomes[0]


@pytest.mark.parametrize(("login", "ok", "text"), [(None, True, "greets: 8"), ("me", False, "silence within 0.3 s")])
def test_a_greeting_is_one_though_the_refusal_is_late(loop, login, ok, text):
    """MySQL's connection_control delays the answer to a login that was refused before, by seconds."""
    with socket.create_server(("127.0.0.1", 0)) as server:

        def greet(_bits: int) -> None:
            loop.forget(server.fileno())
            peer.append(server.accept()[0])
            peer[0].sendall(encode_packet(0, b"\x0a8\0\x07\0\0\0" + bytes(8)))

        peer = []
        loop.watch(server.fileno(), select.EPOLLIN, greet)
        outcome = verdict(loop, MysqlCheck(Endpoint("127.0.0.1", server.getsockname()[1], 0.3), login))
        peer[0].close()
    assert (outcome.ok, outcome.text) == (ok, text)


def test_what_somebody_should_see_to_is_logged_once_a_day(loop, caplog, monkeypatch):
    runner, now = Runner(loop, lambda *_news: None, lambda: 0.0), [1000.0]
    monkeypatch.setattr(loop, "now", lambda: now[0])
    for seconds, lines in ((0.0, 1), (86399.0, 1), (1.0, 2)):
        now[0] += seconds
        runner.context.warn("key", "SSL_GET", "the certificate expires in 3 days")
        assert [record.message for record in caplog.records].count(
            "SSL_GET of ? for ?: the certificate expires in 3 days"
        ) == lines
    runner.context.warn("other", "SSL_GET", "the certificate expires in 3 days")
    assert len(caplog.records) == 3


def test_nothing_is_told_of_a_first_failure_that_is_tried_again(loop, reserve_port):
    verdicts = []

    def tell(_key, _before, after, _outcome) -> None:
        verdicts.append(after.up)
        loop.stop()

    port = reserve_port()
    runner = Runner(loop, tell, lambda: 0.0)
    schedule = Schedule(60.0, 0.01, retry=2, warmup=0.0, always_retry=True)
    runner.load({"check": (schedule, SmtpCheck(Endpoint("127.0.0.1", port)))}, lambda _key: None)
    loop.run()
    assert (verdicts, runner.context.runs) == ([False], 3)
    runner.stop()


@pytest.mark.parametrize("listens", [True, False])
def test_a_failed_check_is_repeated_at_once_until_it_has_a_verdict(loop, listens):
    """HTTP_GET needs several runs to be up again, which are otherwise a delay_loop apart."""
    with socket.socket() as server:
        server.bind(("127.0.0.1", 0))

        def answer(_bits: int) -> None:
            peers.append(server.accept()[0])
            peers[-1].sendall(b"HTTP/1.0 200 OK\r\nContent-Length: 0\r\n\r\n")
            peers[-1].shutdown(socket.SHUT_WR)

        def stop_at_verdict(_key, _after, _outcome) -> None:
            if not runner.context.repeating:
                loop.stop()

        peers, runner = [], Runner(loop, lambda *_news: None, lambda: 0.0)
        check = HttpCheck(Endpoint("127.0.0.1", server.getsockname()[1]), (Url("/"),))
        runner.context.on_attempt = stop_at_verdict
        runner.load({"check": (Schedule(600.0, retry=0, warmup=0.0, urls=1), check)}, lambda _key: None)
        loop.run()
        assert not runner.state("check").up
        if listens:
            server.listen()
            loop.watch(server.fileno(), select.EPOLLIN, answer)
        runner.repeat_failed()
        assert runner.context.repeating
        loop.run()
        assert (runner.state("check").up, runner.context.runs) == ((True, 3) if listens else (False, 2))
        assert runner.state("check").due > loop.now() + 500
        runner.stop()
        for peer in peers:
            peer.close()


def wait_for_the_end_of(loop: Loop, pid: int) -> bool:
    """Whether the loop reaped this child (a zombie is still in /proc)."""

    def poll(now: float) -> None:
        if os.path.exists(f"/proc/{pid}"):
            loop.wake("look", now + 0.05, poll)
        else:
            loop.stop()

    loop.wake("look", loop.now(), poll)  # `run` would not notice a `stop` before it
    loop.run()
    return not os.path.exists(f"/proc/{pid}")


@pytest.mark.parametrize("name", [".example.com", "a..b", "x" * 64 + ".example", "b\udcff"])
def test_a_tls_server_name_that_cannot_be_sent_is_a_failed_check(loop, name: str):
    with socket.create_server(("127.0.0.1", 0)) as server:
        end = Endpoint("127.0.0.1", server.getsockname()[1])
        outcome = verdict(loop, HttpCheck(end, (Url("/"),), None, "1.0", Tls(True, name)))
    assert not outcome.ok
    assert outcome.text.startswith("the request cannot be sent: ")


def test_a_script_without_a_pidfd_is_judged_and_ended_all_the_same(loop, monkeypatch):
    pids = []

    def no_descriptor(pid: int) -> int:
        pids.append(pid)
        raise OSError(errno.EMFILE, "Too many open files")

    monkeypatch.setattr(os, "pidfd_open", no_descriptor, raising=False)
    outcome = verdict(loop, MiscCheck(("/bin/sleep", "60"), 1.0))
    assert (outcome.ok, outcome.text) == (False, "/bin/sleep: no end within 1 s")
    assert verdict(loop, MiscCheck(("/bin/true",), 5.0)).ok
    assert wait_for_the_end_of(loop, pids[0])


def test_a_script_that_is_dropped_is_not_waited_for_and_reaped_later(loop, monkeypatch):
    pids = []
    watch = getattr(os, "pidfd_open", lambda _pid: None)  # a Python built for an old kernel has none

    def started(pid: int) -> int | None:
        pids.append(pid)
        loop.stop()
        return watch(pid)

    monkeypatch.setattr(os, "pidfd_open", started, raising=False)
    monkeypatch.setattr(subprocess.Popen, "wait", lambda *_: pytest.fail("waited"))
    runner = Runner(loop, lambda *_: None, lambda: 0.0)
    check = MiscCheck(("/bin/sleep", "60"), 50.0)
    runner.load({"check": (Schedule(60.0, warmup=0.0), check)}, lambda _key: None)
    loop.run()
    runner.stop()
    assert wait_for_the_end_of(loop, pids[0])


@pytest.mark.parametrize(("dry_run", "text"), [(False, "down: full"), (True, "would take the server out: down: full")])
def test_a_dry_run_takes_no_server_out(loop, dry_run, text):
    with socket.create_server(("127.0.0.1", 0)) as server:

        def answer(_bits: int) -> None:
            with server.accept()[0] as client:
                client.sendall(b"down # full\n")

        loop.watch(server.fileno(), select.EPOLLIN, answer)
        end = Endpoint("127.0.0.1", server.getsockname()[1], 5.0)
        outcome = verdict(loop, AgentCheck(end, dry_run=dry_run))
    assert (outcome.ok, outcome.text) == (dry_run, text)


def test_a_later_message_that_does_not_fit_into_the_socket_is_sent_whole(loop):
    name = "x" * 16_000_000

    def talk() -> None:
        with server.accept()[0] as peer, peer.makefile("rb") as lines:
            peer.sendall(b"220 here\r\n")
            peer.sendall(b"250 %d\r\n" % len(lines.readline()))
            lines.readline()
            peer.sendall(b"221 bye\r\n")

    with socket.create_server(("127.0.0.1", 0)) as server:
        threading.Thread(target=talk, daemon=True).start()
        outcome = verdict(loop, SmtpCheck(Endpoint("127.0.0.1", server.getsockname()[1], 15.0), name))
    assert outcome.ok, outcome.text
