# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Servers whose answers to a check are as long as the limits of docs/limits.md allow, or many times longer."""

from __future__ import annotations

import socket
import threading
from collections.abc import Iterator
from typing import Any, Callable

from limit_trials import Row

from lvs_agent.checks.endpoint import Endpoint
from lvs_agent.checks.protocols import ldap, mysql, pgsql
from lvs_agent.checks.protocols.ftp import FtpCheck
from lvs_agent.checks.protocols.grpc import GrpcCheck
from lvs_agent.checks.protocols.http import HttpCheck, Url
from lvs_agent.checks.protocols.mail import ImapCheck, PopCheck
from lvs_agent.checks.protocols.match import MAX_BODY_SIZE, Match
from lvs_agent.checks.protocols.nntp import NntpCheck
from lvs_agent.checks.protocols.simpletcp import SimpletcpCheck
from lvs_agent.checks.protocols.sip import SipStreamCheck
from lvs_agent.checks.protocols.smtp import SmtpCheck
from lvs_agent.checks.runner_io import Runner
from lvs_agent.checks.scheduler import Schedule
from lvs_agent.loop import Loop


def chunks(head: bytes, size: int, tail: bytes, filling: bytes = b"x") -> Iterator[bytes]:
    """head and tail with so many bytes between them."""
    yield head
    left = size - len(head) - len(tail)
    piece = filling * (65536 // len(filling))
    while left > 0:
        yield piece[:left] if len(filling) == 1 else piece[: left // len(filling) * len(filling)]
        left -= len(piece)
    yield tail


def outcome_of(check: Any) -> tuple[bool, str]:
    """The first verdict of a check, by the runner that the agent has."""
    loop, outcomes = Loop(), []

    def on_result(_key: object, _before: object, _after: object, outcome: Any) -> None:
        outcomes.append((outcome.ok, outcome.text))
        loop.stop()

    runner = Runner(loop, on_result, lambda: 0.0)
    runner.load({"check": (Schedule(600.0, retry=0, warmup=0.0), check)}, lambda _key: None)
    loop.run()
    runner.stop()
    return outcomes[0]


class Server:
    """Answers the first client, and each of its requests, with the next of these answers. first: the server speaks
    first.
    """

    def __init__(self, *answers: Callable[[], Iterator[bytes]], first: bool = False) -> None:
        self.answers, self.first = answers, first
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.end = Endpoint("127.0.0.1", self.listener.getsockname()[1], 5.0)
        threading.Thread(target=self.serve, daemon=True).start()

    def serve(self) -> None:
        peer = self.listener.accept()[0]
        try:
            for number, answer in enumerate(self.answers):
                if number or not self.first:
                    request = peer.recv(65536)
                for part in answer(request) if answer.__code__.co_argcount else answer():
                    peer.sendall(part)
            peer.shutdown(socket.SHUT_WR)
            while peer.recv(65536):
                pass
        except OSError:
            pass
        peer.close()


def lines(
    times: int, head: bytes = b"", tail: bytes = b"220 x\r\n", filling: bytes = b"220-x\r\n"
) -> Callable[[], Any]:
    return lambda: chunks(head, 65000 * times, tail, filling)


TEXT = Row("health checks", "SMTP, FTP, IMAP, POP, NNTP, SIMPLETCP, SIP")
WIRE = Row("health checks", "LDAP, PGSQL, MYSQL")


class LiteralPattern:
    pattern = "needle"

    @staticmethod
    def search(text: bytes, start: int = 0) -> Any:
        at = text.find(b"needle", start)
        return None if at < 0 else at


def entries(times: int) -> list[Callable[..., Any]]:
    """An LDAP server: bound, then an entry, then the end."""
    size = (1 << 20) * times - 100
    entry = ldap.message(2, ldap.element(0x64, ldap.element(ldap.OCTETS, b"x" * size)))
    words = ldap.ber_number(0, ldap.ENUMERATED), ldap.element(ldap.OCTETS), ldap.element(ldap.OCTETS)
    search_done = ldap.message(2, ldap.element(0x65, *words))
    return [lambda: [ldap.message(1, ldap.element(0x61, *words))], lambda: [entry, search_done]]


def rows(times: int) -> list[Callable[..., Any]]:
    """A PostgreSQL server: no password wanted, ready; a row; ready."""
    ready = pgsql.message(b"Z", b"I")
    row = pgsql.message(b"D", b"x" * ((1 << 20) * times - 4))
    return [lambda: [pgsql.message(b"R", bytes(4)) + ready], lambda: [row, ready]]


def scrammed(times: int) -> list[Callable[..., Any]]:
    """A PostgreSQL server that wants so many iterations."""

    def first(request: bytes) -> list[bytes]:
        nonce = request.partition(b"r=")[2]
        text = b"r=" + nonce + b"x,s=c2FsdA==,i=%d" % (100_000 * times)
        return [pgsql.message(b"R", (11).to_bytes(4, "big") + text)]

    return [
        lambda: [pgsql.message(b"R", (10).to_bytes(4, "big") + b"SCRAM-SHA-256\0\0")],
        first,
        lambda: [pgsql.message(b"E", b"Mpassword authentication failed\0\0")],
    ]


def greeting(times: int) -> list[Callable[..., Any]]:
    """A MySQL server whose greeting is so long."""
    size = min((1 << 20) * times, (1 << 24) - 1)
    return [lambda: [size.to_bytes(3, "little") + b"\0", b"\x0a" + b"5" * (size - 1)]]


def serving(times: int) -> list[Callable[..., Any]]:
    """A gRPC server whose SERVING is followed by so many bytes of fields that mean nothing."""

    def frame(kind: int, flags: int, payload: bytes, stream: int = 1) -> bytes:
        return len(payload).to_bytes(3, "big") + bytes([kind, flags, 0, 0, 0, stream]) + payload

    message = b"\x08\x01" + b"\x10\0" * 32000 * times
    body = b"\0" + len(message).to_bytes(4, "big") + message
    head = frame(4, 0, b"", 0) + frame(1, 4, b"\x88\0\x0ccontent-type\x10application/grpc")
    parts = [frame(0, 0, body[at : at + 16000]) for at in range(0, len(body), 16000)]
    return [lambda: [head, *parts, frame(1, 5, b"\0\x0bgrpc-status\x010")]]


# row, its check, what the server says, which verdict the edge has and which ten times as much
CHECKS = {
    "HTTP header": (Row("health checks", "HTTP_GET, SSL_GET"), lambda end: HttpCheck(end, (Url("/"),)), False,
                    lambda n: [lambda: chunks(b"HTTP/1.0 200 OK\r\nX: ", 65500 * n, b"\r\n\r\n")], "200", "the response header is too long"),
    "HTTP body": (Row("health checks", "HTTP_GET, SSL_GET"), lambda end: HttpCheck(end, (Url("/", match=Match(LiteralPattern())),)), False,
                  lambda n: [lambda: chunks(b"HTTP/1.0 200 OK\r\n\r\n", MAX_BODY_SIZE * n, b"needle")], "200", "regex did not match"),
    "SMTP": (TEXT, SmtpCheck, True, lambda n: [lines(n), lambda: [b"250 x\r\n"], lambda: [b"221 x\r\n"]], "greets", "is too long"),
    "FTP": (TEXT, lambda end: FtpCheck(end, "a", "b", "f"), True, lambda n: [lines(n), lambda: [b"530 no\r\n"]], "530", "is too long"),
    "IMAP": (TEXT, ImapCheck, True, lambda n: [lambda: [b"* OK\r\n"], lines(n, tail=b"a1 NO\r\n", filling=b"* x\r\n")], "a1 NO", "is too long"),
    "POP": (TEXT, PopCheck, True, lambda n: [lines(n, head=b"-ERR ", tail=b"\r\n", filling=b"x")], "-ERR", "is too long"),
    "NNTP": (TEXT, NntpCheck, True, lambda n: [lines(n, tail=b"400 x\r\n", filling=b"x\r\n")], "400", "is too long"),
    "SIMPLETCP": (TEXT, lambda end: SimpletcpCheck(end, b"x", LiteralPattern()), False, lambda n: [lines(n, tail=b"needle", filling=b"x")], "matches", "no match in"),
    "SIP": (TEXT, SipStreamCheck, False, lambda n: [lines(n, head=b"SIP/2.0 200 OK\r\n", tail=b"\r\n\r\n", filling=b"x")], "closed", "is too long"),
    "SIP, provisional": (TEXT, SipStreamCheck, False, lambda n: [lines(n, tail=b"", filling=b"SIP/2.0 100 Trying\r\n\r\n")], "closed", "is too long"),
    "GRPC": (Row("health checks", "GRPC"), GrpcCheck, False, serving, "SERVING", "not that of the health service"),
    "LDAP": (WIRE, ldap.LdapCheck, False, entries, "finds the entry", "an element of"),
    "PGSQL": (WIRE, lambda end: pgsql.PgsqlCheck(end, "a", "b", query="x"), False, rows, "gives a row", "not PostgreSQL's"),
    "MYSQL": (WIRE, lambda end: mysql.MysqlCheck(end, "a", "b"), True, greeting, "", "not MySQL's"),
    "SCRAM": (Row("health checks", "PGSQL with SCRAM"), lambda end: pgsql.PgsqlCheck(end, "a", "b"), False, scrammed, "authentication failed", "iterations"),
}  # fmt: skip
