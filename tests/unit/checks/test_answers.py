# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Answers that do not end as they should, from a server on the loopback: the verdicts are keepalived's, and the text says
what was seen.
"""

from __future__ import annotations

import contextlib
import socket
import ssl
import struct
import subprocess
import threading
import time

import pytest

from lvs_agent.checks import stream_io
from lvs_agent.checks.endpoint import Endpoint
from lvs_agent.checks.protocols import ldap
from lvs_agent.checks.protocols.http import HttpCheck, Url
from lvs_agent.checks.protocols.ldap import LdapCheck, message
from lvs_agent.checks.runner_io import Runner
from lvs_agent.checks.scheduler import Schedule
from lvs_agent.checks.tls_settings import Tls
from lvs_agent.cli.genhash import main as genhash
from lvs_agent.loop import Loop

ANSWER = b"HTTP/1.0 200 OK\r\n\r\nhello"
RESET = struct.pack("ii", 1, 0)
"""SO_LINGER: closing sends a reset."""


@pytest.fixture(scope="module")
def context(tmp_path_factory) -> ssl.SSLContext:
    """What a TLS server needs."""
    path = str(tmp_path_factory.mktemp("tls") / "both.pem")
    words = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=test"
    subprocess.run([*words.split(), "-keyout", path, "-out", f"{path}.crt"], check=True, capture_output=True)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(f"{path}.crt", path)
    return context


def reset(peer: socket.socket) -> None:
    peer.sendall(ANSWER)
    peer.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, RESET)


def close(peer: socket.socket) -> None:
    peer.sendall(ANSWER)


def silence(peer: socket.socket) -> None:
    peer.recv(1)


def drip(peer: socket.socket) -> None:
    peer.sendall(ANSWER)
    while True:
        time.sleep(0.005)
        peer.sendall(b".")


def flood(peer: socket.socket) -> None:
    peer.sendall(ANSWER)
    while True:
        time.sleep(0.001)
        peer.sendall(b"." * 16384)


@contextlib.contextmanager
def server(behave, context=None):
    """The port of a server that answers one connection after another so; what it cannot send is the client's matter."""
    listener = socket.create_server(("127.0.0.1", 0))

    def serve() -> None:
        while True:
            try:
                peer = listener.accept()[0]
            except OSError:
                return
            with contextlib.suppress(OSError):
                peer.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)  # a reset drops what was not sent
                peer = context.wrap_socket(peer, server_side=True) if context else peer
                peer.recv(4096)
                behave(peer)
            peer.close()

    thread = threading.Thread(target=serve, daemon=True)
    thread.start()
    yield listener.getsockname()[1]
    listener.shutdown(socket.SHUT_RDWR)
    listener.close()
    thread.join(10)


def outcome_of(check, seconds_per_turn=None):
    """The first outcome of a check. With `seconds_per_turn`, time passes by the loop's events and not by the clock."""
    loop, outcomes = Loop(), []
    virtual_time = loop.now() + 3600  # so far ahead that no timer of the kernel expires
    if seconds_per_turn:
        loop.now = lambda: virtual_time

    def tell(_key, _before, _after, outcome) -> None:
        outcomes.append(outcome)

    limit = loop.now() + 30.0
    runner = Runner(loop, tell, lambda: 0.0)
    runner.load({"check": (Schedule(60.0, retry=0, warmup=0.0), check)}, lambda _key: None)
    while not outcomes and loop.now() < limit:
        loop.turn(0.5)
        virtual_time += seconds_per_turn or 0
    runner.stop()
    loop.close()
    return outcomes[0]


@pytest.mark.parametrize(
    ("behave", "secured", "ok", "text"),
    [
        (close, False, True, "HTTP status code 200"),
        (close, True, True, "HTTP status code 200"),
        # a reset behind a whole answer: good within TLS, as many servers end it so
        (reset, True, True, "HTTP status code 200"),
        (reset, False, False, "reading: Connection reset by peer"),
        (silence, False, False, "silence within 2 s"),
        (silence, True, False, "silence within 2 s"),
    ],
)
@pytest.mark.needs("openssl")
def test_the_end_of_a_page(context, behave, secured: bool, ok: bool, text: str) -> None:
    with server(behave, context if secured else None) as port:
        end = Endpoint("127.0.0.1", port, 20.0 if behave in (close, reset) else 2.0)
        outcome = outcome_of(HttpCheck(end, (Url("/"),), tls=Tls() if secured else None))
    assert outcome.ok is ok, outcome
    assert text in outcome.text


@pytest.mark.parametrize("behave", [drip, flood])
@pytest.mark.parametrize(("secured", "seconds"), [(False, 6), (True, 2)])  # TLS has one limit for the whole response
@pytest.mark.needs("openssl")
def test_an_endless_response_fails_at_its_time_limit(context, monkeypatch, behave, secured, seconds) -> None:
    monkeypatch.setattr(stream_io, "MAX_TIMEOUTS", 2)  # and one more
    with server(behave, context if secured else None) as port:
        check = HttpCheck(Endpoint("127.0.0.1", port, 2.0), (Url("/"),), tls=Tls() if secured else None)
        outcome = outcome_of(check, seconds_per_turn=0.05)
    assert outcome.ok is False, outcome
    assert f"the response does not end within {seconds}" in outcome.text


@pytest.mark.needs("openssl")
def test_genhash_takes_what_came_before_a_reset(context, capsys) -> None:
    with server(reset, context) as port:
        assert genhash(["-s", "127.0.0.1", "-p", str(port), "-u", "/", "-S"]) == 0
    assert capsys.readouterr().out == "5d41402abc4b2a76b9719d911017c592\n"


def test_a_search_ends_at_the_second_entry() -> None:
    entry = message(2, ldap.element(0x64, ldap.element(ldap.OCTETS, b"x" * 1000)))
    talk = LdapCheck(Endpoint("192.0.2.1", 389)).converse(0)
    talk.opened()
    assert talk.received(entry) == (b"", None)
    step = talk.received(entry * 3)
    assert (step[1].ok, step[1].text) == (False, "search: 2 entries")
